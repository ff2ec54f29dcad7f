// What the server knows about its Kubernetes cluster.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { may } from '../../lib/rights.js';
import { operations } from '../../texts/operations.js';
import { message } from '../states.js';

const t = operations.kubernetes;

/**
 * @typedef {{ state: 'complete' | 'partial' | 'no_cluster' | 'forbidden' | 'failed', error: string,
 *   forbidden: string[] }} Reading
 * @typedef {{ kind: string, namespace: string, name: string, state: 'Ready' | 'NotReady' | 'Unknown' | 'NoAgent',
 *   cause: string, paths: string[], paths_are_complete: boolean, secret: string, workloads: string[],
 *   roles: { mount: string, name: string }[] }} Resource
 * @typedef {Reading & { resources: Resource[] | null }} Status `resources` is null if the cluster was not read.
 */

const STATUS = 'sys/kubernetes/status';
/** Between two readings of a page. Each makes the server list the whole cluster. */
export const INTERVAL = 30_000;

/** @param {AbortSignal} signal @returns {Promise<Status | null>} null without the rights */
export async function readStatus(signal) {
  if (!(await may(STATUS, true, 'read'))) return null;
  // Without the time of reading, the same state is the same answer.
  const { state, error, forbidden, resources } = (await read(STATUS, { signal })).data;
  return { state, error, forbidden, resources };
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
