// The Kubernetes resources and pods that get secrets.

import { namespace } from '../../lib/paths.js';
import { computed, signal } from '../../lib/signals.js';
import { filterBox } from '../../parts/filter.js';
import { ageAndReload, live } from '../../parts/live.js';
import { mounts } from '../../parts/mounts/mounts.js';
import { onlyInRoot } from '../../parts/namespaces/root-only.js';
import { gapOf, INTERVAL, readStatus } from '../../parts/operations/kubernetes.js';
import { resourceTable } from '../../parts/operations/resources.js';
import { page } from '../../parts/page.js';
import { empty } from '../../parts/states.js';
import { operations } from '../../texts/operations.js';

/** @typedef {import('../../parts/mounts/mounts.js').Mount} Mount */
/** @typedef {[import('../../parts/operations/kubernetes.js').Status | null, Mount[]]} Data */

export const path = 'inventory/kubernetes';

const t = operations.kubernetes;
export const title = () => t.title;

/** @param {AbortSignal} signal @returns {Promise<Data>} */
const readState = (signal) => Promise.all([readStatus(signal), mounts()]);

/** @param {unknown} _place @param {AbortSignal} signal */
export const load = (_place, signal) => (namespace ? null : readState(signal));

/** @param {{ data: Data | null }} shown */
export function render({ data: first }) {
  if (!first) return onlyInRoot(t.title, path);
  const { data, readAt, problem, part } = live(first, readState, INTERVAL);
  const filter = signal('');
  const hasResources = computed(() => Boolean(data.value[0]?.resources?.length));
  const draw = (/** @type {Data} */ [status, engines]) =>
    status
      ? [
          gapOf(status),
          status.resources &&
            (status.resources.length
              ? resourceTable(status.resources, engines, filter)
              : empty({ icon: 'cube', title: t.none, text: t.noneHint })),
        ]
      : empty({ icon: 'lock', title: t.hidden, text: t.hiddenHint });
  return page(
    { title: t.title, about: t.about, actions: ageAndReload(readAt) },
    problem,
    () => hasResources.value && filterBox(filter, t.filter),
    part((all) => all, draw),
  );
}
