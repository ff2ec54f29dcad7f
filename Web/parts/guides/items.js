// The kinds of items that several guides create.

import { list, read, remove, write } from '../../lib/api.js';
import { asText, isEqual } from '../../lib/json.js';
import { guides } from '../../texts/guides.js';
import { duration } from '../time.js';
import { existing, mayHaveWorked } from './plan.js';

/** @typedef {import('./plan.js').Item} Item */
/** @typedef {import('../../lib/json.js').Json} Json */
/** @typedef {Record<string, Json>} Fields */
/**
 * @typedef {object} MountSettings
 * @property {string} type
 * @property {string} [description]
 * @property {{ version: string }} [options]
 * @property {{ max_lease_ttl?: number, listing_visibility?: string }} [config]
 */

const t = guides.review;
export const HOUR = 3600;

/** The data at a path, or null. @param {string} path */
export const stored = async (path) => (await read(path, { accept: [404], quiet: true })).data;

/**
 * Not from the cache of mounts, because a guide must see the newest.
 * @param {'secret' | 'auth'} table
 * @param {string} path
 * @returns {Promise<(MountSettings & { accessor: string }) | undefined>}
 */
export const mountAt = async (table, path) => (await stored('sys/internal/ui/mounts'))[table][`${path}/`];

/** `jwt` and `oidc` are two names of one auth method. @param {MountSettings} mount */
const typeOf = ({ type, options }) => (type === 'kv' ? `kv-v${options?.version ?? 1}` : type === 'jwt' ? 'oidc' : type);

/** Where others could have put something into a new mount. @type {Record<string, string[]>} */
const CONTENTS = {
  kv: ['metadata'],
  database: ['config', 'roles', 'static-roles'],
  pki: ['roles', 'issuers', 'keys'],
  kubernetes: ['role'],
  oidc: ['role'],
  userpass: ['users'],
};

/**
 * Sends a write, and tells `note` unless the server has refused it.
 * @template T
 * @param {Promise<T>} request
 * @param {() => void} note
 */
export async function noting(request, note) {
  try {
    const answer = await request;
    note();
    return answer;
  } catch (error) {
    if (mayHaveWorked(error)) note();
    throw error;
  }
}

/** @param {'secret' | 'auth'} table @param {string} path @param {MountSettings} settings @returns {Item} */
export function mount(table, path, settings) {
  const isAuth = table === 'auth';
  const api = `sys/${isAuth ? 'auth' : 'mounts'}/${path}`;
  let isOwn = false;
  return {
    kind: guides.kinds[table],
    name: `${path}/`,
    detail: t.type(typeOf(settings)),
    page: `${isAuth ? 'access/logins' : 'setup/engines'}/${path}/`,
    reads: [],
    writes: isAuth
      ? [
          [api, 'update'],
          [api, 'sudo'],
        ]
      : [[api, 'update']],
    async inspect() {
      const found = await mountAt(table, path);
      if (!found) return { state: 'missing' };
      if (typeOf(found) !== typeOf(settings)) throw new Error(t.otherType(path, typeOf(found), typeOf(settings)));
      const limit = found.config?.max_lease_ttl ?? 0;
      return existing(limit < (settings.config?.max_lease_ttl ?? 0) ? [t.shortTTL(duration(limit))] : []);
    },
    create: () => noting(write(api, settings), () => (isOwn = true)),
    async undo() {
      if (!isOwn || !(await mountAt(table, path))) return;
      for (const folder of CONTENTS[settings.type])
        if ((await list(`${isAuth ? 'auth/' : ''}${path}/${folder}`, { quiet: true })).length)
          throw new Error(t.inUse(`${path}/`));
      await remove(api);
      isOwn = false;
    },
  };
}

/** The server sorts some lists, and trims some texts. @param {Json | undefined} value @returns {Json} */
function comparable(value) {
  if (Array.isArray(value)) return value.length ? value.map(comparable).sort() : '';
  return typeof value === 'string' ? value.trim() : (value ?? '');
}

