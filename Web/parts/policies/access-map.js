// Draws paths of access as a map, and as a table with the same facts.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { choiceInAddress, go } from '../../lib/router.js';
import { effect, signal } from '../../lib/signals.js';
import { svg } from '../../lib/svg.js';
import { map as t } from '../../texts/access-map.js';
import { check } from '../fields.js';
import { bullets } from '../page.js';
import { empty, message } from '../states.js';
import { filteredTable } from './holders.js';
import { caveatsOf, gapsOf } from './review.js';

/** @typedef {import('./access-paths.js').Stop} Stop */
/** @typedef {import('./access-paths.js').AccessPath} AccessPath */

/** A larger map would be a tangle, so it is only a table. */
const MOST_STOPS = 40;
/** The height of a stop and its gap, in the units of the drawing. */
const ROW = 10;
/** @type {Partial<Record<Stop['kind'], import('../../lib/icons.js').IconName>>} */
const ICONS = { person: 'person', group: 'people', workload: 'cube', login: 'leave', token: 'key', policy: 'shield' };

/** @param {Stop} stop */
const keyOf = ({ name, about, address }) => JSON.stringify([name, about, address]);

/**
 * An overview that is too large to draw stays folded.
 * @param {import('./access-paths.js').AccessMap & { isOverview?: boolean }} found
 */
export function accessMap(found) {
  const { paths: all, gaps, remark, isOverview } = found;
  const paths = [...new Map(all.map((path) => [path.map(keyOf).join(), path])).values()];
  const columns = t.columns.map((_, index) => [
    ...new Map(paths.map((path) => [keyOf(path[index]), path[index]])).values(),
  ]);
  // A stop stands near those that lead to it, so that few lines cross.
  for (let column = 1; column < columns.length; column += 1) {
    const before = new Map(columns[column - 1].map((stop, index) => [keyOf(stop), index]));
    const ways = Map.groupBy(paths, (path) => keyOf(path[column]));
    const level = (/** @type {Stop} */ stop, own = ways.get(keyOf(stop)) ?? []) =>
      own.reduce((sum, path) => sum + (before.get(keyOf(path[column - 1])) ?? 0), 0) / own.length;
    columns[column].sort((one, other) => level(one) - level(other));
  }
  const isDrawn = columns.every(({ length }) => length <= MOST_STOPS);
  const form = choiceInAddress('as', ['map', 'table']);
  const isTable = () => !isDrawn || form.value === 'table';
  const toggle = () => (form.value = isTable() ? 'map' : 'table');
  const rows = () =>
    isOverview && !isDrawn
      ? [
          h('p', null, t.tooLarge),
          h('details', { class: 'fold' }, h('summary', null, t.allPaths(paths.length)), tableOf(paths)),
        ]
      : h('div', { class: () => !isTable() && 'instead-of-map' }, tableOf(paths));
  return h(
    'div',
    { class: 'stack tight' },
    gapsOf(found),
    remark && message('info', remark),
    mistakesIn(paths),
    paths.length === 0
      ? empty({ icon: 'shield', title: gaps.length ? t.noneFound : t.none })
      : [
          () => !isTable() && drawing(paths, columns),
          rows(),
          h(
            'div',
            { class: 'toolbar' },
            h('p', { class: 'hint grow' }, t.hint),
            isDrawn && h('span', { class: 'only-wide' }, check(t.asTable, { checked: isTable(), onchange: toggle })),
          ),
        ],
    caveatsOf(found),
  );
}

/** The stops have no room for the reason. @param {AccessPath[]} paths */
function mistakesIn(paths) {
  const texts = paths.flatMap(([, , policy, { name, note }]) => (note ? t.mistake(policy.name, name, note) : []));
  return texts.length > 0 && message('warning', h('b', null, t.mistakes), bullets([...new Set(texts)]));
}

/** @param {Stop} stop */
function iconOf({ kind, look, name }) {
  if (kind === 'secret')
    return icon(look === 'mistake' ? 'warning' : look ? 'lock' : name.endsWith('/') ? 'folder' : 'file');
  const found = ICONS[kind];
  return found && icon(found);
}

