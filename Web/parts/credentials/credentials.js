// Which credentials a person can get: roles of databases, directories and other systems, and TOTP keys.

import { read, request } from '../../lib/api.js';
import { href } from '../../lib/paths.js';
import { rights } from '../../lib/rights.js';
import { locate, mounts } from '../mounts/mounts.js';
import { namesFromPolicies, rules } from '../secrets/secret-tree.js';

/** @typedef {import('../mounts/mounts.js').Mount} Mount */
/**
 * @typedef {'login' | 'static' | 'account' | 'staticAccount' | 'loan' | 'queue' | 'aws' | 'staticAWS' | 'kubernetes' | 'code' |
 *   'sign' | 'password' | 'certificate' | 'request'} Kind
 */
/** @typedef {{ mount: Mount, name: string, kind: Kind, api: string }} Role `api` is the path that creates credentials. */

/**
 * Credentials come from `use/NAME`, followed by `action`. `variant` is the field of the address that tells a role from
 * others with the same name.
 * @type {Record<Kind, { list: string, use: string, capability: string, action?: string, variant?: string }>}
 */
const KINDS = {
  login: { list: 'roles', use: 'creds', capability: 'read' },
  static: { list: 'static-roles', use: 'static-creds', capability: 'read', variant: 'static' },
  account: { list: 'role', use: 'creds', capability: 'read' },
  staticAccount: { list: 'static-role', use: 'static-cred', capability: 'read', variant: 'static' },
  loan: { list: 'library', use: 'library', action: '/check-out', capability: 'update', variant: 'library' },
  queue: { list: 'roles', use: 'creds', capability: 'read' },
  aws: { list: 'roles', use: 'creds', capability: 'read' },
  staticAWS: { list: 'static-roles', use: 'static-creds', capability: 'read', variant: 'static' },
  kubernetes: { list: 'roles', use: 'creds', capability: 'update' },
  code: { list: 'keys', use: 'code', capability: 'read' },
  sign: { list: 'roles', use: 'sign', capability: 'update' },
  password: { list: 'roles', use: 'creds', capability: 'update' },
  certificate: { list: 'roles', use: 'issue', capability: 'update' },
  request: { list: 'roles', use: 'sign', capability: 'update' },
};
/** The kinds of each engine. @type {Record<string, Kind[]>} */
export const ENGINES = {
  database: ['login', 'static'],
  ldap: ['account', 'staticAccount', 'loan'],
  rabbitmq: ['queue'],
  aws: ['aws', 'staticAWS'],
  kubernetes: ['kubernetes'],
  totp: ['code'],
  ssh: ['sign', 'password'],
  pki: ['certificate', 'request'],
};

/** Whether the user always exists. @param {Kind} kind */
export const isStatic = (kind) => KINDS[kind].variant === 'static';

/** @param {Role} role */
export function addressOf({ mount, name, kind }) {
  const { variant } = KINDS[kind];
  return href(`credentials/${mount.path}${name}`, variant ? { [variant]: '' } : {});
}

/** The name of the key type that SSH roles have. */
const SSH_TYPES = /** @type {Record<string, Kind>} */ ({ ca: 'sign', otp: 'password' });

/** @param {Mount} mount @param {Kind} kind @param {string} name @returns {Role} */
const roleOf = (mount, kind, name) => ({
  mount,
  name,
  kind,
  api: `${mount.path}${KINDS[kind].use}/${name}${KINDS[kind].action ?? ''}`,
});

/** The list of roles for each engine and kind, and whether the person may read it. */
async function listsOfRoles() {
  const all = (await mounts()).filter(({ type }) => ENGINES[type]);
  const lists = all.flatMap((mount) =>
    ENGINES[mount.type].map((kind) => ({ mount, kind, path: `${mount.path}${KINDS[kind].list}/` })),
  );
  return { lists, canList: await rights(Object.fromEntries(lists.map(({ path }) => [path, [path, 'list']]))) };
}