/** @param {Json | undefined} policy */
const withoutLayout = (policy) => String(policy).replace(/("[^"]*")|\s+/g, '$1');

/** A sentence for each field that has another value. @param {Fields} wanted @param {Fields} found */
export const differences = (wanted, found) =>
  Object.keys(wanted)
    .filter((name) => !isEqual(comparable(wanted[name]), comparable(found[name])))
    .filter((name) => name !== 'policy' || withoutLayout(wanted[name]) !== withoutLayout(found[name]))
    .map((name) => t.differs(name, asText(comparable(found[name]), 0)));

/**
 * An object that is read and written at one path.
 * @param {Pick<Item, 'kind' | 'name' | 'detail' | 'page'> & { path: string, fields: Fields, uncompared?: Fields,
 *   isSet?: (found: Fields) => boolean, isPermanent?: boolean }} options
 *   `uncompared` is for secrets and for what another item checks;
 *   `isSet` for settings that can be read before anybody has written them; `isPermanent` for those that
 *   go only with their mount
 * @returns {Item & Required<Pick<Item, 'change'>>}
 */
export function record({ path, fields, uncompared, isSet = () => true, isPermanent = false, ...shown }) {
  const sent = { ...fields, ...uncompared };
  /** What was there before this item was written. @type {Fields | null | undefined} */
  let before;
  return {
    page: path.startsWith('auth/') ? `access/logins/${path.slice('auth/'.length)}` : `setup/engines/${path}`,
    ...shown,
    reads: [[path, 'read']],
    writes: [[path, 'create', 'update']],
    async inspect(written) {
      const [found, own] = [await stored(path), written.get(path)];
      if (!found || !isSet(found)) return { state: 'missing' };
      if (own && isEqual(own.stored, found)) return { state: isEqual(own.sent, sent) ? 'present' : 'correct' };
      return existing(differences(fields, found));
    },
    change: async () => ({ path, body: sent }),
    async create(written) {
      const found = await stored(path);
      written.delete(path);
      await noting(write(path, sent), () => (before = found));
      written.set(path, { sent, stored: await stored(path) });
    },
    async undo(written) {
      const [found, own] = [await stored(path), written.get(path)];
      if (before === undefined || isPermanent || !found || isEqual(found, before)) return;
      if (own ? !isEqual(own.stored, found) : differences(fields, found).length) throw new Error(t.inUse(shown.name));
      const earlier = Object.entries(before ?? {}).filter(([name]) => name in sent);
      await (before ? write(path, Object.fromEntries(earlier)) : remove(path));
      before = undefined;
    },
  };
}

/** @param {string} name @param {string[]} paths @param {string[]} capabilities */
export function policy(name, paths, capabilities) {
  const quoted = capabilities.map((capability) => `"${capability}"`).join(', ');
  return record({
    kind: guides.kinds.policy,
    name,
    detail: t.allows(capabilities, paths),
    page: `access/policies/${name}`,
    path: `sys/policies/acl/${name}`,
    fields: { policy: paths.map((path) => `path "${path}" { capabilities = [${quoted}] }\n`).join('') },
  });
}

/** A place for an application's secrets, and the policy that reads them. @param {string} kv @param {string} name */
export const applicationSecrets = (kv, name) => [
  mount('secret', kv, { type: 'kv', options: { version: '2' } }),
  policy(name, [`${kv}/data/${name}/*`], ['read']),
];

/** The same name and rule as in the Helm chart's preset. */
export const ADMINISTRATOR = 'coffer-admin';
/** People from above can get the policies of a namespace only through one of its groups. */
export const ADMINISTRATORS = 'coffer-admins';
export const administratorPolicy = () =>
  policy(ADMINISTRATOR, ['*'], ['create', 'read', 'update', 'patch', 'delete', 'list', 'scan', 'sudo']);
