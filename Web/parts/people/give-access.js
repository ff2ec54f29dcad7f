// Gives a person access to secrets, or groups and policies. It applies at once, also to present logins.

import { read } from '../../lib/api.js';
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
import { replacePolicy } from '../policies/policy-editor.js';
import { policyRules, ruleList, rulesOf } from '../policies/rules.js';
import { message } from '../states.js';
import { canUse, exceptionsIn } from './abilities.js';
import { applyEdit, membersOf, policiesOf, requireLasting } from './edits.js';
import { joinableGroups, lineagesOf, policiesIn } from './groups.js';
import { isAbsent, pathIn, policyFor, rulesAt, targetOf, typedForm } from './secret-policy.js';
import { taskDialog } from './task-dialog.js';

/** @typedef {import('../identity/identity.js').Entity} Entity */
/** @typedef {import('../../lib/dom.js').Child} Child */
/** @typedef {{ fields: Child, give: (someone: Entity) => Promise<(() => Child) | void> }} Way */

const t = people.give;

/** @param {Child} content */
const preview = (content) => h('div', { class: 'card stack tight' }, h('h3', null, t.allows), content);

/** @param {string[]} groupIds @param {string[]} policies */
export function allowedBy(groupIds, policies) {
  const load = async () => {
    const names = new Set([...policies, ...policiesIn((await lineagesOf(groupIds)).flat())]);
    return policyRules(await Promise.all([...names].map(async (name) => [name, await rulesOf(name)])), t.unreadable);
  };
  return groupIds.length + policies.length > 0 && loaded(load, (rules) => preview(rules.length ? rules : t.noPolicies));
}

/** @param {Entity[]} all @param {string} label */
export function personPicker(all, label) {
  const active = all.filter(({ disabled }) => !disabled);
  const options = choicesOf(active).map(([, name], index) => /** @type {[string, string]} */ ([String(index), name]));
  const control = /** @type {HTMLSelectElement} */ (select([['', t.choose], ...options], { required: true }));
  return { element: field(label, { control }), value: () => active[Number(control.value)] };
}

/** @param {Entity} [given] @param {string} [path] of the API, to suggest */
export async function giveAccess(given, path) {
  const [directory, engines, policies] = await Promise.all([loadDirectory(), mounts(), assignablePolicies()]);
  const suggested = path ? typedForm(path, engines) : '';
  const isAboutSecrets = path ? suggested !== '' : engines.some(({ type }) => type === 'kv');
  await taskDialog(given ? t.title(nameOf(given)) : t.action, () => {
    const picker = personPicker(given ? [] : (everybody(directory) ?? []), t.person);
    /** @type {Record<string, Way>} */
    const ways = { secrets: toSecrets(suggested, engines), existing: toExisting(directory, policies ?? []) };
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
  const [typed, level, problem] = [signal(suggested), signal('read'), signal('')];
  const input = h('input', {
    type: 'text',
    value: suggested,
    autocomplete: 'off',
    autocapitalize: 'none',
    spellcheck: 'false',
  });
  input.addEventListener('input', () => ([typed.value, problem.value] = [input.value, '']));
  const rules = () => {
    const target = targetOf(typed.value, engines);
    return typeof target !== 'string' && preview(ruleList(rulesAt(target, level.value)));
  };
  return {
    fields: [
      field(t.path, { control: input, hint: t.pathHint, error: () => problem.value }),
      radios(t.level, Object.entries(t.levels), level),
      rules,
    ],
    async give(someone) {
      const target = targetOf(typed.peek(), engines);
      if (typeof target === 'string') {
        problem.value = target;
        return input.focus();
      }
      const shown = target.mount.path + target.key;
      if ((await isAbsent(target)) && !(await confirm(t.absent(shown, target.isFolder)))) return input.focus();
      const { name, policy, isNew } = await policyFor(target, level.peek());
      const isUndone = await requireLasting([], isNew ? [{ path: `sys/policies/acl/${name}`, body: { policy } }] : []);
      const { id } = await withEntity(someone);
      if (isNew) await replacePolicy(name, null, policy);
      await applyEdit({ ...policiesOf(id), add: [name] });
      const result = await verdict(id, nameOf(someone), target, level.peek());
      return () => [isUndone && message('warning', people.undone), result, h('p', { class: 'muted' }, t.through(name))];
    },
  };
}

/** @param {string} id @param {string} name @param {import('./secret-policy.js').Target} target @param {string} level */
async function verdict(id, name, target, level) {
  const [path, actions] = [pathIn(target, 'data'), level === 'read' ? ['read'] : ['read', 'update']];
  const works = await canUse(id, target.isFolder ? `${path}any-secret` : path, actions);
  if (works === false) return message('warning', t.ineffective(name));
  const exceptions = works && (await exceptionsIn(id, path, actions));
  if (!exceptions) return message('warning', t.unchecked);
  if (exceptions.length) return message('warning', t.except(name, exceptions));
  return message('good', t.works(name, t.levels[level], target.mount.path + target.key));
}

/**
 * @param {import('../identity/directory.js').Directory} directory
 * @param {import('../name-picker.js').Choice[]} choices of policies
 * @returns {Way}
 */
function toExisting(directory, choices) {
  const groups = checkboxes(t.groups, choicesOf(joinableGroups(directory)));
  const policies = checkboxes(t.policies, choices);
  return {
    fields: [groups.element, policies.element, () => allowedBy(groups.values(), policies.values())],
    async give(someone) {
      const [groupIds, names] = [groups.values(), policies.values()];
      if (groupIds.length + names.length === 0) throw new Error(t.nothingChosen);
      const { id } = await withEntity(someone);
      const edits = groupIds.map((group) => ({ ...membersOf(group), add: [id] }));
      if (names.length) edits.push({ ...policiesOf(id), add: names });
      const isUndone = await requireLasting(edits);
      for (const edit of edits) await applyEdit(edit);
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
