// Creates, changes and deletes entities and groups.

import { remove } from '../../lib/api.js';
import { isEqual } from '../../lib/json.js';
import { href } from '../../lib/paths.js';
import { forgetRights } from '../../lib/rights.js';
import { go, refresh } from '../../lib/router.js';
import { identity } from '../../texts/identity.js';
import { changesOf } from '../changes.js';
import { confirm } from '../confirm.js';
import { formDialog } from '../forms/form-dialog.js';
import { savedText } from '../forms/object-form.js';
import { FieldError } from '../forms/values.js';
import { confirmOwned } from '../ownership/owners.js';
import { confirmConsequences } from '../policies/consequences.js';
import { toast } from '../toast.js';
import { pickedFrom, possibleMembers } from './directory.js';
import { readExisting, requireExisting } from './existing.js';
import { listWithInfo, nameOf } from './identity.js';

/** @typedef {import('./directory.js').Directory} Directory */
/** @typedef {Parameters<typeof formDialog>[1]} FormOptions */

const t = identity.people;
const LISTS = ['policies', 'member_entity_ids', 'member_group_ids'];

/** A change of identities can change the person's own rights. @param {string} news @param {string} [next] a page */
export async function changed(news, next, navigation = { replace: false }) {
  forgetRights();
  await (next ? go(href(next), navigation) : refresh());
  toast(news);
}

/** @param {string} name @param {FormOptions} options @param {string} [about] */
export async function edit(name, options, about) {
  // The form would offer to create it.
  await requireExisting(options.path, name);
  const result = await formDialog(t.editTitle(name), options, about);
  if (result) await changed(savedText(result.answer, name));
}

/** @param {{ path: string, name: string, text: import('../../lib/dom.js').Child, next?: string }} object */
export async function discard({ path, name, text, next }) {
  if (!(await confirm({ title: t.deleteTitle(name), text, action: t.delete }))) return;
  if (!(await confirmOwned([{ path, body: null }]))) return;
  await remove(path);
  await changed(t.deleted(name), next, { replace: true });
}

/**
 * The server would change the object that has this name.
 * @param {string} path of its list @param {string} field @param {string} message
 * @returns {NonNullable<FormOptions['check']>}
 */
export const unusedName = (path, field, message) => async (changes) => {
  const wanted = changes[field].trim().toLowerCase();
  if ((await listWithInfo(path)).some(({ name }) => name.toLowerCase() === wanted))
    throw new FieldError(field, message);
  return true;
};

/**
 * A form merges its lists with what others have saved since it was opened. So this asks about the merged ones, and
 * asks again if they change during the question.
 * @template {Record<string, any>} T
 * @param {T} shown the lists when the form opens
 * @param {() => Promise<T>} readLists
 * @param {(changes: Record<string, any>, newest: T) => Promise<boolean>} ask
 * @returns {NonNullable<FormOptions['check']>}
 */
export const checkOfMerged = (shown, readLists, ask) => async (changes) => {
  const typed = Object.fromEntries(Object.keys(shown).map((name) => [name, changes[name] ?? shown[name]]));
  for (let newest = await readLists(); ;) {
    if (!(await ask({ ...changes, ...changesOf(shown, typed, newest) }, newest))) return false;
    const asked = newest;
    newest = await readLists();
    if (isEqual(newest, asked)) return true;
  }
};

/** @type {Partial<FormOptions>} */
const ENTITY = {
  usual: ['name', 'policies', 'metadata'],
  required: ['name'],
  omit: ['id', 'disabled'],
  design: 'entity',
};

export async function newEntity() {
  const check = unusedName('identity/entity/id', 'name', t.entityExists);
  const result = await formDialog(
    t.newEntity,
    {
      ...ENTITY,
      path: 'identity/entity',
      isNew: true,
      label: t.create,
      check,
    },
    t.aboutEntity,
  );
  if (result) await changed(t.saved(result.answer.data.name), `access/people/${result.answer.data.id}`);
}

/** @param {import('./identity.js').Entity} entity */
export const editEntity = (entity) => edit(nameOf(entity), { ...ENTITY, path: `identity/entity/id/${entity.id}` });

/** @param {{ id?: string, type: string }} group @param {Directory} directory @returns {Partial<FormOptions>} */
const groupForm = ({ id, type }, directory) => ({
  design: 'group',
  usual: ['name', ...LISTS],
  required: ['name'],
  omit: ['id', 'type', ...(type === 'external' ? ['member_entity_ids', 'member_group_ids'] : [])],
  fields: {
    member_entity_ids: pickedFrom(possibleMembers(directory)),
    member_group_ids: pickedFrom(directory.groups?.filter((group) => group.id !== id)),
  },
});

/** @param {string} id empty for a new group @param {Record<string, any>} changes */
async function confirmGroup(id, changes) {
  const { policies, member_entity_ids, member_group_ids } = changes;
  const concernsAccess = member_entity_ids || member_group_ids || (id && policies);
  if (concernsAccess && !(await confirmConsequences({ group_id: id, policies, member_entity_ids, member_group_ids })))
    return false;
  return confirmOwned([{ path: `identity/group/${id ? `id/${id}` : `name/${changes.name}`}`, body: changes }]);
}

/** @param {'internal' | 'external'} type @param {Directory} directory */
export async function newGroup(type, directory) {
  const isUnused = unusedName('identity/group/id', 'name', t.groupExists);
  /** @type {FormOptions['check']} */
  const check = async (changes) => (await isUnused(changes)) && confirmGroup('', changes);
  const options = { ...groupForm({ type }, directory), path: 'identity/group', isNew: true, label: t.create };
  const result = await formDialog(t.newGroup[type], { ...options, preset: { type }, check }, t.aboutGroup[type]);
  if (result) await changed(t.saved(result.answer.data.name), `access/people/group/${result.answer.data.id}`);
}

/** @param {import('./identity.js').WholeGroup} group @param {Directory} directory */
export async function editGroup(group, directory) {
  const path = `identity/group/id/${group.id}`;
  const readLists = async () => {
    const stored = await readExisting(path, group.name);
    return Object.fromEntries(LISTS.map((name) => [name, stored[name] ?? []]));
  };
  const check = checkOfMerged(await readLists(), readLists, (changes) => confirmGroup(group.id, changes));
  await edit(group.name, { ...groupForm(group, directory), path, check });
}
