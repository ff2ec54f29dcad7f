// What is in a folder, as a table in which people sort, filter and select.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { rights } from '../../lib/rights.js';
import { computed, signal } from '../../lib/signals.js';
import { secrets } from '../../texts/secrets.js';
import { check } from '../fields.js';
import { filterBox, fits } from '../filter.js';
import { menu } from '../menu.js';
import { empty, failure } from '../states.js';
import { table } from '../table.js';
import { time } from '../time.js';
import { apiPath, hasPassed, secretAt } from './kv.js';
import { Summaries } from './summaries.js';

/** @typedef {import('./summaries.js').Summary} Summary */
/** @typedef {import('../table.js').Column<string>} Column */

const t = secrets.folder;

/** The items of a menu for secrets and folders. @param {string[]} paths */
export const actionsFor = async (paths) => (await import('./bulk-actions.js')).bulkActions(paths);

/** @param {string} name */
const isFolder = (name) => name.endsWith('/');

/**
 * @param {import('./kv.js').Secret} folder
 * @param {import('../../lib/signals.js').Signal<string[]>} names
 */
export function folderTable({ full, isVersioned }, names) {
  const filter = signal('');
  const rows = computed(() => {
    const typed = filter.value;
    const found = typed ? names.value.filter((name) => fits(typed, [name])) : names.value;
    return found.filter(isFolder).concat(found.filter((name) => !isFolder(name)));
  });
  const ticked = signal(/** @type {Set<string>} */ (new Set()));
  // An action never concerns a row that the filter hides.
  const selected = computed(() => (ticked.value.size ? rows.value.filter((name) => ticked.peek().has(name)) : []));
  const hasSelection = computed(() => selected.value.length > 0);
  const isAll = () => hasSelection.value && selected.value.length === rows.value.length;
  const toggle = (/** @type {string} */ name) => {
    const next = new Set(ticked.peek());
    if (!next.delete(name)) next.add(name);
    ticked.value = next;
  };

  const summaries = new Summaries(full);
  const isSorting = signal(false);
  const prepare = async () => {
    isSorting.value = true;
    // The rest of a large folder's names can arrive meanwhile.
    for (let asked; asked !== names.peek();) await summaries.load((asked = names.peek()));
    isSorting.value = false;
    return !summaries.problem.peek();
  };

  /** @type {Column[]} */
  const columns = [
    {
      label: t.name,
      sort: (name) => name,
      content: (name) =>
        h(
          'span',
          { class: 'row fixed entry' },
          h('input', {
            type: 'checkbox',
            'aria-label': t.select(name),
            checked: () => ticked.value.has(name),
            onchange: () => toggle(name),
          }),
          icon(isFolder(name) ? 'folder' : 'key'),
          h('a', { href: href(`secrets/${full}${name}`) }, name.replace(/(.)\/$/, '$1')),
        ),
    },
    ...(isVersioned && !names.peek().every(isFolder) ? summaryColumns(full, summaries, prepare) : []),
    {
      label: secrets.secret.more,
      isActions: true,
      content: (name) => menu({ name: t.actionsFor(name), kind: 'quiet', items: () => actionsFor([full + name]) }),
    },
  ];
  return h(
    'div',
    { class: 'stack tight folder-table' },
    h(
      'div',
      { class: 'toolbar' },
      filterBox(filter, t.filter),
      check(t.selectAll, {
        checked: isAll,
        indeterminate: () => hasSelection.value && !isAll(),
        onchange: () => (ticked.value = new Set(isAll() ? [] : rows.peek())),
      }),
      () =>
        hasSelection.value &&
        menu({
          label: () => t.selected(selected.value.length),
          icon: 'down',
          items: () => actionsFor(selected.peek().map((name) => full + name)),
        }),
      h('span', { class: 'muted push', role: 'status' }, () =>
        isSorting.value ? t.sorting(summaries.count.value) : t.count(rows.value.length, names.value.length),
      ),
    ),
    () => summaries.problem.value && failure(summaries.problem.value, () => summaries.load([])),
    table({ columns, rows: () => rows.value, empty: empty({ icon: 'search', title: t.noMatch }) }),
  );
}

/** Somebody may read a secret, but not its metadata. @param {string} path */
function withoutSummary(path) {
  const element = h('span', { class: 'muted' }, '–');
  secretAt(path)
    .then((secret) => rights({ read: [apiPath(secret, 'data'), 'read'] }))
    .then(({ read }) => read || element.replaceChildren(t.noAccess))
    // The secret's page says it, too.
    .catch(() => {});
  return element;
}

/** @param {string} folder @param {Summaries} summaries @param {() => Promise<boolean>} prepare @returns {Column[]} */
function summaryColumns(folder, summaries, prepare) {
  /**
   * @param {string} label
   * @param {(summary: Summary) => string | number} key
   * @param {(summary: Summary) => import('../../lib/dom.js').Child} [draw]
   * @returns {Column}
   */
  const column = (label, key, draw = key) => ({
    label,
    prepare,
    sort: (name) => key(summaries.known.get(name) ?? { version: 0 }),
    content: (name) => () => {
      const summary = summaries.of(name);
      if (summary) return draw(summary);
      return summary === null && label === t.updated && withoutSummary(folder + name);
    },
  });
  return [
    column(
      t.version,
      ({ version }) => version,
      ({ version, destroyed, deletion_time = '' }) => [
        version ? t.versionNumber(version) : '–',
        ' ',
        destroyed
          ? h('span', { class: 'badge error' }, secrets.history.destroyed)
          : hasPassed(deletion_time) && h('span', { class: 'badge warning' }, secrets.history.deleted),
      ],
    ),
    column(
      t.updated,
      ({ created_time = '' }) => Date.parse(created_time) || 0,
      ({ created_time = '' }) => time(created_time),
    ),
    column(t.author, ({ authors, version, created_by = '' }) => authors?.[version] ?? created_by),
    column(t.owner, ({ owner = '' }) => owner),
  ];
}
