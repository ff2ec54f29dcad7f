// The environments of a folder as columns, and their fields as rows. No value is read until somebody asks for it.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { choiceInAddress } from '../../lib/router.js';
import { computed, effect, onEnd, signal } from '../../lib/signals.js';
import { button, check, linkButton } from '../../parts/fields.js';
import { filterBox, fits } from '../../parts/filter.js';
import { pager, ROWS_IN_PART } from '../../parts/pager.js';
import { browse } from '../../parts/secrets/browse.js';
import { differs, environmentsAmong, isShared, MOST_COLUMNS, withinLimit } from '../../parts/secrets/environments.js';
import { gridCell } from '../../parts/secrets/grid-cells.js';
import { chooseColumns, namesIn } from '../../parts/secrets/grid-columns.js';
import { GridData } from '../../parts/secrets/grid-data.js';
import { pathProblem } from '../../parts/secrets/path-field.js';
import { pathTitle } from '../../parts/secrets/path-title.js';
import { secretTree } from '../../parts/secrets/secret-tree.js';
import { secretsIn } from '../../parts/secrets/walk.js';
import { empty, message } from '../../parts/states.js';
import { tools } from '../../texts/secret-tools.js';

/** @typedef {import('../../parts/secrets/environments.js').Row} Row */

export const path = 'secrets/**/?grid';
export const layout = browse;
/** @param {import('../../lib/paths.js').Place} place */
export const title = ({ rest }) => rest;

const t = tools.grid;

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal */
export async function load({ rest, query }, signal) {
  await secretTree().start();
  const chosen = query.get('grid');
  /** @type {string[]} */
  let paths = chosen ? [JSON.parse(chosen)].flat().map(String) : [rest];
  // A link must not make the page read from other engines, where a read can create credentials.
  const problem = paths.map(pathProblem).find(Boolean);
  if (problem) throw new Error(problem);
  if (chosen) {
    // People leave out the slash of a folder.
    const folders = paths.map((one) => one.replace(/\/?$/, '/'));
    if (paths.some((one) => one.endsWith('/')) || (await secretsIn(folders, signal)).found.length) paths = folders;
  } else {
    paths = environmentsAmong(await namesIn(rest)).map((name) => rest + name);
  }
  return { data: await new GridData(withinLimit(paths)).start(signal), count: paths.length };
}

/** @param {Row} row @param {string} state */
const has = ({ cells }, state) => cells.some((cell) => cell.state === state);

/** @param {{ place: import('../../lib/paths.js').Place, data: Awaited<ReturnType<typeof load>> }} shown */
export function render({ place: { rest }, data: { data, count } }) {
  const labels = data.columns.map((one) => (one.startsWith(rest) ? one.slice(rest.length) : one).replace(/\/$/, ''));
  const filter = signal('');
  const only = choiceInAddress('only', ['', 'differences', 'attention']);
  const isCompared = signal(false);
  const leaving = new AbortController();
  onEnd(() => leaving.abort());
  const isWanted = (/** @type {Row} */ row) =>
    !only.value || has(row, 'missing') || (only.value === 'attention' ? isShared : differs)(row);
  const rows = computed(() =>
    data.rows.value.filter((row) => fits(filter.value, [row.secret, row.field ?? '']) && isWanted(row)),
  );
  const onlyCheck = (/** @type {string} */ label, /** @type {string} */ choice) =>
    check(label, {
      checked: () => only.value === choice,
      onchange: () => (only.value = only.peek() === choice ? '' : choice),
    });
  const choose = () => chooseColumns(rest, data.columns);
  const list = linkButton(t.list, href(`secrets/${rest}`), { icon: icon('list') });
  if (count === 0) {
    const action = button(t.choose, choose, { kind: 'primary' });
    return h(
      'div',
      { class: 'page' },
      h(
        'header',
        { class: 'head' },
        h('div', { class: 'titles' }, pathTitle(rest)),
        h('div', { class: 'actions' }, list),
      ),
      empty({ icon: 'exchange', title: t.noStages, text: t.noStagesHint, action }),
    );
  }
  const compare = async () => {
    await data.readAll(leaving.signal);
    isCompared.value = data.obstacles === 0;
  };
  const summary = () => {
    const all = data.rows.value;
    return t.summary(
      all.filter(({ field }) => field !== null).length,
      all.filter((row) => has(row, 'missing')).length,
      all.some((row) => has(row, 'equal') || has(row, 'different')) ? all.filter(differs).length : null,
      all.filter(isShared).length,
    );
  };
  return h(
    'div',
    { class: 'page' },
    h(
      'header',
      { class: 'head' },
      h('div', { class: 'titles' }, pathTitle(rest), h('div', { class: 'muted', role: 'status' }, summary)),
      h(
        'div',
        { class: 'actions' },
        list,
        button(t.choose, choose),
        () => !isCompared.value && button(t.compare, compare, { kind: 'primary', icon: icon('exchange') }),
      ),
    ),
    data.denied.length > 0 && message('warning', tools.bulk.partly(data.denied)),
    count > MOST_COLUMNS && message('warning', t.moreColumns(count - MOST_COLUMNS)),
    data.leftOut > 0 && message('warning', t.leftOut(data.leftOut)),
    () => data.rows.value && data.obstacles > 0 && message('warning', t.obstacles(data.obstacles)),
    h(
      'div',
      { class: 'stack tight' },
      h(
        'div',
        { class: 'toolbar' },
        filterBox(filter, t.filter),
        onlyCheck(t.onlyAttention, 'attention'),
        onlyCheck(t.onlyDifferences, 'differences'),
      ),
      gridOf(data, labels, rows),
      () => rows.value.length === 0 && empty({ icon: 'search', title: data.rows.value.length ? t.noMatch : t.nothing }),
      h('p', { class: 'hint' }, t.hint),
    ),
  );
}

