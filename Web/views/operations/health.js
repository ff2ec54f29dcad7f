// The nodes, then what needs attention, then charts of the last hour.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { readIfAllowed } from '../../lib/rights.js';
import { refresh } from '../../lib/router.js';
import { button } from '../../parts/fields.js';
import { needsAttention } from '../../parts/operations/attention.js';
import { chart } from '../../parts/operations/chart.js';
import { readCluster } from '../../parts/operations/cluster.js';
import { nodeSection } from '../../parts/operations/nodes.js';
import { page, section } from '../../parts/page.js';
import { empty } from '../../parts/states.js';
import { operations } from '../../texts/operations.js';

export const path = 'operations/health';

const t = operations.health;
export const title = () => t.title;

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({
  stepDown: ['sys/step-down', 'sudo'],
  removeNode: ['sys/storage/raft/remove-peer', 'update'],
});

/** @typedef {[import('../../parts/operations/cluster.js').Cluster, Record<string, (number | null)[]> | null]} Data */

/** @param {unknown} _place @param {AbortSignal} signal @returns {Promise<Data>} */
export const load = (_place, signal) =>
  Promise.all([readCluster(signal), readIfAllowed('sys/metrics/history', signal)]);

/** @param {{ data: Data, can: Record<string, boolean> }} shown */
export function render({ data: [cluster, history], can }) {
  const charts = Object.keys(t.charts).filter((name) => history?.[name]?.some((value) => value !== null));
  return page(
    { title: t.title, actions: [button(null, refresh, { icon: icon('reload'), name: t.reload })] },
    cluster.nodes.length > 0 && nodeSection(cluster, can),
    section(operations.attention.title, needsAttention(cluster)),
    history &&
      section(
        t.lastHour,
        charts.length
          ? h('div', { class: 'charts' }, ...charts.map((name) => chart(name, history[name])))
          : empty({ icon: 'pulse', title: t.noCharts, text: t.noChartsHint }),
      ),
  );
}
