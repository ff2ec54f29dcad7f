// The entities, groups and auth methods that the person may see, to turn IDs into names.

import { write } from '../../lib/api.js';
import { namespace } from '../../lib/paths.js';
import { may, readIfAllowed } from '../../lib/rights.js';
import { person } from '../../lib/session.js';
import { plainType } from '../mounts/mounts.js';
import { foreignName, linkIfReadable } from '../policies/holders.js';
import { requireExisting } from './existing.js';
import { choicesOf, isProgram, listWithInfo, nameOf, sortedByName } from './identity.js';

/** @typedef {import('./identity.js').Entity} Entity */
/** @typedef {{ id: string, name: string, type: string }} AuthMethod `id` is its accessor. */
/**
 * Null stands for a list that the person may not see.
 * @typedef {{ entities: Entity[] | null, groups: import('./identity.js').Group[] | null, mounts: AuthMethod[] | null,
 *   newcomers: Entity[], above: Entity[] }} Directory `newcomers` are users without an entity, so their ID is empty.
 *   `above` are the people of the token's namespace, if that is above the page's.
 */

/** @template {Entity} T @param {string} path @param {AbortSignal} [signal] @returns {Promise<T[] | null>} */
export const listIfAllowed = async (path, signal) =>
  (await may(`${path}/`, false, 'list')) ? listWithInfo(path, signal) : null;

/** @param {AbortSignal} [signal] @returns {Promise<Directory>} */
export async function loadDirectory(signal) {
  const [entities, groups, table] = await Promise.all([
    listIfAllowed('identity/entity/id', signal),
    /** @type {Promise<Directory['groups']>} */ (listIfAllowed('identity/group/id', signal)),
    readIfAllowed('sys/auth', signal),
  ]);
  const mounts =
    table &&
    Object.entries(table).map(([path, { accessor, type }]) => ({
      id: accessor,
      name: path.slice(0, -1),
      type: plainType(type),
    }));
  const [newcomers, above] = await Promise.all([
    entities && mounts ? newcomersIn(mounts, entities, signal) : [],
    peopleAbove(signal),
  ]);
  return { entities, groups, mounts: mounts && sortedByName(mounts), newcomers, above };
}

/** @param {AuthMethod[]} mounts @param {Entity[]} entities @param {AbortSignal} [signal] @returns {Promise<Entity[]>} */
async function newcomersIn(mounts, entities, signal) {
  const aliases = entities.flatMap((entity) => entity.aliases ?? []);
  const ofMount = async (/** @type {AuthMethod} */ { id, name: mount, type }) => {
    const known = new Set(aliases.filter((alias) => alias.mount_accessor === id).map(({ name }) => name.toLowerCase()));
    const login = { id: '', mount_accessor: id, mount_path: `auth/${mount}/`, mount_type: type };
    return ((await listIfAllowed(`auth/${mount}/users`, signal)) ?? [])
      .filter(({ name }) => !known.has(name))
      .map(({ name }) => ({ id: '', name, aliases: [{ ...login, name }] }));
  };
  return (await Promise.all(mounts.filter(({ type }) => type === 'userpass').map(ofMount))).flat();
}

/** @param {AbortSignal} [signal] @returns {Promise<Entity[]>} */
async function peopleAbove(signal) {
  const home = person.peek()?.namespace ?? '';
  if (home === namespace) return [];
  const options = { namespace: home, signal, quiet: true, accept: [403] };
  const { data } = await write('sys/capabilities-self', { paths: ['identity/entity/id/'] }, options);
  if (!['root', 'list'].some((one) => data?.capabilities.includes(one))) return [];
  const found = await listWithInfo('identity/entity/id', signal, home);
  return found.map((entity) => ({ ...entity, person: foreignName(nameOf(entity), home), isAbove: true }));
}

/** With the users who have never logged in. @param {Directory} directory */
export const everybody = ({ entities, newcomers }) => entities && sortedByName([...entities, ...newcomers]);

/** Those who can be members of a group here. @param {Directory} directory */
export const possibleMembers = ({ entities, above }) => entities && [...entities, ...above];

/**
 * Gives a user the entity that the first login would create. That of a deleted user would go to the next of this name.
 * @param {Entity} someone
 * @returns {Promise<Entity>}
 */
export async function withEntity(someone) {
  const [alias] = someone.aliases ?? [];
  if (!someone.isAbove)
    await requireExisting(someone.id ? `identity/entity/id/${someone.id}` : userPath(alias), nameOf(someone));
  if (someone.id) return someone;
  const { name, mount_accessor } = alias;
  const known = await write('identity/lookup/entity', { alias_name: name, alias_mount_accessor: mount_accessor });
  const id = known.data?.id ?? (await write('identity/entity-alias', { name, mount_accessor })).data.canonical_id;
  return { ...someone, id };
}

/** The path of a user of userpass. @param {import('./identity.js').Alias} alias */
export const userPath = ({ mount_path: mount, name }) => `${mount}users/${name.toLowerCase()}`;

/** @param {Directory} directory @param {string} path of a user */
export const personAt = (directory, path) =>
  everybody(directory)?.find(({ aliases }) => aliases?.some((alias) => userPath(alias) === path));

/** Sorted. An ID that is not in the list is its own name. @param {string[] | null} ids @param {Entity[] | null} all */
export function resolved(ids, all) {
  const byId = new Map(all?.map((item) => [item.id, item]));
  return sortedByName((ids ?? []).map((id) => byId.get(id) ?? { id, name: id }));
}

/** For a field of a generated form that takes IDs. @param {Entity[] | null | undefined} items @param {string} [help] */
export const pickedFrom = (items, help) =>
  items
    ? {
        among: choicesOf(items),
        unoffered: new Set(items.filter(isProgram).map(({ id }) => id)),
        ...(help && { help }),
      }
    : {};

/** @param {Entity} entity */
export function entityLink(entity) {
  const { id, aliases = [], isAbove } = entity;
  if (isAbove) return nameOf(entity);
  if (id) return linkIfReadable(nameOf(entity), `identity/entity/id/${id}`, `access/people/${id}`);
  const path = userPath(aliases[0]);
  return linkIfReadable(nameOf(entity), path, `access/logins/${path.slice('auth/'.length)}`);
}

/** @param {{ id: string, name: string }} group */
export const groupLink = ({ id, name }) => linkIfReadable(name, `identity/group/id/${id}`, `access/people/group/${id}`);
