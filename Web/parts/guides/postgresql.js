// The guide to dynamic credentials for PostgreSQL.

import { list, namespaceVariable, quoted, read, remove, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { may, readIfAllowed } from '../../lib/rights.js';
import { guides } from '../../texts/guides.js';
import { inBatches } from '../batches.js';
import { readExisting } from '../identity/existing.js';
import { forgetMounts, mounts } from '../mounts/mounts.js';
import { CHARACTERS, randomPassword } from '../secrets/password.js';
import { HOUR, differences, mount, noting, policy, record, stored } from './items.js';
import { existing } from './plan.js';
import { more, pair } from './questions.js';
import { snippet } from './snippet.js';
import { createGroup, createManager, createUser, groupOf } from './sql.js';
import { finding } from './trial.js';

/** @typedef {import('./questions.js').Answers} Answers */
/** @typedef {import('./plan.js').Item} Item */

const t = guides.postgresql;
const PLUGIN = 'postgresql-database-plugin';
const SCHEME_AND_USER = 'postgresql://{{username}}:{{password}}@';

/** @param {Answers} answers */
const nameOf = ({ connection, database }) => connection || database;
/** @param {Answers} answers */
const configOf = (answers) => `${answers.mount}/config/${nameOf(answers)}`;
/** @param {Answers} answers */
const credentialsOf = (answers) => `${answers.mount}/creds/${answers.application}`;
/** @param {Answers} answers */
const policyOf = ({ application }) => `${application}-database`;

/** The connection, and the rotation of its password. @param {Answers} answers @returns {Item[]} */
function connectionItems(answers) {
  const { host, database, tls, user, password } = answers;
  const [path, rotate] = [configOf(answers), `${answers.mount}/rotate-root/${nameOf(answers)}`];
  const details = { connection_url: `${SCHEME_AND_USER}${host}/${database}?sslmode=${tls}`, username: user };
  const body = {
    ...details,
    plugin_name: PLUGIN,
    password,
    password_authentication: 'scram-sha-256',
    allowed_roles: [answers.application],
    tls_ca: (tls === 'verify-full' && answers.authority) || undefined,
  };
  /** The server does not tell whether a password was rotated, and that of somebody else's connection must stay. */
  let hasFirstPassword = false;
  /** @type {Item} */
  const config = {
    kind: guides.kinds.connection,
    name: nameOf(answers),
    detail: t.connectionDetail(host, user, tls !== 'disable'),
    page: `setup/engines/${path}`,
    reads: [[path, 'read']],
    writes: [[path, 'create', 'update']],
    async inspect() {
      const found = await stored(path);
      return found ? existing(differences(details, found.connection_details)) : { state: 'missing' };
    },
    change: async () => ({ path, body }),
    async create() {
      await noting(write(path, body), () => (hasFirstPassword = true));
    },
    async undo() {
      const found = hasFirstPassword && (await stored(path));
      if (!found) return;
      const changes = [
        differences(details, found.connection_details),
        differences({ allowed_roles: [answers.application] }, found),
      ];
      if (changes.flat().length) throw new Error(guides.review.inUse(nameOf(answers)));
      await remove(path);
      hasFirstPassword = false;
    },
  };
  /** @type {Item} */
  const rotation = {
    kind: t.rotation,
    name: user,
    detail: t.rotationDetail,
    isLast: true,
    reads: config.reads,
    writes: [[rotate, 'update']],
    inspect: async () => ({ state: hasFirstPassword || !(await stored(path)) ? 'missing' : 'present' }),
    async create() {
      await write(rotate);
      hasFirstPassword = false;
    },
  };
  return answers.rotation === 'rotate' ? [config, rotation] : [config];
}

/** Adds the role to those that may use the connection. @param {Answers} answers @returns {Item} */
function allowedRole(answers) {
  const path = configOf(answers);
  /** @returns {Promise<string[] | undefined>} */
  const allowed = async () => {
    const found = await stored(path);
    return found ? (found.allowed_roles ?? []) : undefined;
  };
  const extended = async () => ({
    allowed_roles: [...((await readExisting(path)).allowed_roles ?? []), answers.application],
  });
  let isOwn = false;
  return {
    kind: t.allowed,
    name: nameOf(answers),
    detail: t.allowedDetail(answers.application),
    reads: [[path, 'read']],
    writes: [[path, 'update', 'create']],
    async inspect() {
      const roles = await allowed();
      if (!roles) return { state: 'missing' };
      return { state: roles.includes(answers.application) || roles.includes('*') ? 'present' : 'extend' };
    },
    change: async () => ({ path, body: (await allowed()) ? await extended() : null }),
    create: async () => noting(write(path, await extended()), () => (isOwn = true)),
    async undo() {
      const roles = isOwn ? await allowed() : undefined;
      if (roles?.includes(answers.application))
        await write(path, { allowed_roles: roles.filter((name) => name !== answers.application) });
      isOwn = false;
    },
  };
}

/** @param {Answers} answers */
const privileges = (answers) => snippet(t.group(answers.database), createGroup(answers), { file: 'privileges.sql' });

/** @typedef {{ name: string, user: string, host: string }} Login */

/** Where and as whom the visible connections to PostgreSQL log in. @returns {Promise<Login[]>} */
async function loginsInUse() {
  const inMount = async (/** @type {{ path: string }} */ { path }) => {
    const names = (await may(`${path}config/`, false, 'list')) ? await list(`${path}config`, { quiet: true }) : [];
    const found = await inBatches(names, (name) => readIfAllowed(`${path}config/${name}`));
    return names.flatMap((name, index) => {
      const { username: user, connection_url: url = '' } = found[index]?.connection_details ?? {};
      const host = /^postgres(?:ql)?:\/\/(?:[^@]*@)?([^/?]+)/.exec(url)?.[1];
      return host ? { name: path + name, user, host } : [];
    });
  };
  forgetMounts();
  return (await Promise.all((await mounts()).filter(({ type }) => type === 'database').map(inMount))).flat();
}

/** Without a host, it may be any server. @param {Login[]} logins @param {Answers} answers */
function sharing(logins, { user, host }) {
  const serverAt = (/** @type {string} */ address) => address.toLowerCase().replace(/:5432$/, '');
  return logins.find((login) => login.user === user && (!host || serverAt(login.host) === serverAt(host)));
}

/** A rotation changes the password for all connections of a user. @param {import('./questions.js').Questions} ask */
async function connectionQuestions(ask) {
  const logins = await loginsInUse();
  const own = `coffer_${nameOf(ask.answers)}`.slice(0, 60);
  for (let number = 1; sharing(logins, ask.answers); number += 1)
    ask.answer('user').value = number > 1 ? `${own}_${number}` : own;
  const objection = () => {
    const other = ask.answers.rotation === 'rotate' && sharing(logins, ask.answers);
    return other ? t.sharedUser(other.name) : '';
  };
  return () => [
    pair(ask.text('host', { rule: 'host' }), ask.choice('tls')),
    () => ask.answer('tls').value === 'verify-full' && ask.text('authority', { rule: 'certificate', isOptional: true }),
    pair(
      ask.text('user', { rule: 'identifier', objection }),
      ask.text('password', { isSecret: true, suggestion: randomPassword(32, Object.values(CHARACTERS)) }),
    ),
    ask.choice('rotation'),
    () => {
      const user = ask.answer('user').value;
      return [
        snippet(t.manager, createManager(user, ask.answer('password').value), {
          shown: createManager(user, '••••••••••••'),
        }),
        privileges({ ...ask.answers, user }),
      ];
    },
  ];
}

/** @type {import('./wizard.js').Connection} */
const connection = {
  title: t.second,
  mount: (answers) => mount('secret', answers.mount, { type: 'database' }),
  needs: (answers) => [[configOf(answers), 'read']],
  async find(answers) {
    const found = await stored(configOf(answers));
    if (found && found.plugin_name !== PLUGIN) throw new Error(t.otherPlugin(nameOf(answers)));
    return found && t.connected(nameOf(answers), found.connection_details.connection_url);
  },
  questions: connectionQuestions,
  items: connectionItems,
  probe: {
    table: 'secret',
    type: 'database',
    configuration: (answers) => connectionItems(answers)[0],
    questions: { connection_url: 'host', username: 'user', password: 'password' },
  },
};

/** @type {import('./wizard.js').Guide} */
export const postgresql = {
  id: 'postgresql',
  defaults: () => ({
    mount: 'database',
    schema: 'public',
    user: 'coffer',
  }),
  questions: (ask) => [
    pair(ask.text('application', { rule: 'name' }), ask.text('database', { rule: 'identifier' })),
    pair(ask.choice('access'), ask.text('schema', { rule: 'identifier' })),
    more(pair(ask.text('mount', { rule: 'path' }), ask.text('connection', { rule: 'identifier', isOptional: true }))),
  ],
  connection,
  items: (answers) => [
    record({
      kind: guides.kinds.role,
      name: answers.application,
      detail: t.roleDetail(groupOf(answers)),
      path: `${answers.mount}/roles/${answers.application}`,
      fields: {
        db_name: nameOf(answers),
        creation_statements: [createUser(answers)],
        default_ttl: HOUR,
        max_ttl: 24 * HOUR,
      },
    }),
    allowedRole(answers),
    policy(policyOf(answers), [credentialsOf(answers)], ['read']),
  ],
  async preparation(answers) {
    const user = (await stored(configOf(answers))).connection_details.username ?? answers.user;
    return privileges({ ...answers, user });
  },
  test: {
    needs: (answers) => [
      [credentialsOf(answers), 'read'],
      ['sys/leases/revoke', 'update'],
    ],
    introduction: () => h('p', null, t.test),
    success: t.tested,
    async *run(answers) {
      const { data, body } = await read(credentialsOf(answers));
      yield finding(t.credentials, t.created(data.username));
      await write('sys/leases/revoke', { lease_id: body.lease_id, sync: true });
      yield finding(guides.trial.cleanUp, t.dropped);
    },
  },
  async usage(answers) {
    /** @type {string} */
    const url = (await stored(configOf(answers))).connection_details.connection_url;
    const target = url.startsWith(SCHEME_AND_USER) ? url.replace(SCHEME_AND_USER, 'postgresql://') : answers.database;
    const path = credentialsOf(answers);
    const lines = [
      `${namespaceVariable}coffer exec -address='${location.origin}'`,
      `-env=PGUSER=${path}#username`,
      `-env=PGPASSWORD=${path}#password`,
      `-- psql ${quoted(target)}`,
    ];
    const page = href(`credentials/${answers.mount}/${answers.application}`);
    return [
      h('p', null, guides.givePolicy(policyOf(answers)), ' ', h('a', { href: page }, t.open)),
      snippet(t.command, lines.join(' \\\n  ')),
    ];
  },
};
