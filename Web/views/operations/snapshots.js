// Copies of all data.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { namespace } from '../../lib/paths.js';
import { cluster } from '../../lib/session.js';
import { download } from '../../parts/download.js';
import { button } from '../../parts/fields.js';
import { ageAndReload, live } from '../../parts/live.js';
import { onlyInRoot } from '../../parts/namespaces/root-only.js';
import { withUnit } from '../../parts/operations/chart.js';
import { restoreDialog } from '../../parts/operations/restore.js';
import { editSchedule, scheduleTable } from '../../parts/operations/schedule-table.js';
import { mayUseSchedule, readSchedules } from '../../parts/operations/schedules.js';
import { storedSnapshots } from '../../parts/operations/snapshot-files.js';
import { page, section } from '../../parts/page.js';
import { empty } from '../../parts/states.js';
import { toast } from '../../parts/toast.js';
import { operations } from '../../texts/operations.js';

export const path = 'operations/snapshots';

const t = operations.snapshots;
export const title = () => t.title;

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({
  save: ['sys/storage/raft/snapshot', 'read'],
  restore: ['sys/storage/raft/snapshot', 'update'],
  force: ['sys/storage/raft/snapshot-force', 'update'],
});

/** Null for a server without Raft. @param {unknown} _place @param {AbortSignal} signal */
export async function load(_place, signal) {
  if (namespace || (await read('sys/seal-status', { signal, quiet: true })).body.storage_type !== 'raft') return null;
  const [schedules, canSchedule] = await Promise.all([readSchedules(signal), mayUseSchedule('new', 'update')]);
  return { schedules, canSchedule };
}

async function save() {
  const { data } = await read('sys/storage/raft/snapshot', { isFile: true });
  const day = new Date().toISOString().slice(0, 10);
  download(`${cluster.peek() || 'coffer'}-${day}.snap`, data);
  toast(t.done(withUnit('memory_bytes', data.size)));
}

/** @param {{ data: Awaited<ReturnType<typeof load>>, can: Record<string, boolean> }} shown */
export function render({ data, can }) {
  if (namespace) return onlyInRoot(t.title, path);
  if (!data)
    return page({ title: t.title, about: t.about }, empty({ icon: 'database', title: t.none, text: t.noneHint }));
  const { readAt, problem, part } = live(data.schedules, readSchedules);
  const actions = [
    ageAndReload(readAt),
    can.restore && button(t.restore, () => restoreDialog(can.force), { icon: icon('upload') }),
    can.save && button(t.download, save, { kind: 'primary', icon: icon('download') }),
  ];
  const add = () => button(operations.schedules.add, () => editSchedule(), { icon: icon('plus') });
  return page(
    { title: t.title, about: t.about, actions },
    problem,
    part(
      (schedules) => schedules,
      (schedules) => [
        section(
          operations.schedules.title,
          data.canSchedule && h('div', { class: 'toolbar' }, add()),
          schedules ? scheduleTable(schedules) : h('p', { class: 'muted' }, operations.schedules.hidden),
        ),
        schedules?.map(({ name }) => storedSnapshots(name, can)),
      ],
    ),
    h('p', { class: 'muted' }, t.keepHint),
  );
}
