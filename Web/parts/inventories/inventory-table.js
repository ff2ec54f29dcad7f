// A table with a filter and a count for each state. It says what it leaves out.

import { h } from '../../lib/dom.js';
import { computed, signal } from '../../lib/signals.js';
import { inventories as t } from '../../texts/inventories.js';
import { button, select } from '../fields.js';
import { filterBox, fits } from '../filter.js';
import { empty, message } from '../states.js';
import { table } from '../table.js';
import { time } from '../time.js';

/** @typedef {import('../../lib/dom.js').Child} Child */
/** @typedef {keyof typeof t.states} State */

const DAY = 86_400_000;
/** @type {Partial<Record<State, string>>} */
const COLOURS = {
  valid: 'good',
  active: 'good',
  opened: 'good',
  current: 'good',
  allowed: 'good',
  expiring: 'warning',
  retrying: 'warning',
  waiting: 'warning',
  overdue: 'warning',
  failed: 'warning',
  revoked: 'error',
  irrevocable: 'error',
  denied: 'error',
  refused: 'error',
  pending: 'warning',
};

/** @param {State} state */
export const stateBadge = (state) => h('span', { class: `badge state ${COLOURS[state] ?? ''}` }, t.states[state]);

/** A cell with a second, smaller line. @param {Child} main @param {Child} detail */
export const withDetail = (main, detail) => h('div', null, main, detail && h('div', { class: 'small muted' }, detail));

/**
 * @template T
 * @param {string} label
 * @param {(row: T) => string | null | undefined} moment
 * @returns {import('../table.js').Column<T>}
 */
export const timeColumn = (label, moment) => ({
  label,
  sort: (row) => Date.parse(moment(row) ?? '') || Number.MAX_SAFE_INTEGER,
  content: (row) => time(moment(row) ?? ''),
});

/**
 * @template T
 * @param {string} label
 * @param {(row: T) => string | undefined} text
 * @returns {import('../table.js').Column<T>}
 */
export const textColumn = (label, text) => ({
  label,
  sort: (row) => text(row) ?? '',
  content: (row) => text(row) || '–',
});

/**
 * @template {{ state: State }} T
 * @param {object} options
 * @param {Omit<import('./listing.js').Listing<T>, 'rows'>} options.listing
 * @param {() => T[]} options.rows in their first order
 * @param {string} options.filter its label
 * @param {(row: T) => (string | undefined)[]} options.words what the filter searches
 * @param {import('../table.js').Column<T>[]} options.columns The state follows the first one.
 * @param {Child} options.none
 * @param {{ label: (days: number) => string, includes: (row: T, span: number) => boolean }} [options.period]
 */
export function inventoryTable({ listing, rows, filter, words, columns: [first, ...others], none, period }) {
  const all = computed(rows);
  const typed = signal('');
  const chosen = signal(/** @type {State | null} */ (null));
  const days = signal(0);
  const found = computed(() =>
    all.value.filter(
      (row) => fits(typed.value, words(row)) && (!days.value || period?.includes(row, days.value * DAY)),
    ),
  );
  const periods = () =>
    select(
      [0, 7, 30, 90, 365].map((count) => [String(count), (count && period?.label(count)) || t.anyTime]),
      {
        'aria-label': t.period,
        onchange: (/** @type {{ target: HTMLSelectElement }} */ { target }) => (days.value = Number(target.value)),
      },
    );
  const inState = (/** @type {T[]} */ some, /** @type {State | null} */ state) =>
    some.filter((row) => !state || row.state === state);
  const choice = (/** @type {State | null} */ state) =>
    button(
      [state ? t.states[state] : t.all, ': ', () => String(inState(found.value, state).length)],
      () => void (chosen.value = state),
      {
        kind: 'quiet',
        'aria-pressed': () => String(chosen.value === state),
        hidden: () => chosen.value !== state && !inState(all.value, state).length,
      },
    );
  const states = /** @type {State[]} */ (Object.keys(t.states));
  return h(
    'div',
    { class: 'stack inventory' },
    () => listing.isPartial.value && message('info', t.partial),
    () => listing.hasMore.value && message('warning', h('div', { class: 'row' }, t.cut, button(t.more, listing.more))),
    h(
      'div',
      { class: 'toolbar', hidden: () => !all.value.length },
      filterBox(typed, filter),
      period && periods(),
      ...[null, ...states].map(choice),
    ),
    table({
      rows: () => inState(found.value, chosen.value),
      empty: h('div', null, () => (all.value.length ? empty({ icon: 'search', title: t.noMatch }) : none)),
      columns: [
        first,
        { label: t.state, sort: ({ state }) => states.indexOf(state), content: ({ state }) => stateBadge(state) },
        ...others,
      ],
    }),
  );
}