/** @param {AccessPath[]} paths @param {Stop[][]} columns */
function drawing(paths, columns) {
  /** The paths through the stop or the edge under the pointer. */
  const lit = signal(/** @type {AccessPath[] | null} */ (null));
  /** @param {Element} element @param {AccessPath[]} own */
  const follow = (element, own) => {
    for (const type of ['pointerenter', 'focus']) element.addEventListener(type, () => (lit.value = own));
    for (const type of ['pointerleave', 'blur']) element.addEventListener(type, () => (lit.value = null));
    effect(() => void element.classList.toggle('dim', lit.value?.some((path) => own.includes(path)) === false));
    return element;
  };
  const height = Math.max(...columns.map(({ length }) => length));
  const keys = columns.map((stops) => stops.map(keyOf));
  /** Each column is centred. @param {AccessPath} path @param {number} column */
  const levelOf = (path, column) =>
    (keys[column].indexOf(keyOf(path[column])) + (height - keys[column].length + 1) / 2) * ROW;
  const drawStop = (/** @type {Stop} */ stop, /** @type {number} */ column) =>
    follow(
      h(
        stop.address ? 'a' : 'div',
        { class: `stop of-${stop.kind} ${stop.look ?? ''}`, href: stop.address, title: `${stop.name} ${stop.about}` },
        iconOf(stop),
        h('b', null, stop.name),
        stop.about && [h('span', { class: 'hidden-text' }, ': '), h('span', { class: 'small' }, stop.about)],
      ),
      paths.filter((path) => keyOf(path[column]) === keyOf(stop)),
    );
  const drawEdges = (/** @type {number} */ column) => {
    const alike = Map.groupBy(paths, (path) => keyOf(path[column - 1]) + keyOf(path[column]));
    const edges = [...alike.values()].map((own) => {
      const [from, to] = [levelOf(own[0], column - 1), levelOf(own[0], column)];
      const d = `M0 ${from}C5 ${from} 5 ${to} 10 ${to}`;
      // A membership and its policies are changed at the group, and a rule at its policy.
      const owner = own[0][Math.max(1, column - 1)];
      const edge = svg(
        'g',
        { class: own[0][column].look ?? '' },
        svg('title', {}, new Text(t.change(own[0][column - 1].name, own[0][column].name))),
        svg('path', { d }),
        svg('path', { d, class: 'target' }),
      );
      edge.addEventListener('click', () => owner.address && go(owner.address));
      return follow(edge, own);
    });
    const frame = { viewBox: `0 0 10 ${height * ROW}`, preserveAspectRatio: 'none', 'aria-hidden': 'true' };
    return h('div', { class: 'edges', style: `grid-column: ${2 * column}` }, svg('svg', frame, ...edges));
  };
  return h(
    'div',
    // A stop takes two rows, so that a column can begin at half a stop.
    { class: 'card access-map only-wide', style: `--rows: ${2 * height}` },
    t.columns.map((title, column) => [column > 0 && h('span'), h('span', { class: 'small muted' }, title)]),
    columns.map((stops, column) => [
      column > 0 && drawEdges(column),
      h(
        'ul',
        {
          'aria-label': t.columns[column],
          style: `grid-area: ${2 + height - stops.length} / ${2 * column + 1} / span ${2 * stops.length}`,
        },
        stops.map((stop) => h('li', null, drawStop(stop, column))),
      ),
    ]),
  );
}

/** @param {AccessPath[]} paths */
const tableOf = (paths) =>
  filteredTable(
    paths,
    t.columns.map((label, column) => ({
      label,
      sort: (/** @type {AccessPath} */ path) => path[column].name,
      content(/** @type {AccessPath} */ path) {
        const { name, about, address, look = '' } = path[column];
        return h(
          'div',
          null,
          address ? h('a', { href: address }, name) : name,
          h('div', { class: `small about ${look}` }, about),
        );
      },
    })),
    { label: t.filter, textsOf: (path) => path.flatMap(({ name, about }) => [name, about]) },
  );
