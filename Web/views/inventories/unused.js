// The secrets that nobody has read, and the roles that nobody has used.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { go } from '../../lib/router.js';
import { signal } from '../../lib/signals.js';
import { select } from '../../parts/fields.js';
import { inventoryTable, textColumn } from '../../parts/inventories/inventory-table.js';
import { bullets, page, section } from '../../parts/page.js';
import { empty, message } from '../../parts/states.js';
import { exactTime } from '../../parts/time.js';
import { texts } from '../../texts.js';
import { inventories } from '../../texts/inventories.js';

/**
 * @typedef {{ path: string, kind: 'secret' | 'role', state: 'unused' | 'unknown', last_used: string | null,
 *   unused_days: number }} Row
 * @typedef {{ days: number, counted_since: string | null, objects: Row[], examined: number, referenced: number,
 *   complete: boolean, gaps: string[], unexamined: string[] }} Report
 */

export const path = 'inventory/unused';

const t = inventories.unused;
export const title = () => t.title;

const PERIODS = [1, 7, 30, 90, 180, 365];

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal @returns {Promise<Report>} */
export const load = async ({ query }, signal) =>
  (await read('sys/unused', { signal, query: { days: query.get('days') ?? undefined } })).data;

/** @param {number} chosen */
function periods(chosen) {
  const all = [...new Set([...PERIODS, chosen])].sort((one, other) => one - other);
  const choice = select(
    all.map((days) => [String(days), t.days(days)]),
    {
      'aria-label': t.period,
      onchange: (/** @type {{ target: HTMLSelectElement }} */ { target }) => go(href(path, { days: target.value })),
    },
  );
  choice.value = String(chosen);
  return h('label', { class: 'row' }, t.period, choice);
}

/** The page of a secret reads it, which is a use. So the link leads to its folder. @param {Row} row */
const toFolder = (row) =>
  row.kind === 'secret' &&
  h('a', { href: href(`secrets/${row.path.replace(/[^/]+$/, '')}`), 'aria-label': t.folderOf(row.path) }, t.folder);

/** @param {{ data: Report }} shown */
export const render = ({ data: report }) =>
  page(
    { title: t.title, about: t.about, above: [[texts.areas.secrets, 'secrets/']], actions: [periods(report.days)] },
    report.counted_since && h('p', null, t.since(exactTime(report.counted_since))),
    !report.complete && message('warning', h('div', null, t.gaps, bullets(report.gaps))),
    inventoryTable({
      listing: { isPartial: signal(false), hasMore: signal(false), more: async () => {} },
      rows: () => report.objects,
      filter: t.filter,
      words: (row) => [row.path],
      none: empty({
        icon: 'search',
        title: report.complete ? t.none : t.noneKnown,
        text: report.examined > 0 && t.noneHint(report.examined),
      }),
      columns: [
        textColumn(t.path, (row) => row.path),
        textColumn(t.kind, (/** @type {Row} */ row) => t.kinds[row.kind]),
        { label: t.lastUse, sort: (row) => row.last_used ?? '', content: (row) => row.last_used ?? t.noUse },
        { label: t.unusedFor, sort: (row) => row.unused_days, content: (row) => t.days(row.unused_days) },
        { label: inventories.actions, isActions: true, content: toFolder },
      ],
    }),
    report.referenced > 0 && h('p', { class: 'muted' }, t.referenced(report.referenced)),
    section(t.unexamined, bullets(report.unexamined)),
  );
