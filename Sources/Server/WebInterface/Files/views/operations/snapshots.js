// Copies of all data.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { signal } from '../../lib/signals.js';
import { withUnit } from '../../parts/operations/chart.js';
import { command } from '../../parts/command.js';
import { download } from '../../parts/download.js';
import { button, errorBox } from '../../parts/fields.js';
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
});

/** @param {unknown} _place @param {AbortSignal} signal */
export const load = async (_place, signal) => (await read('sys/seal-status', { signal, quiet: true })).body;

/** @param {{ data: any, can: Record<string, boolean> }} shown */
export function render({ data: { storage_type: storage, cluster_name: cluster }, can }) {
  if (storage !== 'raft')
    return page({ title: t.title, about: t.about }, empty({ icon: 'database', title: t.none, text: t.noneHint }));
  const problem = signal(/** @type {unknown} */ (null));
  const save = async () => {
    problem.value = null;
    try {
      const { data } = await read('sys/storage/raft/snapshot', { isFile: true });
      const day = new Date().toISOString().slice(0, 10);
      download(`${cluster || 'coffer'}-${day}.snap`, data);
      toast(t.done(withUnit('memory_bytes', data.size)));
    } catch (error) {
      problem.value = error;
    }
  };
  return page(
    { title: t.title, about: t.about },
    can.save && [
      h(
        'div',
        { class: 'stack' },
        h('div', null, button(t.download, save, { kind: 'primary', icon: icon('database') })),
        h('p', { class: 'muted' }, t.downloadHint),
        () => problem.value && errorBox(problem.value),
      ),
      section(
        t.regular,
        h('p', { class: 'muted' }, t.regularHint),
        command('coffer operator raft snapshot save "coffer-$(date +%F).snap"', t.command),
      ),
    ],
    can.restore &&
      section(
        t.restore,
        h('p', { class: 'muted' }, t.restoreHint),
        command('coffer operator raft snapshot restore FILE', t.command),
      ),
  );
}
