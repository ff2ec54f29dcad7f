// Takes policies from a group, and asks the server what is left. No policy is edited.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { signal } from '../../lib/signals.js';
import { access } from '../../texts/access.js';
import { people } from '../../texts/people.js';
import { confirm } from '../confirm.js';
import { check } from '../fields.js';
import { loaded } from '../forms/loaded.js';
import { bullets } from '../page.js';
import { confirmSurprises, consequences, costsOwnAccess } from '../policies/consequences.js';
import { holdersPath, readReview } from '../policies/review.js';
import { message } from '../states.js';
import { applyEdit, previewEdits, requireLasting, requireRights } from './edits.js';
import { resultDialog, taskDialog } from './task-dialog.js';

/** @typedef {import('./sources.js').Scope} Scope */
/** @typedef {{ own: string[], others: string[], gaps: string[] }} Sources The names of policies. */

const t = people.remove;

/**
 * @param {{ path: string, field: string }} list
 * @param {Scope} scope
 * @returns {Promise<Sources>} `others` are those that the group inherits
 */
async function sourcesIn({ path, field }, scope) {
  /** @type {string[]} */
  const held = ((await read(path, { quiet: true })).data[field] ?? []).map((/** @type {string} */ name) =>
    name.toLowerCase(),
  );
  /** @type {import('../policies/path-access.js').Answer | null} */
  const answer = await (scope.path
    ? readReview('sys/policies/who-can', { path: scope.path })
    : readReview(holdersPath(scope.policies?.[0] ?? '')));
  const row = answer?.holders.find((one) => one.path === path && one.namespace === undefined);
  const names = row ? (scope.policies ?? row.policies) : [];
  return {
    own: names.filter((name) => held.includes(name)),
    others: names.filter((name) => !held.includes(name)),
    gaps: answer?.gaps ?? [people.give.unchecked],
  };
}

/** @param {import('./recipients.js').Recipient} recipient @param {Scope} scope a path, or one policy */
export async function removePolicies(recipient, scope) {
  const [{ name }, { list }] = [recipient, await recipient.prepare()];
  const found = await sourcesIn(list, scope);
  if (found.own.length === 0) return resultDialog(t.title(name), () => verdict(recipient, scope, found));
  return taskDialog(t.title(name), () => {
    const chosen = signal(found.own);
    const edit = () => ({ ...list, remove: chosen.value });
    const toggle = (/** @type {string} */ policy) =>
      (chosen.value = found.own.filter((one) => chosen.peek().includes(one) !== (one === policy)));
    const box = (/** @type {string} */ policy) =>
      check(t.policy(policy), { checked: true, onchange: () => toggle(policy) });
    const effects = (/** @type {import('./edits.js').Edit} */ change) =>
      loaded(() => previewEdits('', [change]), consequences);
    return {
      label: t.action,
      kind: 'primary danger',
      fields: [
        h('p', null, t.aboutPolicies(name)),
        h('div', { class: 'stack tight' }, found.own.map(box)),
        h('div', null, () => chosen.value.length > 0 && effects(edit())),
      ],
      async perform() {
        const change = edit();
        if (change.remove.length === 0) throw new Error(t.nothingChosen);
        await requireRights([change]);
        if (!(await confirmRemoval(await previewEdits('', [change])))) return;
        const isUndone = await requireLasting([change]);
        await applyEdit(change);
        const left = await sourcesIn(list, scope);
        return () => [
          isUndone && message('warning', people.undone),
          verdict(recipient, scope, left),
          recipient.after?.('remove'),
        ];
      },
    };
  });
}

/**
 * People who take their own access could not undo it.
 * @param {import('../policies/consequences.js').Preview | null} preview
 */
export function confirmRemoval(preview) {
  if (!preview || !costsOwnAccess(preview)) return confirmSurprises(preview, 'remove');
  const { title, anyway: action } = access.consequences;
  return confirm({ title, text: consequences(preview), action, isWide: true, isDoubt: true });
}

/** @param {import('./recipients.js').Recipient} recipient @param {Scope} scope @param {Sources} sources */
function verdict({ name }, scope, { own, others, gaps }) {
  const left = [...own.map(t.policy), ...others.map(t.otherPolicy)];
  if (left.length) return message('warning', h('b', null, t.remains(name, t.what(scope))), bullets(left));
  if (gaps.length) return message('warning', h('b', null, t.unknown), bullets(gaps));
  return message('good', t.ended(name, t.what(scope)));
}
