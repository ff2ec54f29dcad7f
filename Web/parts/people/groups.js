// Groups with all that a membership brings.

import { read } from '../../lib/api.js';
import { inBatches } from '../batches.js';

/** @typedef {import('../identity/identity.js').WholeGroup} WholeGroup */

/** @param {string} id @returns {Promise<WholeGroup | null>} null for a group of another namespace */
const readGroup = async (id) => (await read(`identity/group/id/${id}`, { quiet: true, accept: [404] })).data;

/** The group first, then all that contain it. @param {string} id */
export async function lineageOf(id) {
  const [ids, found] = [new Set([id]), /** @type {WholeGroup[]} */ ([])];
  // The loop also reaches the parents that it adds.
  for (const next of ids) {
    const group = await readGroup(next);
    if (group) found.push(group);
    group?.parent_group_ids?.forEach((parent) => ids.add(parent));
  }
  return found;
}

/** @param {string[]} ids */
export const lineagesOf = async (ids) => (await inBatches(ids, lineageOf)).filter(({ length }) => length > 0);

/** @param {WholeGroup[]} groups */
export const policiesIn = (groups) => [
  ...new Set(groups.flatMap(({ policies }) => policies ?? []).map((name) => name.toLowerCase())),
];

/** A group with an alias gets its members from logins. @param {import('../identity/directory.js').Directory} directory */
export const joinableGroups = ({ groups }) => (groups ?? []).filter(({ alias }) => !alias);
