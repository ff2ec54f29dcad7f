// Adds names to lists of users, entities and groups, or removes them. Everything else in these objects stays.

import { read, write } from '../../lib/api.js';
import { may } from '../../lib/rights.js';
import { person } from '../../lib/session.js';
import { people } from '../../texts/people.js';
import { errorText } from '../fields.js';
import { requireConsent } from '../ownership/owners.js';
import { changesOf, previewOf } from '../policies/consequences.js';

/** @typedef {{ path: string, field: string, add?: any[], remove?: string[] }} Edit */
/** @typedef {import('../ownership/owners.js').Write} Write */
/** @typedef {() => Promise<() => Promise<unknown>>} Step It returns what undoes it. */

const t = people.edits;

/** @param {string} groupId */
export const membersOf = (groupId) => ({ path: `identity/group/id/${groupId}`, field: 'member_entity_ids' });

/** @param {string} entityId */
export const policiesOf = (entityId) => ({ path: `identity/entity/id/${entityId}`, field: 'policies' });

/** @param {Edit} edit @returns {Promise<Write & { before: string[] }>} */
async function writeFor({ path, field, add = [], remove = [] }) {
  const { data } = await read(path, { quiet: true });
  /** @type {string[]} */
  const before = data[field] ?? [];
  const kept = before.filter((name) => !remove.includes(name.toLowerCase()));
  // A write to an LDAP user replaces its groups.
  const body = { ...(data.groups && { groups: data.groups }), [field]: [...new Set([...kept, ...add])] };
  return { path, body, before };
}

/** Reads the list just before, because a dialog may have been open for long. @param {Edit} edit @returns {ReturnType<Step>} */
export async function applyEdit(edit) {
  const { body, before } = await writeFor(edit);
  await write(edit.path, body);
  const add = before.filter((name) => edit.remove?.includes(name.toLowerCase()));
  const remove = edit.add?.filter((name) => !before.includes(name));
  return () => applyEdit({ ...edit, add, remove });
}

/** Makes all steps, or none. @param {Step[]} steps */
export async function allOrNothing(steps) {
  const undoing = [];
  try {
    for (const step of steps) undoing.unshift(await step());
  } catch (error) {
    if (undoing.length === 0) throw error;
    for (const undo of undoing) await undo().catch(() => Promise.reject(new Error(t.halfDone(errorText(error)))));
    throw new Error(t.undone(errorText(error)), { cause: error });
  }
}

/** @param {Edit} edit */
export const mayEdit = async ({ path }) =>
  (await Promise.all([may(path, false, 'read'), may(path, false, 'update')])).every(Boolean);

/** Fails before the first step if a later one would be refused. @param {Edit[]} edits @param {string[]} [created] paths */
export async function requireRights(edits, created = []) {
  for (const edit of edits) {
    if (await mayEdit(edit)) continue;
    throw new Error(edit.path === policiesOf(person.peek()?.entity ?? '').path ? t.ownEntry : t.needs(edit.path));
  }
  for (const path of created) if (!(await may(path, false, 'create', 'update'))) throw new Error(t.needs(path));
}

/** @param {Edit[]} edits */
function writesFor(edits) {
  const joined = [...Map.groupBy(edits, ({ path }) => path).values()].map((same) => ({
    ...same[0],
    remove: same.flatMap(({ remove = [] }) => remove),
  }));
  return Promise.all(joined.map(writeFor));
}

/** What the edits would do to one person. @param {string} id @param {Edit[]} edits @param {Write[]} [others] */
export const previewEdits = async (id, edits, others = []) =>
  previewOf({ entity_id: id, changes: changesOf([...others, ...(await writesFor(edits))]) });

/**
 * Fails unless the changes last, or the person wants them anyway.
 * @param {Edit[]} edits
 * @param {Write[]} [others]
 * @returns {Promise<boolean>} whether configuration as code will undo one
 */
export const requireLasting = async (edits, others = []) => requireConsent([...others, ...(await writesFor(edits))]);
