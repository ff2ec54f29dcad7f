// The step of a guide that shows what it will create, and creates it.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { signal } from '../../lib/signals.js';
import { guides } from '../../texts/guides.js';
import { check, form } from '../fields.js';
import { requireConsent } from '../ownership/owners.js';
import { message } from '../states.js';
import { inspect, isPending } from './plan.js';

/** @typedef {import('./plan.js').Entry} Entry */

const t = guides.review;

/** @type {Partial<Record<Entry['state'], string>>} */
const COLOURS = { present: 'good', different: 'warning', forbidden: 'error', failed: 'error' };

/**
 * @param {Entry[]} first
 * @param {{ run: import('./run.js').Run, back: Node, next: () => unknown }} options
 */
export function review(first, { run, back, next }) {
  const removal = signal('');
  const entries = signal(first);
  const has = (/** @type {Entry['state']} */ wanted) => entries.value.some(({ state }) => state === wanted);
  const list = h('ul', { class: 'checklist' }, () =>
    entries.value.map((entry) =>
      row(entry.item === run.failed && entry.state !== 'different' ? { ...entry, state: 'failed' } : entry),
    ),
  );
  if (has('forbidden')) return [list, message('error', t.forbidden), h('div', null, back)];
  const submit = async (/** @type {Record<string, string>} */ { keep }) => {
    if (has('forbidden')) throw new Error(t.forbidden);
    // A policy of the same name may allow much more than the person expects.
    if (has('different') && !keep) throw new Error(t.undecided);
    run.reviewed = entries.peek();
    await requireConsent(
      await Promise.all(run.reviewed.filter(isPending).flatMap(({ item }) => item.change?.() ?? [])),
    );
    try {
      await run.create();
    } catch (error) {
      removal.value = (await run.undo()).text;
      entries.value = await inspect(
        first.map(({ item }) => item),
        run.written,
      ).catch(() => [...entries.peek()]);
      throw error;
    }
    await next();
  };
  const hasWork = first.some(isPending);
  return form(
    { label: hasWork ? t.create : guides.next, submit, more: back },
    h('p', { class: 'muted' }, hasWork ? t.about : t.complete),
    list,
    () => removal.value && message('info', removal.value),
    () => has('different') && check(t.keep, { name: 'keep' }),
  );
}

/** @param {Entry} entry */
const row = ({ item: { kind, name, detail, page, isLast }, state, notes = [] }) =>
  h(
    'li',
    null,
    h(
      'div',
      null,
      `${kind} `,
      h('b', null, page && state === 'different' ? h('a', { href: href(page) }, name) : name),
      detail && h('div', { class: 'muted' }, state === 'different' ? t.planned(detail) : detail),
      notes.map((note) => h('div', { class: 'caution' }, note)),
    ),
    h(
      'span',
      { class: `badge ${COLOURS[state] ?? ''}` },
      isLast && isPending({ state }) ? t.afterTest : t.states[state],
    ),
  );
