// What forms know beyond the server's declarations: which fields are usual, and where the API is irregular.

import { AUTH_KINDS } from './auth-kinds.js';
import { ENGINE_KINDS } from './engine-kinds.js';
import { SERVER_KINDS } from './server-kinds.js';

/** @typedef {import('./values.js').Field} Field */
/** @typedef {import('./values.js').Values} Values */
/**
 * A kind of object, or an action. Paths are below the mount. `{name}` in them is one segment, and `{name...}` several.
 * Lists of fields are names with spaces between them.
 * @typedef {object} Kind
 * @property {string} path
 * @property {string} [text] Its key in `kindTexts`. Without one, the mount's page does not offer it.
 * @property {import('./designs.js').DesignName} [design] Its wording and choices, if it is a common form.
 * @property {string} [usual] The fields that come first.
 * @property {string} [required] Beyond those that the server declares.
 * @property {string} [fixed] The same for fields that only a new object takes.
 * @property {string} [resent] The same for fields that each write needs.
 * @property {string} [columns] What a list shows.
 * @property {string} [shows] Members of a read that no write sets.
 * @property {Values} [initial] What a new form suggests.
 * @property {[field: string, Record<string, string>]} [variants] Fields that only some values of one field use.
 * @property {Record<string, Partial<Field>>} [fields] Additions to the declarations.
 * @property {(fields: Field[], isNew: boolean) => Field[]} [reshape] For fields inside other fields.
 * @property {string} [list] Where the names are, if not in the folder of `path`.
 * @property {string} [listedIn] The member with the names, if they are read and not listed.
 * @property {string} [read] Where it is read, if not at `path`.
 * @property {Record<string, string>} [query] For the read.
 * @property {(data: Values, name: string) => Values | undefined} [unpack] Finds the fields in a read.
 * @property {number} [absent] The status of a read without an object, if not 404.
 * @property {string} [update] Where changes are sent, if not to `path`.
 * @property {string} [block] Its block for `coffer config apply`.
 * @property {string} [notInBlock] Fields that the block does not take.
 * @property {boolean} [hasNestedBlock] The block has the form of the request.
 * @property {boolean} [isAction] Nothing is stored at `path`.
 * @property {string} [of] The `path` of the kind on whose page the action is.
 * @property {boolean} [isNeeded] The mount does not work without it.
 * @property {boolean} [isImmutable] It can only be created and deleted.
 * @property {string} [builtIn] The name of an object that cannot be deleted.
 * @property {boolean} [locksBuiltIn] That object cannot be changed either.
 * @property {boolean} [isGenerated] Actions create it.
 * @property {boolean} [isDangerous] The action, or deleting the object, destroys a key or a password.
 * @property {boolean} [isSudo] It needs `sudo`.
 */
/** @typedef {{ path: string, type: string, options?: Values | null }} Owner A mount. `path` is that in the API. */

export const NAME = /\{\w+(\.\.\.)?\}/;

/** @param {string} [text] */
export const words = (text = '') => text.split(/\s+/).filter(Boolean);

/** @param {string} pattern @param {string} name */
export const withName = (pattern, name) => pattern.replace(NAME, () => name);

/** @param {Kind} kind */
export const listPathOf = ({ list, path }) => list ?? path.replace(NAME, '');

/** @param {Owner} mount @returns {Kind[]} */
export function kindsOf({ path, type, options }) {
  // In version 1, `config` is a secret like any other.
  if (type === 'kv' && options?.version !== '2') return [];
  return (path.startsWith('auth/') ? AUTH_KINDS[type] : (SERVER_KINDS[type] ?? ENGINE_KINDS[type])) ?? [];
}

/**
 * @param {Owner} mount
 * @param {string} path with that of the mount
 * @returns {{ kind: Kind, name: string } | null}
 */
export function kindAt(mount, path) {
  for (const kind of kindsOf(mount)) {
    for (const pattern of kind.update ? [kind.update, kind.path] : [kind.path]) {
      const expression = pattern.replace(NAME, (_name, isDeep) => (isDeep ? '(.+)' : '([^/]+)'));
      const found = new RegExp(`^${expression}$`).exec(path.slice(mount.path.length));
      if (found) return { kind, name: found[1] ?? '' };
    }
  }
  return null;
}
