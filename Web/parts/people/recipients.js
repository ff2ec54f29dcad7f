// Who can be given access: a person, a group, or an application, which is a role.

import { h } from '../../lib/dom.js';
import { isEqual } from '../../lib/json.js';
import { signal } from '../../lib/signals.js';
import { applications } from '../../texts/applications.js';
import { people } from '../../texts/people.js';
import { admissionIn, admitted } from '../applications/admitted.js';
import { earlierTokens, timing } from '../applications/live-tokens.js';
import { radios } from '../choices.js';
import { field, select } from '../fields.js';
import { loaded } from '../forms/loaded.js';
import { everybody, withEntity } from '../identity/directory.js';
import { readExisting, requireExisting } from '../identity/existing.js';
import { choicesOf, isProgram, nameOf } from '../identity/identity.js';
import { policiesOf } from './edits.js';

/** @typedef {import('../identity/identity.js').Entity} Entity */
/** @typedef {import('../applications/roles.js').Role} Role */
/** @typedef {import('../../lib/dom.js').Child} Child */
/** @typedef {'application' | 'group' | 'person'} Kind */
/**
 * @typedef {object} Recipient
 * @property {Kind} kind
 * @property {string} name
 * @property {string} [id] of a person's entity, if that exists
 * @property {() => Promise<{ list: { path: string, field: string }, entityId: string }>} prepare returns where its
 *   policies are, just before a change. Only a person has an `entityId`.
 * @property {() => Child} [before] what to know before a grant
 * @property {(change: 'give' | 'remove') => Child} [after] and after a change
 */

const t = people.give;

/** @param {Entity} someone @returns {Recipient} */
export const personRecipient = (someone) => ({
  kind: 'person',
  name: nameOf(someone),
  id: someone.id,
  prepare: () => withEntity(someone).then(({ id }) => ({ list: policiesOf(id), entityId: id })),
});

/** @param {{ id: string, name: string }} group @returns {Recipient} */
export const groupRecipient = ({ id, name }) => ({
  kind: 'group',
  name: t.theGroup(name),
  async prepare() {
    const path = `identity/group/id/${id}`;
    await requireExisting(path, t.theGroup(name));
    return { list: { path, field: 'policies' }, entityId: '' };
  },
  after: (change) => h('p', null, t.members[change]),
});

/** Access is given only to those whom the dialog has shown. @param {Role} role @returns {Recipient} */
export function roleRecipient(role) {
  const readRole = () => readExisting(role.path, role.name);
  let fields = /** @type {Record<string, any>} */ ({});
  /** Null until they are shown. */
  let admission = /** @type {import('../../lib/json.js').Json} */ (null);
  let showAgain = /** @type {(() => Promise<void>) | null} */ (null);
  /** @type {NonNullable<Recipient['before']>} */
  const before = () => {
    showAgain = async () => {};
    return loaded(readRole, (stored, reload) => {
      fields = stored;
      admission = admissionIn(stored);
      showAgain = reload;
      return [
        h(
          'div',
          { class: 'card stack tight' },
          h('h3', null, applications.admitted.gets(role.name)),
          admitted(role, stored),
        ),
        timing(role, stored, 'give'),
      ];
    });
  };
  return {
    kind: 'application',
    name: role.name,
    before,
    async prepare() {
      if (showAgain && !isEqual(admissionIn(await readRole()), admission)) {
        await showAgain();
        throw new Error(t.admitsOthers);
      }
      return { list: { path: role.path, field: 'token_policies' }, entityId: '' };
    },
    after: (change) => [timing(role, fields, change), earlierTokens(role)],
  };
}

/** @template T @param {string} label @param {string} prompt @param {T[]} items @param {string[]} names */
function picker(label, prompt, items, names) {
  const chosen = signal(/** @type {T | undefined} */ (undefined));
  const options = names.map((name, index) => /** @type {[string, string]} */ ([String(index), name]));
  const onchange = (/** @type {{ target: HTMLSelectElement }} */ { target }) =>
    (chosen.value = target.value ? items[Number(target.value)] : undefined);
  return {
    element: field(label, { control: select([['', prompt], ...options], { required: true, onchange }) }),
    chosen,
  };
}

/** @param {Entity[]} items */
const labelsOf = (items) => choicesOf(items).map(([, label]) => label);

/** A program's entity is not offered, because it can end with its ServiceAccount. @param {Entity[]} all */
const possiblePeople = (all) => all.filter((one) => !one.disabled && !isProgram(one));

/** @param {Entity[]} all @param {string} label */
export function personPicker(all, label) {
  const active = possiblePeople(all);
  const { element, chosen } = picker(label, t.choose.person, active, labelsOf(active));
  return { element, value: () => /** @type {Entity} */ (chosen.peek()) };
}

/**
 * @param {import('../identity/directory.js').Directory} directory
 * @param {Role[]} roles
 * @returns {{ fields: Child, kind: () => Kind, chosen: () => Recipient | undefined }} the functions read signals
 */
export function recipientPicker(directory, roles) {
  const [persons, groups] = [possiblePeople(everybody(directory) ?? []), directory.groups ?? []];
  const roleLabels = roles.map(({ name, mount }) => `${name} (${mount})`);
  /** @type {Record<string, ReturnType<typeof picker<Recipient>>>} */
  const pickers = {
    application: picker(t.application, t.choose.application, roles.map(roleRecipient), roleLabels),
    group: picker(t.group, t.choose.group, groups.map(groupRecipient), labelsOf(groups)),
    person: picker(t.person, t.choose.person, persons.map(personRecipient), labelsOf(persons)),
  };
  const kind = signal(roles.length ? 'application' : 'person');
  return {
    fields: [radios(t.who, Object.entries(t.kinds), kind), () => pickers[kind.value].element],
    kind: () => /** @type {Kind} */ (kind.value),
    chosen: () => pickers[kind.value].chosen.value,
  };
}
