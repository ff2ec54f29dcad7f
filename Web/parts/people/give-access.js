// Gives a person access to secrets, or groups and policies. It applies at once, also to present logins.

import { read, remove } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { signal } from '../../lib/signals.js';
import { people } from '../../texts/people.js';
import { checkboxes, radios } from '../choices.js';
import { confirm } from '../confirm.js';
import { field, select } from '../fields.js';
import { assignablePolicies } from '../forms/designs.js';
import { loaded } from '../forms/loaded.js';
import { everybody, loadDirectory, withEntity } from '../identity/directory.js';
import { choicesOf, nameOf } from '../identity/identity.js';
import { mounts } from '../mounts/mounts.js';
import { confirmSurprises, consequences, previewOf } from '../policies/consequences.js';
import { replacePolicy } from '../policies/policy-editor.js';
import { gapsOf } from '../policies/review.js';
import { ruleList } from '../policies/rules.js';
import { pathField } from '../secrets/path-field.js';
import { secretTree } from '../secrets/secret-tree.js';
import { message } from '../states.js';
import {
  allOrNothing,
  applyEdit,
  membersOf,
  policiesOf,
  previewEdits,
  requireLasting,
  requireRights,
} from './edits.js';
import { joinableGroups } from './groups.js';
import { isAbsent, policyFor, policyText, rulesAt, targetOf, typedForm } from './secret-policy.js';
import { taskDialog } from './task-dialog.js';

/** @typedef {import('../identity/identity.js').Entity} Entity */
/** @typedef {import('../../lib/dom.js').Child} Child */
/** @typedef {{ fields: Child, give: (someone: Entity) => Promise<(() => Child) | void> }} Way */

const t = people.give;

/** @param {Child} content */
const preview = (content) => h('div', { class: 'card stack tight' }, h('h3', null, t.allows), content);

/**
 * What groups and policies would give to a person, or to somebody who has nothing yet.
 * @param {string[]} groupIds
 * @param {string[]} policies
 * @param {string} [id] of the entity
 */
export function allowedBy(groupIds, policies, id) {
  const name = t.newcomer;
  const changes = [
    { path: `identity/entity/name/${name}`, data: { policies } },
    ...groupIds.map((group) => ({ path: membersOf(group).path, data: { added_entity_names: [name] } })),
  ];
  const load = () => (id ? previewEdits(id, editsFor(id, groupIds, policies)) : previewOf({ changes }));
  return groupIds.length + policies.length > 0 && loaded(load, consequences);
}

/** @param {string} id @param {string[]} groupIds @param {string[]} policies */
const editsFor = (id, groupIds, policies) => [
  ...groupIds.map((group) => ({ ...membersOf(group), add: [id] })),
  ...(policies.length ? [{ ...policiesOf(id), add: policies }] : []),
];

/** @param {Entity[]} all @param {string} label */
export function personPicker(all, label) {
  const active = all.filter(({ disabled }) => !disabled);
  const options = choicesOf(active).map(([, name], index) => /** @type {[string, string]} */ ([String(index), name]));
  const control = /** @type {HTMLSelectElement} */ (select([['', t.choose], ...options], { required: true }));
  return { element: field(label, { control }), value: () => active[Number(control.value)] };
}

/** @param {Entity} [given] @param {string} [path] of the API, to suggest */
export async function giveAccess(given, path) {
  const [directory, engines, policies] = await Promise.all([
    loadDirectory(),
    mounts(),
    assignablePolicies(),
    secretTree().start(),
  ]);
  const suggested = path ? typedForm(path, engines) : '';
  const isAboutSecrets = path ? suggested !== '' : engines.some(({ type }) => type === 'kv');
  await taskDialog(given ? t.title(nameOf(given)) : t.action, () => {
    const picker = personPicker(given ? [] : (everybody(directory) ?? []), t.person);
    /** @type {Record<string, Way>} */
    const ways = { secrets: toSecrets(suggested, engines), existing: toExisting(directory, policies ?? [], given) };
    const way = signal(isAboutSecrets ? 'secrets' : 'existing');
    return {
      label: t.action,
      fields: [
        !given && picker.element,
        // The first button gets the focus.
        radios(t.what, isAboutSecrets ? Object.entries(t.ways) : Object.entries(t.ways).reverse(), way),
        Object.entries(ways).map(([name, { fields }]) =>
          h('div', { class: 'stack', hidden: () => way.value !== name }, fields),
        ),
      ],
      perform: () => ways[way.peek()].give(given ?? picker.value()),
    };
  });
}

