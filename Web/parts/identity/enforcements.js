// Login enforcements, with a warning before they lock people out.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { may } from '../../lib/rights.js';
import { person } from '../../lib/session.js';
import { identity } from '../../texts/identity.js';
import { confirm } from '../confirm.js';
import { formDialog } from '../forms/form-dialog.js';
import { loaded } from '../forms/loaded.js';
import { FieldError } from '../forms/values.js';
import { badges } from '../page.js';
import { filteredTable } from '../policies/holders.js';
import { message } from '../states.js';
import { everybody, loadDirectory, pickedFrom, resolved } from './directory.js';
import { changed, checkOfMerged, discard, edit } from './editing.js';
import { loadEnrolments } from './enrolment.js';
import { listWithInfo, nameOf } from './identity.js';
import { withTile } from './lists.js';
import { lockedOut } from './lockout.js';
import { rowActions } from './row-actions.js';

/** @typedef {import('./lockout.js').Rule} Rule */
/** @typedef {Rule & { id: string, name: string }} Enforcement */
/** @typedef {import('./directory.js').Directory & { methods: import('./enrolment.js').Method[] }} Names */
/** @typedef {import('./lockout.js').Enrolments | null} Enrolments */

const t = identity.enforcements;
export const ENFORCEMENTS = 'identity/mfa/login-enforcement';
const MOST_NAMED = 20;
/** @type {Rule} */
const EMPTY = {
  mfa_method_ids: [],
  auth_method_accessors: [],
  identity_group_ids: [],
  identity_entity_ids: [],
  auth_method_types: [],
};

/** An enforcement can name a group that is deleted. @param {string} id */
async function readGroup(id) {
  const path = `identity/group/id/${id}`;
  return (await may(path, false, 'read')) ? ((await read(path, { accept: [404] })).data ?? {}) : null;
}

/**
 * Null if the person's rights do not tell.
 * @param {Rule} rule
 * @param {Names['entities']} entities
 * @param {Enrolments} enrolments
 */
const victimsOf = async (rule, entities, enrolments) =>
  entities && enrolments && lockedOut(rule, entities, enrolments, readGroup);

/** @param {Rule} rule */
async function confirmLockout(rule) {
  const coversNewcomers =
    [rule.auth_method_accessors, rule.auth_method_types, rule.identity_group_ids].flat().length > 0;
  if (!coversNewcomers && rule.identity_entity_ids.length === 0)
    throw new FieldError('auth_method_accessors', t.needsSubject);
  const victims = await victimsOf(rule, everybody(await loadDirectory()), await loadEnrolments());
  const isHarmless = victims?.length === 0;
  if (isHarmless && !coversNewcomers) return true;
  const names = (victims ?? []).map(nameOf);
  return confirm({
    title: victims ? t.lockTitle(victims.length) : t.mayLockTitle,
    action: isHarmless ? t.enforce : t.enforceAnyway,
    isDangerous: !isHarmless,
    text: h(
      'div',
      { class: 'stack' },
      victims?.some(({ id }) => id && id === person.peek()?.entity) && message('error', t.yourself),
      !victims && h('p', null, t.cannotTell),
      names.length > 0 && [h('p', null, t.lockHint), badges(names.slice(0, MOST_NAMED))],
      names.length > MOST_NAMED && h('p', null, t.andMore(names.length - MOST_NAMED)),
      coversNewcomers && h('p', null, t.newcomers),
    ),
  });
}

/** @param {Names} names */
function formWith({ methods, mounts, groups, entities }) {
  const logins = mounts?.filter(({ type }) => type !== 'token');
  const types = logins && [...new Set(logins.map(({ type }) => type))].map((type) => ({ id: type, name: type }));
  return {
    design: /** @type {const} */ ('mfaEnforcement'),
    usual: Object.keys(EMPTY).filter((name) => name !== 'auth_method_types'),
    required: ['mfa_method_ids'],
    fields: {
      mfa_method_ids: pickedFrom(methods),
      auth_method_accessors: pickedFrom(logins),
      identity_group_ids: pickedFrom(groups),
      identity_entity_ids: pickedFrom(entities),
      auth_method_types: pickedFrom(types),
    },
  };
}

/** @param {Names} names */
export async function newEnforcement(names) {
  const result = await formDialog(
    t.add,
    {
      ...formWith(names),
      path: `${ENFORCEMENTS}/{name}`,
      isNew: true,
      preset: names.methods.length === 1 ? { mfa_method_ids: [names.methods[0].id] } : {},
      check: (changes) => confirmLockout({ ...EMPTY, ...changes }),
    },
    t.about,
  );
  if (result) await changed(identity.people.saved(result.path.slice(ENFORCEMENTS.length + 1)));
}

/** @param {string} name @returns {Promise<Rule>} */
async function storedRule(name) {
  const found = (await listWithInfo(ENFORCEMENTS)).find((one) => one.name === name);
  if (!found) throw new Error(identity.people.gone(name));
  return { ...EMPTY, ...found };
}

/** @param {string} name @param {Names} names */
async function editEnforcement(name, names) {
  const check = checkOfMerged(
    await storedRule(name),
    () => storedRule(name),
    (changes, newest) => confirmLockout({ ...newest, ...changes }),
  );
  await edit(name, { ...formWith(names), path: `${ENFORCEMENTS}/${name}`, check }, t.about);
}

/**
 * @param {Enforcement[]} rows
 * @param {Names} names
 * @param {import('../../lib/signals.js').Signal<Enrolments>} enrolments
 */
export function enforcementTable(rows, names, enrolments) {
  const subjects = (/** @type {Rule} */ rule) => [
    ...resolved(rule.auth_method_accessors, names.mounts).map(({ name }) => t.ofMount(name)),
    ...rule.auth_method_types.map(t.ofType),
    ...resolved(rule.identity_group_ids, names.groups).map(({ name }) => t.ofGroup(name)),
    ...resolved(rule.identity_entity_ids, names.entities).map(nameOf),
  ];
  const count = (/** @type {Rule} */ rule, /** @type {Enrolments} */ known) =>
    loaded(
      () => victimsOf(rule, everybody(names), known),
      (victims) =>
        victims
          ? h(
              'span',
              null,
              h('span', { class: `badge ${victims.length ? 'warning' : 'good'}` }, t.count(victims.length)),
            )
          : identity.mfa.unknown,
    );
  if (rows.length === 0) return h('p', { class: 'muted' }, t.none);
  return filteredTable(
    rows,
    [
      { label: identity.people.name, sort: ({ name }) => name, content: ({ name }) => withTile(icon('shield'), name) },
      { label: t.subjects, content: (rule) => badges(subjects(rule)) },
      {
        label: identity.mfa.methods,
        content: (rule) => badges(resolved(rule.mfa_method_ids, names.methods).map(nameOf)),
      },
      { label: t.lockedOut, content: (rule) => () => count(rule, enrolments.value) },
      rowActions(({ name }) => {
        const path = `${ENFORCEMENTS}/${name}`;
        return {
          path,
          name,
          edit: () => editEnforcement(name, names),
          discard: () => discard({ path, name, text: t.deleteHint }),
        };
      }),
    ],
    { label: t.filter, textsOf: (rule) => [rule.name, ...subjects(rule)] },
  );
}
