// Entities and groups.

import { request } from '../../lib/api.js';

/** @typedef {{ mount_path: string, mount_type: string, name: string }} Alias */
/** @typedef {{ id: string, name: string, aliases: Alias[] }} Entity */
/** @typedef {{ id: string, name: string, num_member_entities: number }} Group */

/**
 * A name that Coffer made up says nothing, so the name at the login stands for it.
 * @param {{ name: string, aliases?: Alias[] | null }} entity
 */
export const nameOf = ({ name, aliases }) => (/^entity_[0-9a-f]{8}$/.test(name) && aliases?.[0]?.name) || name;

/**
 * The entity that somebody means: by its ID, its name, or a name at the login that no other entity has.
 * @param {string} text
 * @param {Entity[]} all
 */
export function entityCalled(text, all) {
  const exact = all.find(({ id, name }) => id === text || name === text);
  const similar = all.filter((entity) => nameOf(entity) === text);
  return exact ?? (similar.length === 1 ? similar[0] : undefined);
}

/**
 * What stands for an entity in a list with commas, and for no other one.
 * @param {Entity} entity
 * @param {Entity[]} all
 */
export const uniqueName = (entity, all) =>
  [nameOf(entity), entity.name].find((name) => !name.includes(',') && entityCalled(name, all) === entity) ?? entity.id;

/**
 * @param {string} path
 * @param {AbortSignal} [signal]
 * @returns {Promise<any[]>}
 */
async function listWithInfo(path, signal) {
  const { data } = await request('LIST', path, { signal, accept: [404] });
  return (data?.keys ?? []).map((/** @type {string} */ id) => ({ id, ...data.key_info?.[id] }));
}

/** @param {AbortSignal} [signal] @returns {Promise<Entity[]>} */
export const entities = (signal) => listWithInfo('identity/entity/id', signal);
/** @param {AbortSignal} [signal] @returns {Promise<Group[]>} */
export const groups = (signal) => listWithInfo('identity/group/id', signal);

/** Names that somebody typed with commas. @param {string} text */
export const namesIn = (text) => text.split(/[\s,]+/).filter(Boolean);
