// Gives a person, a group or an application access to secrets, or existing policies. No stored policy is edited.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { signal, untracked } from '../../lib/signals.js';
import { applications } from '../../texts/applications.js';
import { ownership } from '../../texts/ownership.js';
import { people } from '../../texts/people.js';
import { isApplication, loadRoles } from '../applications/roles.js';
import { checkboxes, radios } from '../choices.js';
import { command } from '../command.js';
import { confirm } from '../confirm.js';
import { hcl } from '../forms/as-code.js';
import { assignablePolicies } from '../forms/designs.js';
import { loaded } from '../forms/loaded.js';
import { loadDirectory } from '../identity/directory.js';
import { choicesOf } from '../identity/identity.js';
import { mounts } from '../mounts/mounts.js';
import { blocksAfter } from '../ownership/blocks.js';
import { confirmSurprises, consequences, previewOf } from '../policies/consequences.js';
import { replacePolicy } from '../policies/policy-editor.js';
import { gapsOf } from '../policies/review.js';
import { ruleList } from '../policies/rules.js';
import { pathField } from '../secrets/path-field.js';
import { secretTree } from '../secrets/secret-tree.js';
import { message } from '../states.js';
import { applyEdit, membersOf, policiesOf, previewEdits, requireLasting, requireRights } from './edits.js';
import { joinableGroups } from './groups.js';
import { personRecipient, recipientPicker } from './recipients.js';
import { isAbsent, policyFor, policyText, rulesAt, targetOf, typedForm } from './secret-policy.js';
import { allOrNothing, creation } from './steps.js';
import { taskDialog } from './task-dialog.js';

/** @typedef {import('../identity/identity.js').Entity} Entity */
/** @typedef {import('../../lib/dom.js').Child} Child */
/** @typedef {import('./recipients.js').Recipient} Recipient */
/** @typedef {{ fields: Child, give: (recipient: Recipient) => Promise<(() => Child) | void> }} Way */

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

/** @param {Entity} [given] @param {string} [path] of the API, to suggest */
export const giveAccess = (given, path) => giveDialog(given && personRecipient(given), path);

/** @param {Recipient} recipient */
export const giveAccessTo = (recipient) => giveDialog(recipient);

