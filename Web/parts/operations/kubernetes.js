// What the server knows about its Kubernetes cluster.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { may } from '../../lib/rights.js';
import { operations } from '../../texts/operations.js';
import { message } from '../states.js';

const t = operations.kubernetes;

/**
 * @typedef {{ state: 'complete' | 'partial' | 'no_cluster' | 'forbidden' | 'failed', error: string,
 *   forbidden: string[], read_at: string | null }} Reading
 * @typedef {{ kind: string, namespace: string, name: string, state: 'Ready' | 'NotReady' | 'Unknown' | 'NoAgent',
 *   cause: string, paths: string[], paths_are_complete: boolean, secret: string, workloads: string[],
 *   roles: { mount: string, name: string }[] }} Resource
 * @typedef {Reading & { resources: Resource[] | null }} Status `resources` is null if the cluster was not read.
 */

const STATUS = 'sys/kubernetes/status';

/** @param {AbortSignal} signal @returns {Promise<Status | null>} null without the rights */
export async function readStatus(signal) {
  return (await may(STATUS, true, 'read')) ? (await read(STATUS, { signal })).data : null;
}

/** Why a list is missing or incomplete. @param {Reading} reading */
export function gapOf({ state, error, forbidden }) {
  if (state === 'complete') return null;
  if (state === 'partial') return message('warning', t.partial(forbidden));
  return message(
    state === 'failed' ? 'warning' : 'info',
    h('b', null, t.unknown),
    h('p', null, t.reasons[state]),
    error && h('p', { class: 'muted' }, error),
  );
}
