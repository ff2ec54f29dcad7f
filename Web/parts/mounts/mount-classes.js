// Secrets engines and auth methods have the same pages. This is where they differ.

import { read } from '../../lib/api.js';
import { href } from '../../lib/paths.js';
import { forgetRights, may } from '../../lib/rights.js';
import { setup } from '../../texts/setup.js';
import { forgetMounts, mountType } from './mounts.js';

/**
 * @typedef {object} MountClass
 * @property {'secret' | 'auth'} name
 * @property {string} table
 * @property {string} prefix Before the path of a mount in the API.
 * @property {string} address
 * @property {boolean} isSudo Changes of the table need it.
 * @property {typeof setup.engines} texts
 */
/**
 * @typedef {import('../forms/kinds.js').Owner & { name: string, description: string, accessor: string, config:
 *   import('../forms/values.js').Values, plugin?: string, plugin_version?: string, running_plugin_version?: string,
 *   running_sha256?: string }} Entry `name` is the path without the prefix and the last slash.
 */

/** @type {MountClass} */
export const ENGINES = {
  name: 'secret',
  table: 'sys/mounts',
  prefix: '',
  address: 'setup/engines',
  isSudo: false,
  texts: setup.engines,
};
/** @type {MountClass} */
export const METHODS = {
  name: 'auth',
  table: 'sys/auth',
  prefix: 'auth/',
  address: 'access/logins',
  isSudo: true,
  texts: setup.methods,
};

/** Every server has exactly one mount of each of these types. @param {Entry} mount */
export const isBuiltIn = ({ type }) => ['system', 'identity', 'cubbyhole', 'token'].includes(type);

/** @param {MountClass} mountClass @param {string} name @param {string} [below] */
export const mountHref = ({ address }, name, below = '') => href(`${address}/${name}/${below}`);

/** @param {MountClass} mountClass @param {Entry} mount */
export const typeName = ({ texts }, { type, options, plugin, plugin_version: version }) =>
  plugin
    ? setup.plugins.type(plugin, version)
    : (texts.types[type === 'kv' && options?.version === '2' ? 'kv-v2' : type]?.[0] ?? setup.builtIn[type] ?? type);

/**
 * All mounts, or for people who may not read the table those in which they have a right.
 * @param {MountClass} mountClass
 * @param {AbortSignal} [signal]
 * @returns {Promise<Entry[]>} sorted by path
 */
export async function entriesOf({ name, table, prefix }, signal) {
  const [all, visible] = await Promise.all([
    may(table, false, 'read').then((isAllowed) => (isAllowed ? read(table, { signal }) : null)),
    // Only these entries have the TTLs that apply.
    read('sys/internal/ui/mounts', { signal, quiet: true }),
  ]);
  return Object.entries({ ...all?.data, ...visible.data[name] })
    .map(([path, entry]) => ({
      config: {},
      ...entry,
      ...mountType(entry),
      path: prefix + path,
      name: path.slice(0, -1),
    }))
    .sort((one, other) => (one.path < other.path ? -1 : 1));
}

/** After a mount was enabled, tuned, moved or disabled. */
export function mountsChanged() {
  forgetMounts();
  forgetRights();
}
