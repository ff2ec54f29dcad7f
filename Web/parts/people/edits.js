// Adds names to lists of users, entities and groups, or removes them. Everything else in these objects stays.

import { read, write } from '../../lib/api.js';
import { isExpired } from '../../lib/session.js';
import { requireConsent } from '../ownership/owners.js';

/** @typedef {{ path: string, field: string, add?: any[], remove?: string[] }} Edit */

/** @param {string} groupId */
export const membersOf = (groupId) => ({ path: `identity/group/id/${groupId}`, field: 'member_entity_ids' });

/** @param {string} entityId */
export const policiesOf = (entityId) => ({ path: `identity/entity/id/${entityId}`, field: 'policies' });

/** @param {Edit} edit @returns {Promise<import('../ownership/owners.js').Write>} */
async function writeFor({ path, field, add = [], remove = [] }) {
  const { data } = await read(path, { quiet: true });
  /** @type {string[]} */
  const kept = (data[field] ?? []).filter((/** @type {string} */ name) => !remove.includes(name.toLowerCase()));
  // A write to an LDAP user replaces its groups.
  return { path, body: { ...(data.groups && { groups: data.groups }), [field]: [...new Set([...kept, ...add])] } };
}

/** Reads the list just before, because a dialog may have been open for long. @param {Edit} edit */
export const applyEdit = async (edit) => write(edit.path, (await writeFor(edit)).body);

/**
 * Fails unless the changes last, or the person wants them anyway.
 * @param {Edit[]} edits
 * @param {import('../ownership/owners.js').Write[]} [others]
 * @returns {Promise<boolean>} whether configuration as code will undo one
 */
export async function requireLasting(edits, others = []) {
  const joined = [...Map.groupBy(edits, ({ path }) => path).values()].map((same) => ({
    ...same[0],
    remove: same.flatMap(({ remove = [] }) => remove),
  }));
  // An edit that is refused here fails at its own turn, and does not stop the others.
  const ifAllowed = (/** @type {Edit} */ edit) =>
    writeFor(edit).catch((error) => (error.status === 403 && !isExpired.peek() ? [] : Promise.reject(error)));
  return requireConsent([...others, ...(await Promise.all(joined.map(ifAllowed))).flat()]);
}