/**
 * Where the person may have roles that `roles` cannot name. Those come first in which any name is allowed.
 * @returns {Promise<{ mount: Mount, kind: Kind }[]>}
 */
export async function unlistedKinds() {
  const { lists, canList } = await listsOfRoles();
  const unlisted = lists.filter(({ path }) => !canList[path]);
  const isOpen = await Promise.all(unlisted.map(({ mount, kind }) => allowedRole(mount, kind, '*')));
  return [...unlisted.filter((_, index) => isOpen[index]), ...unlisted.filter((_, index) => !isOpen[index])];
}

/** Null if the person may not use it. @param {Mount} mount @param {Kind} kind @param {string} name */
export async function allowedRole(mount, kind, name) {
  const role = roleOf(mount, kind, name);
  return (await rights({ use: [role.api, KINDS[kind].capability] })).use ? role : null;
}

/**
 * Everything that the person may get.
 * @param {AbortSignal} signal
 * @returns {Promise<Role[]>}
 */
export async function roles(signal) {
  const { lists, canList } = await listsOfRoles();
  const known = Object.values(canList).every(Boolean) ? {} : await rules();
  /** @type {Map<string, Promise<any>>} */
  const answers = new Map();
  const listed = (/** @type {string} */ path) => {
    const answer =
      answers.get(path) ?? request('LIST', path.slice(0, -1), { signal, accept: [404] }).then(({ data }) => data);
    answers.set(path, answer);
    return answer;
  };
  const found = await Promise.all(
    lists.map(async ({ mount, kind, path }) => {
      if (!canList[path])
        return namesFromPolicies(known, { ...mount, version: 1 }, `${KINDS[kind].use}/`).map((name) =>
          roleOf(mount, kind, KINDS[kind].action ? name.replace(/\/$/, '') : name),
        );
      const data = await listed(path);
      return /** @type {string[]} */ (data?.keys ?? [])
        .filter((name) => mount.type !== 'ssh' || SSH_TYPES[data.key_info?.[name]?.key_type] === kind)
        .map((name) => roleOf(mount, kind, name));
    }),
  );
  const candidates = found.flat();
  const allowed = await rights(
    Object.fromEntries(candidates.map(({ api, kind }) => [api, [api, KINDS[kind].capability]])),
  );
  // The page of a certificate also takes requests.
  const isCovered = (/** @type {Role} */ { mount, kind, name }) =>
    kind === 'request' && allowed[roleOf(mount, 'certificate', name).api];
  return candidates.filter((role) => allowed[role.api] && !isCovered(role));
}

/**
 * The role at an address, with its settings if the person may read them.
 * @param {string} path with its mount
 * @param {URLSearchParams} query
 * @param {AbortSignal} signal
 * @returns {Promise<{ role: Role, settings: any } | null>}
 */
export async function roleAt(path, query, signal) {
  const found = locate(await mounts(), path);
  const kinds = ENGINES[found?.mount.type ?? ''];
  if (!found?.path || !kinds) return null;
  const { mount, path: name } = found;
  const variant = ['static', 'library'].find((one) => query.has(one));
  const possible = kinds.filter((kind) => KINDS[kind].variant === variant);
  if (!possible.length) return null;
  const settingsPath = `${mount.path}${KINDS[possible[0]].list}/${name}`;
  /** @type {Record<string, boolean>} */
  const can = await rights({
    settings: [settingsPath, 'read'],
    ...Object.fromEntries(possible.map((kind) => [kind, [roleOf(mount, kind, name).api, KINDS[kind].capability]])),
  });
  const settings = can.settings ? (await read(settingsPath, { signal, accept: [404] })).data : null;
  if (can.settings && !settings) return null;
  const kind = (mount.type === 'ssh' && SSH_TYPES[settings?.key_type]) || possible.find((one) => can[one]);
  return kind && can[kind] ? { role: roleOf(mount, kind, name), settings } : null;
}
