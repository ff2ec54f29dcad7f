// Lists every source of a person's access, ends the chosen ones, and asks the server what is left.

import { h } from '../../lib/dom.js';
import { person } from '../../lib/session.js';
import { people } from '../../texts/people.js';
import { check } from '../fields.js';
import { withEntity } from '../identity/directory.js';
import { nameOf } from '../identity/identity.js';
import { bullets } from '../page.js';
import { confirmSurprises } from '../policies/consequences.js';
import { message } from '../states.js';
import { applyEdit, previewEdits, requireLasting } from './edits.js';
import { endAll, sourcesOf } from './sources.js';
import { allOrNothing } from './steps.js';
import { resultDialog, taskDialog } from './task-dialog.js';

/** @typedef {import('./sources.js').Source} Source */
/** @typedef {import('./sources.js').Scope} Scope */

const t = people.remove;

/** @param {Source} source */
export const sourceText = ({ text, note }) =>
  h('span', null, text, note && [h('span', { class: 'hidden-text' }, ': '), h('span', { class: 'hint' }, note)]);

/**
 * @param {import('../identity/identity.js').Entity} someone
 * @param {Scope} [scope]
 * @param {string} [introduction]
 */
export async function removeAccess(someone, scope = {}, introduction = t.about(nameOf(someone), t.what(scope))) {
  const [{ id }, name] = [await withEntity(someone), nameOf(someone)];
  const found = await sourcesOf(id, scope);
  // The removal would stop halfway, unchecked, and could leave nobody who can undo it.
  if (id === person.peek()?.entity)
    return resultDialog(t.title(name), () => [message('warning', t.yourself), sourceList(found.sources)]);
  const endable = found.sources.filter(({ end }) => end);
  if (endable.length === 0) return resultDialog(t.title(name), () => verdict(name, scope, found));
  const others = found.sources.filter(({ end }) => !end);
  // Leaving a group is out of proportion to one secret, so it has to be chosen.
  const chosen = new Set(endable.filter(({ isMembership }) => !(scope.path && isMembership)));
  const box = (/** @type {Source} */ source) =>
    check(sourceText(source), {
      checked: chosen.has(source),
      onchange: () => chosen.delete(source) || chosen.add(source),
    });
  return taskDialog(t.title(name), () => ({
    label: t.action,
    kind: 'primary danger',
    fields: [
      h('p', null, introduction),
      h('div', { class: 'stack tight explained' }, endable.map(box)),
      others.length > 0 && message('warning', h('b', null, t.elsewhere), sourceList(others)),
    ],
    async perform() {
      const sources = endable.filter((source) => chosen.has(source));
      if (sources.length === 0) throw new Error(t.nothingChosen);
      const edits = sources.flatMap(({ edit }) => edit ?? []);
      if (edits.length && !(await confirmSurprises(await previewEdits(id, edits), 'remove'))) return;
      const isUndone = await requireLasting(edits);
      // Half of the edits could lift a denial that the other half makes up for. Revocations can only help.
      await allOrNothing(edits.map((edit) => () => applyEdit(edit)));
      const failures = await endAll(sources.filter(({ edit }) => !edit));
      const left = await sourcesOf(id, scope);
      return () => [
        failures.length > 0 && message('error', bullets(failures)),
        isUndone && message('warning', people.undone),
        verdict(name, scope, left),
      ];
    },
  }));
}

/** @param {Source[]} sources */
export const sourceList = (sources) => h('div', { class: 'explained' }, bullets(sources.map(sourceText)));

/** @param {string} name @param {Scope} scope @param {Awaited<ReturnType<typeof sourcesOf>>} found */
function verdict(name, scope, { sources, gaps }) {
  if (sources.length) return message('warning', h('b', null, t.remains(name, t.what(scope))), sourceList(sources));
  if (gaps.length) return message('warning', h('b', null, t.unknown), bullets(gaps));
  return [
    message('good', t.ended(name, t.what(scope))),
    h('p', { class: 'muted' }, !scope.path && !scope.policies && `${t.canLogIn(name)} `, t.limits),
  ];
}
