// The Kubernetes workloads that get a secret.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { operations } from '../../texts/operations.js';
import { gapOf } from './kubernetes.js';

const t = operations.kubernetes;

/**
 * @typedef {{ namespace: string, workload: string, through: string, path: string | null }} Use
 * @typedef {import('./kubernetes.js').Reading & { workloads: Use[] | null }} Uses
 */

/** A server gets a cluster only by a restart. */
let hasCluster = true;

/** @param {string} path of the API @returns {Promise<Uses | null>} null if no cluster is connected */
export async function readUses(path) {
  const uses = hasCluster ? (await read('sys/kubernetes/workloads', { query: { path }, quiet: true })).data : null;
  hasCluster &&= uses.state !== 'no_cluster';
  return hasCluster ? uses : null;
}

/** @param {Use} use */
const drawUse = ({ namespace, workload, through, path }) =>
  h(
    'li',
    null,
    h('div', { class: 'row' }, workload || t.noWorkload, path === null && h('span', { class: 'badge' }, t.possibly)),
    h('div', { class: 'small muted' }, `${namespace} · ${through}`),
  );

/** @param {Uses} uses */
export const drawUses = (uses) => [
  gapOf(uses),
  uses.workloads?.length === 0 && h('p', { class: 'muted' }, t.noUses),
  h('ul', { class: 'stack tight' }, uses.workloads?.map(drawUse)),
  h('p', { class: 'hint' }, t.usesHint),
];
