// Entities and groups.

import { request } from '../../lib/api.js';
import { texts } from '../../texts.js';

/** @typedef {'programs' | 'people' | 'unknown'} UsedBy */
/** @typedef {{ id: string, name: string, mount_accessor: string, mount_path: string, mount_type: string }} Alias */
/**
 * @typedef {{ id: string, name: string, person?: string, disabled?: boolean, isAbove?: boolean, aliases?: Alias[],
 *   direct_group_ids?: string[], last_login?: string | null, used_by?: UsedBy }} Entity As a list has it.
 */
/** @typedef {{ id: string, name: string, num_member_entities: number, alias?: Alias }} Group As a list has it. */
/**
 * @typedef {{ id: string, name: string, policies: string[] | null, metadata: Record<string, string> | null,
 *   creation_time: string, last_update_time: string }} Details
 */
/**
 * @typedef {Details & { aliases: Alias[], disabled: boolean, direct_group_ids: string[], inherited_group_ids:
 *   string[], used_by?: UsedBy }} WholeEntity
 */
/**
 * @typedef {Details & { type: 'internal' | 'external', alias: Alias | { id: undefined }, member_entity_ids: string[] |
 *   null, member_group_ids: string[] | null, parent_group_ids: string[] | null }} WholeGroup
 */

/**
 * Only lists have the server's name for the person. Without it, the name at the login stands for a generated one.
 * @param {{ name: string, person?: string, aliases?: Alias[] | null }} entity
 */
export const nameOf = ({ name, person, aliases }) =>
  person || (/^entity_[0-9a-f]{8}$/.test(name) && aliases?.[0]?.name) || name;

/** Only if the server is certain. @param {{ used_by?: UsedBy }} entity */
export const isProgram = ({ used_by: users }) => users === 'programs';

/** The auth method of an alias; its accessor if it is disabled. @param {Alias} alias */
export const methodOf = ({ mount_path: path, mount_accessor: accessor }) =>
  path.replace(/^auth\/|\/$/g, '') || accessor;

/** @param {Alias} alias */
export const aliasText = (alias) => `${methodOf(alias)}: ${alias.name}`;

/** @template {Entity} T @param {T[]} items */
export function sortedByName(items) {
  const { compare } = new Intl.Collator(texts.language, { numeric: true });
  return [...items].sort((one, other) => compare(nameOf(one), nameOf(other)));
}

/**
 * IDs with labels for a picker. Namesakes get their auth methods and their ID, so a label never means two of them.
 * @param {Entity[]} items
 * @returns {import('../name-picker.js').Choice[]}
 */
export function choicesOf(items) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const name of items.map(nameOf)) counts.set(name, (counts.get(name) ?? 0) + 1);
  return items.map((item) => {
    const name = nameOf(item);
    // Somebody can choose a name that looks like the label of another person.
    const isClear = counts.get(name) === 1 && !/[ (][0-9a-f]{8}\)$/.test(name);
    return [
      item.id,
      isClear ? name : `${name} (${[...(item.aliases ?? []).map(methodOf), item.id.slice(0, 8)].join(' ')})`,
    ];
  });
}

/**
 * The objects of a list with `key_info`, sorted. The key stands for a missing ID or name.
 * @template {Entity} T
 * @param {string} path
 * @param {AbortSignal} [signal]
 * @param {string} [namespace] instead of the page's
 * @returns {Promise<T[]>}
 */
export async function listWithInfo(path, signal, namespace) {
  const query = { detailed: path === 'identity/entity/id' ? 'true' : undefined };
  const { data } = await request('LIST', path, { signal, query, namespace, accept: [404] });
  return sortedByName((data?.keys ?? []).map((/** @type {string} */ id) => ({ id, name: id, ...data.key_info?.[id] })));
}

/** @param {AbortSignal} [signal] @returns {Promise<Entity[]>} */
export const entities = (signal) => listWithInfo('identity/entity/id', signal);
/** @param {AbortSignal} [signal] @returns {Promise<Group[]>} */
export const groups = (signal) => listWithInfo('identity/group/id', signal);
