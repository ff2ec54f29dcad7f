// Adds names to lists of users, roles, entities and groups, or removes them. Everything else in these objects stays.

import { read, write } from '../../lib/api.js';
import { asText, isEqual } from '../../lib/json.js';
import { may } from '../../lib/rights.js';
import { person } from '../../lib/session.js';
import { people } from '../../texts/people.js';
import { subjectAt } from '../forms/subject.js';
import { updateOf } from '../forms/update.js';
import { bodyOf, isEmpty } from '../forms/values.js';
import { readExisting } from '../identity/existing.js';
import { requireConsent } from '../ownership/owners.js';
import { changesOf, previewOf } from '../policies/consequences.js';
import { settled, Unsettled } from './steps.js';

/** @typedef {{ path: string, field: string, add?: any[], remove?: string[], forFiles?: Pick<Write, 'needs' | 'inApplication'> }} Edit */
/** @typedef {import('../ownership/owners.js').Write} Write */

const t = people.edits;

/** @param {string} groupId */
export const membersOf = (groupId) => ({ path: `identity/group/id/${groupId}`, field: 'member_entity_ids' });

/** @param {string} entityId */
export const policiesOf = (entityId) => ({ path: `identity/entity/id/${entityId}`, field: 'policies' });

/** A write to a user or a role resets some fields that it omits. @param {string} path */
async function storedAt(path) {
  if (!path.startsWith('auth/')) return { data: await readExisting(path), resent: {} };
  const subject = await subjectAt(path, false);
  if (subject.state !== 'stored') throw new Error(subject.state === 'unread' ? t.needs(path) : t.deleted(path));
  const { data, fields } = subject;
  return { data, resent: bodyOf(fields, updateOf(subject, {}, {}, data)) };
}

/** @param {Edit} edit @returns {Promise<Write & { body: Record<string, any>, stored: Record<string, any> }>} */
async function writeFor({ path, field, add = [], remove = [], forFiles }) {
  const { data, resent } = await storedAt(path);
  const kept = (data[field] ?? []).filter((/** @type {string} */ name) => !remove.includes(name.toLowerCase()));
  const names = [...new Set([...kept, ...add])];
  // A read has the older name only while the last write had it, and tools compare it with their files.
  const older = field === 'token_policies' && 'policies' in data && { policies: names };
  return { path, body: { ...resent, ...older, [field]: names }, stored: data, ...forFiles };
}

/** The fields of a user or role that a write has changed beside its policies. @param {string} path @param {Record<string, any>} before */
async function sideEffects(path, before) {
  if (!path.startsWith('auth/')) return [];
  const { data: after } = await read(path, { quiet: true });
  const isSame = (/** @type {string} */ name) =>
    isEqual(before[name] ?? null, after[name] ?? null) || (isEmpty(before[name]) && isEmpty(after[name]));
  return Object.keys({ ...before, ...after }).filter((name) => !/^(token_)?policies$/.test(name) && !isSame(name));
}

/**
 * Reads the list just before, because a dialog may have been open for long.
 * @param {Edit} edit
 * @returns {ReturnType<import('./steps.js').Step>}
 */
export async function applyEdit(edit) {
  const stored = await save(edit);
  /** @type {string[]} */
  const before = stored[edit.field] ?? [];
  const add = before.filter((name) => edit.remove?.includes(name.toLowerCase()));
  const inverse = { ...edit, add, remove: edit.add?.filter((name) => !before.includes(name)) };
  const unsettled = (/** @type {unknown} */ error) => Promise.reject(new Unsettled(error));
  const changed = await sideEffects(edit.path, stored).catch(unsettled);
  if (changed.length === 0) return async () => void (await applyEdit(inverse));
  // The other fields stay as they are, because somebody else may have changed them.
  await save(inverse).catch(unsettled);
  throw new Error(
    t.sideEffects(
      edit.path,
      changed.map((name) => [name, asText(stored[name] ?? null, 0)]),
    ),
  );
}

/** @param {Edit} edit @returns {Promise<Record<string, any>>} the object as it was */
async function save(edit) {
  const { path, field, add = [], remove = [] } = edit;
  const { body, stored } = await writeFor(edit);
  const isMade = async () => {
    const object = (await read(path, { quiet: true, accept: [404] })).data;
    const has = (/** @type {string} */ name) =>
      object[field]?.some((/** @type {string} */ one) => one.toLowerCase() === name.toLowerCase());
    return object && add.every(has) && !remove.some(has);
  };
  await settled(write(path, body), isMade);
  return stored;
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

/** What the edits would do. @param {string} id of a person, or empty for everybody @param {Edit[]} edits @param {Write[]} [others] */
export const previewEdits = async (id, edits, others = []) =>
  previewOf({ entity_id: id, omit_empty_lists: true, changes: changesOf([...others, ...(await writesFor(edits))]) });

/**
 * Fails unless the changes last, or the person wants them anyway.
 * @param {Edit[]} edits
 * @param {Write[]} [others]
 * @returns {Promise<boolean>} whether configuration as code will undo one
 */
export const requireLasting = async (edits, others = []) => requireConsent([...others, ...(await writesFor(edits))]);
