// "Remove access" and "Revoke its tokens" for an application. No policy is edited.

import { h } from '../../lib/dom.js';
import { signal } from '../../lib/signals.js';
import { applications } from '../../texts/applications.js';
import { people } from '../../texts/people.js';
import { check } from '../fields.js';
import { loaded } from '../forms/loaded.js';
import { readExisting } from '../identity/existing.js';
import { bullets } from '../page.js';
import { applyEdit, previewEdits, requireLasting } from '../people/edits.js';
import { sourceList, sourceText } from '../people/remove-access.js';
import { confirmRemoval } from '../people/remove-policies.js';
import { endAll } from '../people/sources.js';
import { allOrNothing } from '../people/steps.js';
import { resultDialog, taskDialog } from '../people/task-dialog.js';
import { consequences } from '../policies/consequences.js';
import { message } from '../states.js';
import { timing } from './live-tokens.js';
import { remainder, whatIsLeft } from './remainder.js';
import { revokeAfterQuestion } from './revocation.js';
import { askSources, sourcesIn } from './sources.js';

/** @typedef {import('./roles.js').Role} Role */
/** @typedef {import('./sources.js').Source} Source */

const t = people.remove;

/** @param {Role} role @param {import('./remainder.js').Change} change @returns what draws the checked result */
async function resultOf(role, change) {
  const left = await whatIsLeft(role, change);
  return () => remainder(role, change, left, (scope) => removeRoleAccess(role, scope));
}

/** @param {Role} role */
export async function revokeRoleTokens(role) {
  const revocation = await revokeAfterQuestion(role);
  if (revocation) await resultDialog(applications.remainder.title(role.name), await resultOf(role, { revocation }));
}

/** @param {Role} role @param {import('../people/sources.js').Scope} [scope] @returns {Promise<unknown>} */
export async function removeRoleAccess(role, scope = {}) {
  const [answer, fields] = await Promise.all([askSources(role, scope), readExisting(role.path, role.name)]);
  const isNarrow = Boolean(scope.path || scope.policies);
  // Without the server's list, the role's own policies can still be taken away.
  const grants = answer.grants ?? [{ kind: 'role', policies: fields.token_policies ?? [] }];
  const sources = await sourcesIn(role, { ...answer, grants });
  const [endable, others] = [sources.filter(({ end }) => end), sources.filter(({ end }) => !end)];
  if (endable.length === 0) return resultDialog(t.title(role.name), await resultOf(role, { removed: scope }));
  return taskDialog(t.title(role.name), () => {
    // On an application's own page, nothing tells which access is meant.
    const chosen = signal(isNarrow && answer.grants ? endable.filter(({ isShared }) => !isShared) : []);
    const toggle = (/** @type {Source} */ source) =>
      (chosen.value = endable.filter((one) => chosen.peek().includes(one) !== (one === source)));
    const box = (/** @type {Source} */ source) =>
      check(sourceText(source), { checked: chosen.peek().includes(source), onchange: () => toggle(source) });
    const edits = () => chosen.value.flatMap(({ edit }) => edit ?? []);
    const effects = (/** @type {import('../people/edits.js').Edit[]} */ changes) =>
      changes.length > 0 && loaded(() => previewEdits('', changes), consequences);
    return {
      label: t.action,
      kind: 'primary danger',
      fields: [
        h('p', null, t.about(role.name, t.what(scope))),
        h('div', { class: 'stack tight explained' }, endable.map(box)),
        others.length > 0 && message('warning', h('b', null, t.elsewhere), sourceList(others)),
        timing(role, fields, 'remove'),
        h('div', null, () => effects(edits())),
      ],
      async perform() {
        const [ended, changes] = [chosen.peek(), edits()];
        if (ended.length === 0) throw new Error(t.nothingChosen);
        if (changes.length && !(await confirmRemoval(await previewEdits('', changes)))) return;
        const isUndone = await requireLasting(changes);
        await allOrNothing(changes.map((edit) => () => applyEdit(edit)));
        const failures = await endAll(ended.filter(({ edit }) => !edit));
        const policies = [...new Set(ended.flatMap((source) => source.policies))];
        const removed = isNarrow || policies.length === 0 ? scope : { policies };
        const result = await resultOf(role, { removed, isOfWhole: !isNarrow });
        return () => [
          failures.length > 0 && message('error', bullets(failures)),
          isUndone && message('warning', people.undone),
          result(),
        ];
      },
    };
  });
}
