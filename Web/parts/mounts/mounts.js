// The engines that this person can see.

import { read } from '../../lib/api.js';
import { identify, person } from '../../lib/session.js';

/**
 * @typedef {{ path: string, type: string, plugin?: string, version: number, description: string, accessor: string }}
 *   Mount `path` ends with a slash.
 */

/** @type {{ who: string, time: number, answer: Promise<Mount[]> } | null} */
let known = null;

/** Operators enable engines while the page is open. */
const LIFETIME = 60_000;

/** After an engine was enabled or moved. */
export const forgetMounts = () => {
  known = null;
};

/** Below the root, the types of built-in mounts have a prefix. @param {string} type */
export const plainType = (type) => type.replace(/^ns_(?=(system|identity|cubbyhole|token)$)/, '');

/**
 * The type of an entry in a mount table. Pages choose by it, and a plugin can have any name, such as that of an engine
 * for an auth method. So all plugins get the type `plugin`, which none can have as its name. No field marks them, but
 * all other mounts have a built-in version or a deprecation status.
 * @param {Record<string, any>} entry
 * @returns {{ type: string, plugin?: string }}
 */
export const mountType = ({ type, running_sha256: sha256, running_plugin_version: version, deprecation_status }) =>
  sha256 || (sha256 === '' && !version && !deprecation_status)
    ? { type: 'plugin', plugin: type }
    : { type: plainType(type) };

/**
 * @param {import('../../lib/api.js').Answer} [given] the server's answer, if the caller has it already
 * @returns {Promise<Mount[]>} sorted by path
 */
export function mounts(given) {
  const who = identify(person.peek());
  if (known?.who !== who || known.time < Date.now() - LIFETIME) {
    const answer = Promise.resolve(given ?? read('sys/internal/ui/mounts', { quiet: true })).then(({ data }) =>
      Object.entries(data.secret ?? {})
        .map(([path, { options, description, accessor, ...entry }]) => ({
          path,
          ...mountType(entry),
          version: Number(options?.version ?? 1),
          description,
          accessor,
        }))
        .sort((one, other) => (one.path < other.path ? -1 : 1)),
    );
    known = { who, time: Date.now(), answer };
    answer.catch(forgetMounts);
  }
  return known.answer;
}

/** Whether the secrets of an engine have versions and details. @param {Mount} mount */
export const isVersioned = ({ type, version }) => type === 'kv' && version === 2;

/**
 * The mount that contains a path, and the path below it.
 * @param {Mount[]} all
 * @param {string} path
 * @returns {{ mount: Mount, path: string } | null}
 */
export function locate(all, path) {
  const found = all
    .filter((mount) => `${path}/`.startsWith(mount.path))
    .sort((one, other) => other.path.length - one.path.length)[0];
  return found ? { mount: found, path: path.slice(found.path.length) } : null;
}