/** @param {string} suggested @param {import('../mounts/mounts.js').Mount[]} engines @returns {Way} */
function toSecrets(suggested, engines) {
  const level = signal('read');
  const { element, typed, error: problem } = pathField(t.path, { name: 'path', value: suggested, hint: t.pathHint });
  const input = /** @type {HTMLElement} */ (element.querySelector('input'));
  const rules = () => {
    const target = targetOf(typed.value, engines);
    return typeof target !== 'string' && preview(ruleList(rulesAt(target, level.value)));
  };
  return {
    fields: [element, radios(t.level, Object.entries(t.levels), level), rules],
    async give(someone) {
      const target = targetOf(typed.peek(), engines);
      if (typeof target === 'string') {
        problem.value = target;
        return input.focus();
      }
      const shown = target.mount.path + target.key;
      if ((await isAbsent(target)) && !(await confirm(t.absent(shown, target.isFolder)))) return input.focus();
      return giveSecrets(await withEntity(someone), target, level.peek());
    },
  };
}

/**
 * The server writes the policy, so that it keeps denials and approvals. Asked again afterwards, it finds nothing to gain.
 * @param {Entity} someone
 * @param {import('./secret-policy.js').Target} target
 * @param {string} level
 * @returns {Promise<(() => Child) | void>}
 */
async function giveSecrets(someone, target, level) {
  const [{ id }, who, wanted] = [someone, nameOf(someone), policyText(target, level)];
  const what = t.access(t.levels[level], target.mount.path + target.key);
  const ask = () => previewOf({ entity_id: id, give: wanted });
  const plan = await ask();
  if (plan?.policy === '') return () => [verdict(plan, who, t.already(who, what)), h('p', null, t.unchanged)];
  const { name, policy, isNew } = await policyFor(target, level, plan?.policy ?? wanted);
  const [path, edit] = [`sys/policies/acl/${name}`, { ...policiesOf(id), add: [name] }];
  await requireRights([edit], isNew ? [path] : []);
  if (!(await confirmSurprises(plan, 'give'))) return;
  const isUndone = await requireLasting([], isNew ? [{ path, body: { policy } }] : []);
  const create = () => replacePolicy(name, null, policy).then(() => () => remove(path));
  await allOrNothing([...(isNew ? [create] : []), () => applyEdit(edit)]);
  const result = await ask();
  return () => [
    isUndone && message('warning', people.undone),
    verdict(result, who, t.works(who, what)),
    h('p', { class: 'muted' }, t.through(name)),
    !!plan?.repeated?.length && h('div', { class: 'muted' }, t.repeated, ruleList(plan.repeated)),
  ];
}

/** @param {import('../policies/consequences.js').Preview | null} answer @param {string} who @param {string} success */
function verdict(answer, who, success) {
  if (!answer || answer.gaps.length) return [message('warning', t.unchecked), answer && gapsOf(answer)];
  const exceptions = Object.entries(answer.exceptions ?? {}).filter(([, rules]) => rules.length);
  const isLacking = answer.holders.some(({ gains }) => gains.length);
  if (exceptions.length === 0) return isLacking ? message('warning', t.ineffective(who)) : message('good', success);
  return exceptions.map(([reason, rules]) => message('warning', h('b', null, t.except[reason](who)), ruleList(rules)));
}

/**
 * @param {import('../identity/directory.js').Directory} directory
 * @param {import('../name-picker.js').Choice[]} choices of policies
 * @param {Entity} [given]
 * @returns {Way}
 */
function toExisting(directory, choices, given) {
  const groups = checkboxes(t.groups, choicesOf(joinableGroups(directory)));
  const policies = checkboxes(t.policies, choices);
  return {
    fields: [groups.element, policies.element, () => allowedBy(groups.values(), policies.values(), given?.id)],
    async give(someone) {
      const [groupIds, names] = [groups.values(), policies.values()];
      if (groupIds.length + names.length === 0) throw new Error(t.nothingChosen);
      const { id } = await withEntity(someone);
      const edits = editsFor(id, groupIds, names);
      await requireRights(edits);
      if (!(await confirmSurprises(await previewEdits(id, edits), 'give'))) return;
      const isUndone = await requireLasting(edits);
      await allOrNothing(edits.map((edit) => () => applyEdit(edit)));
      const { data } = await read(policiesOf(id).path);
      const held = [...data.direct_group_ids, ...(data.policies ?? [])];
      const works = !data.disabled && [...groupIds, ...names].every((one) => held.includes(one));
      return () => [
        works ? message('good', t.assigned(nameOf(someone))) : message('warning', t.ineffective(nameOf(someone))),
        isUndone && message('warning', people.undone),
      ];
    },
  };
}
