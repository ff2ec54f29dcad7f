// The Kubernetes resources and pods that get secrets.

import { icon } from '../../lib/icons.js';
import { refresh } from '../../lib/router.js';
import { button } from '../../parts/fields.js';
import { mounts } from '../../parts/mounts/mounts.js';
import { gapOf, readStatus } from '../../parts/operations/kubernetes.js';
import { resourceTable } from '../../parts/operations/resources.js';
import { page } from '../../parts/page.js';
import { empty } from '../../parts/states.js';
import { time } from '../../parts/time.js';
import { operations } from '../../texts/operations.js';

/** @typedef {import('../../parts/mounts/mounts.js').Mount} Mount */
/** @typedef {[import('../../parts/operations/kubernetes.js').Status | null, Mount[]]} Data */

export const path = 'inventory/kubernetes';

const t = operations.kubernetes;
export const title = () => t.title;

/** @param {unknown} _place @param {AbortSignal} signal @returns {Promise<Data>} */
export const load = (_place, signal) => Promise.all([readStatus(signal), mounts()]);

/** @param {{ data: Data }} shown */
export function render({ data: [status, engines] }) {
  if (!status)
    return page({ title: t.title, about: t.about }, empty({ icon: 'lock', title: t.hidden, text: t.hiddenHint }));
  const { resources, read_at: readAt } = status;
  const reload = button(null, refresh, { icon: icon('reload'), name: operations.health.reload });
  return page(
    {
      title: t.title,
      about: [t.about, resources && readAt && [' ', t.readAt, ' ', time(readAt), '.']],
      actions: [reload],
    },
    gapOf(status),
    resources &&
      (resources.length
        ? resourceTable(resources, engines, { isFiltered: true })
        : empty({ icon: 'cube', title: t.none, text: t.noneHint })),
  );
}
