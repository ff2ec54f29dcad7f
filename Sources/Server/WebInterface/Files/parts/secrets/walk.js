// Finds all secrets below folders.

import { inBatches } from '../batches.js';
import { listFolder, secretAt } from './kv.js';
import { secretTree } from './secret-tree.js';

/** @typedef {{ found: string[], denied: string[] }} Walk `denied` are the folders that the person may not list. */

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
    // A folder without a name would list its parent again.
    if (!folder.endsWith('//') && (await tree.mayList(folder)))
      return (await listFolder(mount, path)).map((name) => folder + name);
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