/** @param {Recipient} [given] @param {string} [path] */
async function giveDialog(given, path) {
  const [directory, listing, engines, policies] = await Promise.all([
    loadDirectory(),
    given ? null : loadRoles(),
    mounts(),
    assignablePolicies(),
    secretTree().start(),
  ]);
  const suggested = path ? typedForm(path, engines) : '';
  const isAboutSecrets = path ? suggested !== '' : engines.some(({ type }) => type === 'kv');
  await taskDialog(given ? t.title(given.name) : t.action, () => {
    const picker = given
      ? { fields: null, kind: () => given.kind, chosen: () => given }
      : recipientPicker(directory, listing?.roles.filter(isApplication) ?? []);
    /** @type {Record<string, Way>} */
    const ways = { secrets: toSecrets(suggested, engines), existing: toExisting(directory, policies ?? [], picker) };
    const way = signal(isAboutSecrets ? 'secrets' : 'existing');
    const wayChoice = () => {
      const labels = Object.entries({ ...t.ways, ...(picker.kind() !== 'person' && { existing: t.policies }) });
      // The first button gets the focus.
      return radios(t.what, isAboutSecrets ? labels : labels.reverse(), way);
    };
    const introduction = () => {
      const recipient = picker.chosen();
      return untracked(() => recipient?.before?.());
    };
    return {
      label: t.action,
      fields: [
        picker.fields,
        introduction,
        wayChoice,
        Object.entries(ways).map(([name, { fields }]) =>
          h('div', { class: 'stack', hidden: () => way.value !== name }, fields),
        ),
      ],
      perform: () => ways[way.peek()].give(/** @type {Recipient} */ (picker.chosen())),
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
    async give(recipient) {
      const target = targetOf(typed.peek(), engines);
      if (typeof target === 'string') {
        problem.value = target;
        return input.focus();
      }
      const shown = target.mount.path + target.key;
      if ((await isAbsent(target)) && !(await confirm(t.absent(shown, target.isFolder)))) return input.focus();
      return giveSecrets(recipient, target, level.peek());
    },
  };
}

/** What an `app` block needs to read the same. @param {import('./secret-policy.js').Target} target */
const applicationLines = ({ key, isFolder }) =>
  isFolder ? `folders = ${hcl([key.slice(0, -1)])}` : `secret ${hcl(key)} {}`;

/**
 * The server writes the policy, so that it keeps denials and approvals. Asked again afterwards, it finds nothing to gain.
 * @param {Recipient} recipient
 * @param {import('./secret-policy.js').Target} target
 * @param {string} level
 * @returns {Promise<(() => Child) | void>}
 */
async function giveSecrets(recipient, target, level) {
  const [{ list, entityId }, who, wanted] = [await recipient.prepare(), recipient.name, policyText(target, level)];
  const what = t.access(t.levels[level], target.mount.path + target.key);
  const ask = () =>
    previewOf({
      ...(entityId ? { entity_id: entityId } : { holder: list.path }),
      give: wanted,
      omit_empty_lists: true,
    });
  const plan = await ask();
  if (plan?.policy === '')
    return () => [
      verdict(plan, who, t.already(who, what)),
      h('p', null, t.unchanged),
      recipient.before && h('p', null, t.olderTokens),
    ];
  const { name, policy, isNew } = await policyFor(target, level, plan?.policy ?? wanted);
  const needed = { path: `sys/policies/acl/${name}`, body: { policy } };
  const inApplication = level === 'read' && target.key ? applicationLines(target) : undefined;
  const edit = { ...list, add: [name], forFiles: { needs: [needed], inApplication } };
  await requireRights([edit], isNew ? [needed.path] : []);
  if (!(await confirmSurprises(plan, 'give'))) return;
  const isUndone = await (entityId ? requireLasting([], isNew ? [needed] : []) : requireLasting([edit]));
  const create = creation(
    needed.path,
    () => replacePolicy(name, null, policy),
    (stored) => stored.policy.trim() === policy.trim(),
  );
  await allOrNothing([...(isNew ? [create] : []), () => applyEdit(edit)]);
  const result = await ask();
  return () => [
    isUndone && message('warning', people.undone),
    verdict(result, who, (recipient.kind === 'application' ? t.worksAfterLogin : t.works)(who, what)),
    recipient.after?.('give'),
    h('p', { class: 'muted' }, t.through(name)),
    !!plan?.repeated?.length && h('div', { class: 'muted' }, t.repeated, ruleList(plan.repeated)),
    !isUndone && recipient.kind === 'application' && linesForFiles(list.path, [needed]),
  ];
}

/**
 * Files that have not announced themselves can manage a role, too.
 * @param {string} path of the role
 * @param {import('../ownership/owners.js').Write[]} [needs]
 */
const linesForFiles = (path, needs) =>
  h(
    'details',
    { class: 'fold as-code' },
    h('summary', null, applications.files.summary),
    loaded(
      () => blocksAfter({ path, body: {}, needs }),
      (lines) => lines && [h('p', null, applications.files.about), command(lines, ownership.lines)],
    ),
  );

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
 * @param {Omit<ReturnType<typeof recipientPicker>, 'fields'>} picker
 * @returns {Way}
 */
function toExisting(directory, choices, { kind, chosen }) {
  const groups = checkboxes(t.groups, choicesOf(joinableGroups(directory)));
  const policies = checkboxes(t.policies, choices);
  const groupIds = () => (kind() === 'person' ? groups.values() : []);
  return {
    fields: [
      h('div', { hidden: () => kind() !== 'person' }, groups.element),
      policies.element,
      () => allowedBy(groupIds(), policies.values(), chosen()?.id),
    ],
    async give(recipient) {
      const [joined, names] = [groupIds(), policies.values()];
      if (joined.length + names.length === 0) throw new Error(t.nothingChosen);
      const { list, entityId } = await recipient.prepare();
      const edits = entityId ? editsFor(entityId, joined, names) : [{ ...list, add: names }];
      await requireRights(edits);
      if (!(await confirmSurprises(await previewEdits(entityId, edits), 'give'))) return;
      const isUndone = await requireLasting(edits);
      await allOrNothing(edits.map((edit) => () => applyEdit(edit)));
      const { data } = await read(list.path);
      const held = [...(data.direct_group_ids ?? []), ...(data[list.field] ?? [])];
      const works = !data.disabled && [...joined, ...names].every((one) => held.includes(one));
      const success = (entityId ? t.assigned : t.attached)(recipient.name);
      return () => [
        works ? message('good', success) : message('warning', t.ineffective(recipient.name)),
        isUndone && message('warning', people.undone),
        recipient.after?.('give'),
        !isUndone && recipient.kind === 'application' && linesForFiles(list.path),
      ];
    },
  };
}
