// Finds all secrets below folders.

import { read } from '../../lib/api.js';
import { may } from '../../lib/rights.js';
import { inBatches } from '../batches.js';
import { isHidden } from '../changes.js';
import { isKeyValue, isPlainPath, listFolder, listPath, secretAt } from './kv.js';
import { secretTree } from './secret-tree.js';

/** @typedef {{ found: string[], denied: string[] }} Walk `denied` are the folders that the person may not list. */

/**
 * A partial scan is silent about denied folders. Whoever moves or deletes a folder has to learn what stays.
 * @param {string} folder
 * @param {string} route
 */
const isScannable = async (folder, route) =>
  (await may(route, false, 'scan')) &&
  (await read(`sys/internal/ui/mounts/${folder}`, { quiet: true })).data.scan === 'complete';

/**
 * @param {string[]} paths of secrets and folders, with their mounts
 * @param {AbortSignal} [signal]
 * @returns {Promise<Walk>}
 */
export async function secretsIn(paths, signal) {
  const tree = secretTree();
  await tree.start();
  /** @type {Walk} */
  const walk = { found: [], denied: [] };
  const childrenOf = async (/** @type {string} */ folder) => {
    const { mount, path } = await secretAt(folder);
    if (paths.includes(folder) && isKeyValue(mount) && (await isScannable(folder, listPath(mount, path)))) {
      const { data } = await read(listPath(mount, path), {
        query: { scan: 'true' },
        accept: [404],
        quiet: true,
        signal,
      });
      /** @type {string[]} */
      const names = data?.keys ?? [];
      if (names.every((name) => isPlainPath(name) && !name.endsWith('/'))) return names.map((name) => folder + name);
    }
    // A folder without a name would list its parent again.
    const names =
      !folder.endsWith('//') &&
      (await tree.mayList(folder)) &&
      (await listFolder(mount, path).catch((error) => (isHidden(error) ? null : Promise.reject(error))));
    if (names) return names.map((name) => folder + name);
    walk.denied.push(folder);
    return [];
  };
  for (let level = paths; level.length;) {
    walk.found = walk.found.concat(level.filter((path) => !path.endsWith('/')));
    level = (
      await inBatches(
        level.filter((path) => path.endsWith('/')),
        childrenOf,
        signal,
      )
    ).flat();
  }
  signal?.throwIfAborted();
  return walk;
}