/** @param {GridData} data @param {string[]} labels @param {import('../../lib/signals.js').Signal<Row[]>} rows */
function gridOf(data, labels, rows) {
  const part = signal(0);
  const parts = computed(() => Math.max(1, Math.ceil(rows.value.length / ROWS_IN_PART)));
  const body = h('tbody', { onkeydown: move, onfocusin: keepTabStop });
  const drawRow = (/** @type {Row} */ row, /** @type {number} */ index, /** @type {Row[]} */ all) => [
    row.secret !== (all[index - 1]?.secret ?? '') &&
      h(
        'tr',
        { class: 'group' },
        h('th', { colspan: labels.length + 1, scope: 'rowgroup' }, h('span', null, icon('key'), row.secret)),
      ),
    h(
      'tr',
      null,
      h('th', { scope: 'row', class: row.field === null ? 'muted' : 'mono' }, row.field ?? t.wholeSecret),
      labels.map((_, column) => h('td', null, gridCell(data, labels, row, column))),
    ),
  ];
  effect(() => {
    const start = Math.min(part.value, parts.value - 1) * ROWS_IN_PART;
    const drawn = rows.value.slice(start, start + ROWS_IN_PART).flatMap(drawRow);
    const [focused, position] = [
      body.contains(document.activeElement),
      cellsIn(body).findIndex((one) => one.tabIndex === 0),
    ];
    body.replaceChildren(...drawn.filter((row) => row !== false));
    const stop = cellsIn(body)[position] ?? cellsIn(body)[0];
    if (stop) stop.tabIndex = 0;
    if (focused) stop?.focus();
  });
  const heading = (/** @type {string} */ label, /** @type {number} */ column) =>
    h('th', { scope: 'col' }, h('a', { href: href(`secrets/${data.columns[column]}`) }, label), () => {
      const count = data.rows.value.filter(({ cells }) => cells[column].state === 'missing').length;
      return count > 0 && h('span', { class: 'badge error' }, t.lacks(count));
    });
  return [
    h(
      'div',
      { class: 'environments', hidden: () => rows.value.length === 0 },
      h('table', null, h('thead', null, h('tr', null, h('th', { scope: 'col' }, t.field), labels.map(heading))), body),
    ),
    () => pager(part, parts.value),
  ];
}

/** @param {Element} parent */
const cellsIn = (parent) => /** @type {HTMLElement[]} */ ([...parent.querySelectorAll('.cell')]);

/** The Tab key stops at only one of up to 1,200 cells. @param {FocusEvent} event */
function keepTabStop({ currentTarget, target }) {
  const cells = cellsIn(/** @type {Element} */ (currentTarget));
  if (cells.some((cell) => cell === target)) for (const cell of cells) cell.tabIndex = cell === target ? 0 : -1;
}

/** @param {KeyboardEvent} event */
function move(event) {
  const [cells, cell] = [
    cellsIn(/** @type {Element} */ (event.currentTarget)),
    /** @type {HTMLElement} */ (event.target),
  ];
  const width = cellsIn(cell.closest('tr') ?? cell).length;
  const step = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -width, ArrowDown: width }[event.key];
  if (!step || !cells.includes(cell)) return;
  event.preventDefault();
  cells[cells.indexOf(cell) + step]?.focus();
}
