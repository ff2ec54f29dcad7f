// The roles of all auth methods. The server tells which are for programs, and which for people.

import { list, read, request } from '../../lib/api.js';
import { may, readIfAllowed } from '../../lib/rights.js';
import { applications as t } from '../../texts/applications.js';
import { rolesIn } from '../mounts/auth-methods.js';
import { mountType } from '../mounts/mounts.js';

/** @typedef {{ time: string, remote_address: string, subject: string }} Login */
/**
 * @typedef {Login & import('../inventories/refused-login.js').RefusedLogin & { request_id: string,
 *   explained: boolean }} Refusal
 */
/**
 * @typedef {object} Role Without the server's report, it has only what its path tells.
 * @property {'role'} kind
 * @property {string} name
 * @property {string} path of the API
 * @property {string} mount without `auth/`
 * @property {string} mount_type
 * @property {import('../identity/identity.js').UsedBy} used_by
 * @property {boolean} [hidden]
 * @property {string[]} [policies]
 * @property {Record<string, any>} [details]
 * @property {Login | null} [last_login]
 * @property {Refusal | null} [last_refusal]
 */
/** @typedef {{ since: string, withheld: ('refusals' | 'leases')[], gaps: string[] }} Coverage */
/**
 * @typedef {Role & Coverage & { tokens: { count: number, created: number, newest_issue_time: string | null },
 *   leases: import('../inventories/leases.js').Lease[] | null }} Report
 * @typedef {{ roles: Role[], omissions: string[], coverage: Coverage | null }} Listing
 */

export const ROLES = 'sys/policies/roles';

/** A role of which the server cannot tell is among both kinds. @param {{ used_by?: string }} role */
export const isApplication = ({ used_by: users }) => users !== 'people';
/** @param {{ used_by?: string }} role */
export const isForPeople = ({ used_by: users }) => users !== 'programs';

/** @param {{ path: string, type: string }} method @param {string} name @returns {Role} */
export const roleOf = ({ path: mount, type }, name) => ({
  kind: 'role',
  name,
  path: `auth/${mount}${rolesIn(type)}/${name}`,
  mount,
  mount_type: type,
  used_by: 'unknown',
});

/** Those that the person's policies mention. @param {AbortSignal} [signal] */
async function visibleMethods(signal) {
  const table =
    (await readIfAllowed('sys/auth', signal)) ?? (await read('sys/internal/ui/mounts', { signal })).data.auth ?? {};
  return Object.entries(table).map(([path, entry]) => ({ path, ...mountType(entry) }));
}

/** @param {AbortSignal} [signal] @returns {Promise<Listing>} */
export async function loadRoles(signal) {
  if (!(await may(`${ROLES}/`, true, 'list'))) return listedByMethods(signal);
  /** @type {Coverage & { roles: Role[], unlisted_methods: { mount: string }[] }} */
  const answer = (await request('LIST', ROLES, { signal })).data;
  const roles = answer.roles.filter(({ hidden }) => !hidden);
  const hidden = answer.roles.length - roles.length;
  const plugins = answer.unlisted_methods.map(({ mount }) => t.plugin(mount));
  return {
    roles: inOrder(roles),
    omissions: [...(hidden ? [t.hidden(hidden)] : []), ...(answer.gaps.length ? answer.gaps : plugins)],
    coverage: answer,
  };
}

/** @param {AbortSignal} [signal] @returns {Promise<Listing>} */
async function listedByMethods(signal) {
  const omissions = [t.withoutReport(ROLES)];
  const roles = [];
  for (const method of await visibleMethods(signal)) {
    if (method.plugin) omissions.push(t.plugin(method.path));
    if (!rolesIn(method.type)) continue;
    const folder = roleOf(method, '').path;
    if (!(await may(folder, false, 'list'))) omissions.push(t.unlisted(method.path));
    else roles.push(...(await list(folder, { signal })).map((name) => roleOf(method, name)));
  }
  return { roles: inOrder(roles), omissions, coverage: null };
}

/** @param {Role[]} roles */
const inOrder = (roles) =>
  roles.sort((one, other) => one.name.localeCompare(other.name) || one.mount.localeCompare(other.mount));

/** @param {string} address the mount and the name @param {AbortSignal} [signal] @returns {Promise<Role | null>} */
export async function roleAt(address, signal) {
  const mount = address.replace(/[^/]*$/, '');
  const method = (await visibleMethods(signal)).find(({ path }) => path === mount);
  // A report can be allowed without any right at the method. Its list then has the path.
  if (!method) return (await loadRoles(signal)).roles.find((role) => role.mount + role.name === address) ?? null;
  return rolesIn(method.type) ? roleOf(method, address.slice(mount.length).toLowerCase()) : null;
}

/** @param {{ path: string }} role */
export const reportPath = ({ path }) => `${ROLES}/${path}`;

/** @param {Role} role @param {AbortSignal} [signal] @returns {Promise<Report | null>} null without rights or role */
export const readReport = async (role, signal) =>
  (await may(reportPath(role), true, 'read')) ? (await read(reportPath(role), { signal, accept: [404] })).data : null;
