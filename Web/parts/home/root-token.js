// The root token that the checklist replaces, and what has to be true before it can go.

import { list, read, write } from '../../lib/api.js';
import { may, rights } from '../../lib/rights.js';
import { person } from '../../lib/session.js';
import { forgetFirstToken, firstToken, noteFirstToken } from './first-token.js';

/** @typedef {{ accessor: string, display_name: string, policies: string[], created: string, namespace_path: string }} Token */
/**
 * @typedef {{ token: Token | null, children: Token[], leases: { lease_id: string, namespace_path: string }[],
 *   truncated: boolean }} Dependents `token` is null if it has ended.
 */
/** @typedef {Record<'login' | 'emergency' | 'keys', boolean>} Safeguards What is not known counts as missing. */

export const EMERGENCY = 'sys/emergency-access/';
const DEPENDENTS = 'sys/token-dependents';
/** Whoever may write here can repair logins, and get every other right. The second path needs `sudo`. */
const ADMINISTRATION = ['sys/policies/acl/any', 'sys/auth/any'];

/** @param {string} accessor @returns {Promise<Dependents>} */
export const dependentsOf = async (accessor) => (await write(DEPENDENTS, { accessor }, { quiet: true })).data;

/** The development servers at one address are different clusters. @returns {Promise<{ cluster_id: string, n: number }>} */
const sealStatus = async () => (await read('sys/seal-status', { quiet: true })).body;

/** Null unless the checklist was begun in this browser and for this cluster. */
export async function accessorToRevoke() {
  const noted = firstToken();
  return noted && noted.cluster === (await sealStatus()).cluster_id ? noted.accessor : null;
}

/** Notes the root token of this session, unless another one has begun the checklist and still works. */
export async function beginChecklist() {
  const who = person.peek();
  if (!who?.policies.includes('root')) return;
  const earlier = await accessorToRevoke();
  if (earlier && (await dependentsOf(earlier)).token) return;
  noteFirstToken({ cluster: (await sealStatus()).cluster_id, accessor: who.accessor });
}

/** Whether this session comes from a person's own login, and has the rights that the root token was kept for. */
async function isAdministrator() {
  const who = person.peek();
  if (!who?.entity || who.policies.includes('root')) return false;
  const allowed = await Promise.all([
    ...[...ADMINISTRATION, DEPENDENTS].map((path) => may(path, true, 'update')),
    may('auth/token/revoke-accessor', false, 'update'),
  ]);
  return allowed.every(Boolean);
}

/** @param {string[]} policies */
async function administers(policies) {
  const ask = (/** @type {string} */ path) =>
    write('sys/policies/explain', { policies, path, operation: 'update' }, { quiet: true });
  return (await Promise.all(ADMINISTRATION.map(ask))).every(({ data }) => data.allowed);
}

/** A code that is used up, or whose token could repair nothing, is no way back in. @param {string} name */
export async function isWayBackIn(name) {
  const { data } = await read(EMERGENCY + name, { quiet: true, accept: [404] });
  return data?.state === 'ready' && administers(data.policies);
}

async function hasEmergencyAccess() {
  const can = await rights({ list: [EMERGENCY, 'sudo'], explain: ['sys/policies/explain', 'sudo'] });
  if (!can.list || !can.explain) return false;
  for (const name of await list(EMERGENCY, { quiet: true })) if (await isWayBackIn(name)) return true;
  return false;
}

/** @returns {Promise<Safeguards>} */
export async function safeguardsOfRevocation() {
  const [login, emergency, seal] = await Promise.all([isAdministrator(), hasEmergencyAccess(), sealStatus()]);
  // `n` counts the shares with which people can approve a new root token: unseal keys, or else recovery keys.
  return { login, emergency, keys: seal.n > 0 };
}

/**
 * @param {string} accessor
 * @returns {Promise<{ safeguards: Safeguards, dependents: Dependents | null, isReady: boolean }>}
 */
export async function inspectRevocation(accessor) {
  const safeguards = await safeguardsOfRevocation();
  const dependents = safeguards.login ? await dependentsOf(accessor) : null;
  const isAlone = dependents?.children.length === 0 && dependents.leases.length === 0 && !dependents.truncated;
  return { safeguards, dependents, isReady: isAlone && Object.values(safeguards).every(Boolean) };
}

/** @param {string} accessor @returns {Promise<boolean>} whether the server no longer knows the token */
export async function revokeRootToken(accessor) {
  await write('auth/token/revoke-accessor', { accessor });
  if ((await dependentsOf(accessor)).token) return false;
  forgetFirstToken();
  return true;
}
