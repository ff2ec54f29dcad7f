// The leases that a person may see.

import { list, write } from '../../lib/api.js';
import { may, rights } from '../../lib/rights.js';
import { inBatches } from '../batches.js';
import { gather, pagesOf } from './listing.js';

/**
 * @typedef {object} Lease
 * @property {string} id
 * @property {'active' | 'revoking' | 'retrying' | 'irrevocable' | 'unknown'} state
 * @property {string} [issue_time]
 * @property {string} [expire_time]
 * @property {boolean} [renewable]
 * @property {string} [holder] the display name of its token
 * @property {string} [person]
 * @property {string} [entity_id]
 * @property {string} [username] in the other system
 * @property {string} [error] of the last attempt to revoke it
 */
/** @typedef {'all' | 'withoutHolders' | 'own'} Scope */

/**
 * The best list that the person may have. It can also contain leases outside of the folder.
 * @param {string} folder
 * @param {boolean} isOwn only those of the person's token
 * @param {AbortSignal} signal
 * @returns {Promise<{ listing: import('./listing.js').Listing<Lease>, scope: Scope, seesOthers: boolean }>}
 */
export async function leases(folder, isOwn, signal) {
  const [hasDetails, hasFolders] = await Promise.all([mayList('detailed/'), mayList(`lookup/${folder}`)]);
  // The leases of tokens are only in the folders.
  const widest = hasDetails && !folder.startsWith('auth/') ? 'all' : hasFolders ? 'withoutHolders' : 'own';
  const scope = isOwn ? 'own' : widest;
  const source =
    scope === 'withoutHolders'
      ? oneByOne(folder, signal)
      : pagesOf(
          `sys/leases/${scope === 'all' ? 'detailed' : 'self'}`,
          (id) => /** @type {Partial<Lease>} */ ({ id }),
          signal,
        );
  return { listing: await gather([source]), scope, seesOthers: widest !== 'own' };
}

/** @param {string} path below `sys/leases/` */
const mayList = (path) => may(`sys/leases/${path}`, true, 'list');

/**
 * For policies that were written for Vault. Each folder and each lease costs a request.
 * @param {string} folder
 * @param {AbortSignal} signal
 * @returns {import('./listing.js').Source<Lease>}
 */
function oneByOne(folder, signal) {
  const STEP = 20;
  const isFolder = (/** @type {string} */ path) => !path || path.endsWith('/');
  const open = async (/** @type {string} */ path) =>
    (await mayList(`lookup/${path}`))
      ? (await list(`sys/leases/lookup/${path}`, { signal })).map((name) => path + name)
      : null;
  /** @param {string} id @returns {Promise<Lease[]>} */
  const lookUp = async (id) => {
    if (!(await rights({ lookUp: ['sys/leases/lookup', 'update'] })).lookUp) return [{ id, state: 'unknown' }];
    const { data } = await write('sys/leases/lookup', { lease_id: id }, { signal, quiet: true, accept: [400] });
    return data ? [{ ...data, state: data.ttl > 0 ? 'active' : 'revoking' }] : [];
  };
  let waiting = [folder];
  return async () => {
    const paths = waiting.slice(0, STEP);
    const contents = await inBatches(paths.filter(isFolder), open, signal);
    const rows = await inBatches(
      paths.filter((path) => !isFolder(path)),
      lookUp,
      signal,
    );
    waiting = [...waiting.slice(STEP), ...contents.flatMap((names) => names ?? []).filter((path) => path !== 'auth/')];
    return { rows: rows.flat(), hasMore: waiting.length > 0, isPartial: contents.includes(null) };
  };
}
