// One policy and its editor.

import { remove } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { forgetRights } from '../../lib/rights.js';
import { go, guardWith, refresh } from '../../lib/router.js';
import { signal } from '../../lib/signals.js';
import { isHidden } from '../../parts/changes.js';
import { copyButton } from '../../parts/clipboard.js';
import { codeEditor } from '../../parts/code-editor.js';
import { confirm } from '../../parts/confirm.js';
import { button, linkButton } from '../../parts/fields.js';
import { HISTORY, historyTab } from '../../parts/inventories/history.js';
import { confirmOwned, requireConsent } from '../../parts/ownership/owners.js';
import { page, section } from '../../parts/page.js';
import { concernsNobody, confirmConsequences, consequences, previewOf } from '../../parts/policies/consequences.js';
import { policyEditor, readPolicy, replacePolicy, writePolicy } from '../../parts/policies/policy-editor.js';
import { policyHolders } from '../../parts/policies/policy-holders.js';
import { holdersPath } from '../../parts/policies/review.js';
import { policyChanges, policyList } from '../../parts/policies/policy-list.js';
import { empty, message } from '../../parts/states.js';
import { tabs } from '../../parts/tabs.js';
import { toast } from '../../parts/toast.js';
import { secrets } from '../../texts/secrets.js';
import { access } from '../../texts/access.js';

export const path = 'access/policies/**';
export const layout = policyList;
/** @param {import('../../lib/paths.js').Place} place */
export const title = ({ rest }) => rest;

const t = access.policies;

/** @param {import('../../lib/paths.js').Place} place @returns {import('../../lib/rights.js').Needs} */
export const needs = ({ rest }) => ({
  edit: [`sys/policies/acl/${rest}`, 'update'],
  remove: [`sys/policies/acl/${rest}`, 'delete'],
  explain: ['sys/policies/explain', 'sudo'],
  holders: [holdersPath(rest), 'sudo'],
  history: HISTORY,
});

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal */
export const load = ({ rest }, signal) => readPolicy(rest, signal);

/** @param {{ place: import('../../lib/paths.js').Place, data: string | null, can: Record<string, boolean> }} shown */
export function render({ place: { rest: name }, data: text, can }) {
  const holders = () => can.holders && section(t.holders, policyHolders(name));
  // Whoever still has the name gets the next policy that is created with it.
  if (text === null)
    return h(
      'div',
      { class: 'page' },
      empty({ icon: 'search', isPage: true, title: t.absent, text: t.absentHint }),
      holders(),
    );
  if (name === 'root') return page({ title: name }, message('info', t.root), holders());
  const above = /** @type {[string, string][]} */ ([[t.title, 'access/policies']]);
  const actions = [
    can.explain && linkButton(t.explain, href('access/map', { explain: '', policies: name }), { icon: icon('search') }),
    copyButton(() => text, t.copy, { kind: '' }),
    can.remove &&
      name !== 'default' &&
      button(null, () => discard(name, text, can.edit), { icon: icon('trash'), name: t.delete }),
  ];
  const save = async (/** @type {string} */ next) => {
    if (!(await confirmConsequences({ name, policy: next }))) return;
    await requireConsent([{ path: `sys/policies/acl/${name}`, body: { policy: next } }]);
    // Null if it is deleted, and undefined if the person may no longer read it.
    const newest = await readPolicy(name).catch((error) => (isHidden(error) ? undefined : Promise.reject(error)));
    const isContested = newest !== text && newest !== next;
    const theirs = newest
      ? h('div', { class: 'stack tight' }, h('p', null, t.changedMeanwhile), h('pre', { class: 'code-block' }, newest))
      : h('p', null, newest === null ? t.deletedMeanwhile : t.hiddenMeanwhile);
    if (isContested && !(await confirm({ title: t.contested, text: theirs, action: t.replace })))
      throw new Error(secrets.edit.notSaved);
    // The question may have been open for a long time.
    await (isContested && newest !== undefined ? replacePolicy(name, newest, next) : writePolicy(name, next));
    guardWith(null);
    refresh();
    const undo = newest ? () => replacePolicy(name, next, newest).then(refresh) : undefined;
    toast(t.saved(name), undo);
  };
  // Made once, so that a look at the holders keeps what was typed.
  const rules = can.edit
    ? policyEditor({ label: t.text(name), text, save })
    : h(
        'div',
        { class: 'stack' },
        message('info', t.readOnly),
        codeEditor(t.text(name), signal(text), { isReadOnly: true }),
      );
  return page(
    { title: name, actions, above },
    can.holders || can.history
      ? tabs(name, [
          { id: 'rules', label: t.rules, content: () => rules },
          ...(can.holders ? [{ id: 'holders', label: t.holders, content: () => policyHolders(name) }] : []),
          ...(can.history ? [historyTab([`policy:${name}`])] : []),
        ])
      : rules,
  );
}

/** Asks unless it is known that nobody holds the policy. @param {string} name @param {boolean} canUndo */
async function confirmDeletion(name, canUndo) {
  const preview = await previewOf({ name });
  if (canUndo && concernsNobody(preview)) return true;
  const text = h('div', { class: 'stack' }, h('p', null, t.deleteHint), consequences(preview));
  return confirm({ title: t.deleteTitle(name), text, action: t.delete });
}

/** @param {string} name @param {string} text @param {boolean} canUndo */
async function discard(name, text, canUndo) {
  if (!(await confirmDeletion(name, canUndo))) return;
  if (!(await confirmOwned([{ path: `sys/policies/acl/${name}`, body: null }]))) return;
  // The page may be old, and an undo must bring back what was really deleted.
  const deleted = (await readPolicy(name)) ?? text;
  await remove(`sys/policies/acl/${name}`);
  forgetRights();
  policyChanges.value += 1;
  guardWith(null);
  await go(href('access/policies'), { replace: true });
  const undo = async () => {
    await replacePolicy(name, null, deleted);
    policyChanges.value += 1;
    await go(href(`access/policies/${name}`));
  };
  toast(t.deleted(name), canUndo ? undo : undefined);
}
