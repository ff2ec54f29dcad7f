// The nodes, then what needs attention, then charts of the last hour.

import { h } from '../../lib/dom.js';
import { namespace } from '../../lib/paths.js';
import { readIfAllowed } from '../../lib/rights.js';
import { ageAndReload, live } from '../../parts/live.js';
import { onlyInRoot } from '../../parts/namespaces/root-only.js';
import { needsAttention } from '../../parts/operations/attention.js';
import { chart } from '../../parts/operations/chart.js';
import { readCluster } from '../../parts/operations/cluster.js';
import { askDoctor } from '../../parts/operations/doctor.js';
import { followed } from '../../parts/operations/loaded.js';
import { nodeSection } from '../../parts/operations/nodes.js';
import { page, section } from '../../parts/page.js';
import { empty, message } from '../../parts/states.js';
import { operations } from '../../texts/operations.js';

export const path = 'operations/health';

const t = operations.health;
export const title = () => t.title;

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({
  stepDown: ['sys/step-down', 'sudo'],
  removeNode: ['sys/storage/raft/remove-peer', 'update'],
});

/** @typedef {Record<string, (number | null)[]> | null} History */
/** @typedef {[import('../../parts/operations/cluster.js').Cluster, History]} Data */

/** @param {AbortSignal} signal @returns {Promise<Data>} */
const readState = (signal) => Promise.all([readCluster(signal), readIfAllowed('sys/metrics/history', signal)]);

/** @param {unknown} _place @param {AbortSignal} signal */
export const load = (_place, signal) => (namespace ? null : readState(signal));

/** The slow checks run again only when the quick ones have another result. @param {AbortSignal} signal */
const quickResults = async (signal) =>
  (await askDoctor(true, signal)).findings?.map(({ id, check, result, accepted }) => [id ?? check, result, accepted]);

/** @param {{ data: Data | null, can: Record<string, boolean> }} shown */
export function render({ data, can }) {
  if (!data) return onlyInRoot(t.title, path);
  const { readAt, problem, part } = live(data, readState);
  const placeholder = message('info', operations.attention.checking);
  return page(
    { title: t.title, actions: ageAndReload(readAt) },
    problem,
    part(
      ([cluster]) => cluster,
      (cluster) => [
        cluster.nodes.length > 0 && nodeSection(cluster, can),
        section(
          operations.attention.title,
          followed(quickResults, () => needsAttention(cluster), { placeholder }),
        ),
      ],
    ),
    part(([, history]) => history, lastHour),
  );
}

/** @param {History} history */
function lastHour(history) {
  if (!history) return null;
  const charts = Object.keys(t.charts).filter((name) => history[name]?.some((value) => value !== null));
  return section(
    t.lastHour,
    charts.length
      ? h('div', { class: 'charts' }, ...charts.map((name) => chart(name, history[name])))
      : empty({ icon: 'pulse', title: t.noCharts, text: t.noChartsHint }),
  );
}
