// The requests that were denied lately.

import { request } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { signal } from '../../lib/signals.js';
import { filterBox, fits } from '../../parts/filter.js';
import { page } from '../../parts/page.js';
import { empty } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { time } from '../../parts/time.js';
import { access } from '../../texts/access.js';

/**
 * @typedef {{ id: string, time: string, operation: string, path: string, person: string, display_name: string, remote_address: string,
 *   reason: string }} Refusal
 */

export const path = 'access/refusals';

const t = access.refusals;
export const title = () => t.title;

/** @param {unknown} _place @param {AbortSignal} signal @returns {Promise<Refusal[]>} */
export async function load(_place, signal) {
  const { data } = await request('LIST', 'sys/policies/explain', { signal, accept: [404] });
  return (data?.keys ?? []).map((/** @type {string} */ id) => ({ id, ...data.key_info[id] }));
}

/** @param {{ data: Refusal[] }} shown */
export function render({ data }) {
  const filter = signal('');
  return page(
    { title: t.title, about: t.about },
    data.length > 0 && filterBox(filter, t.filter),
    table({
      rows: () =>
        data.filter(({ person, display_name: who, path, reason, operation }) =>
          fits(filter.value, [person, who, path, reason, operation]),
        ),
      empty: data.length
        ? empty({ icon: 'search', title: t.noMatch })
        : empty({ icon: 'shield', title: t.none, text: t.noneHint }),
      columns: [
        {
          label: t.path,
          sort: ({ path }) => path,
          content: ({ id, path }) => h('a', { href: href(`access/refusals/${id}`) }, path),
        },
        { label: t.operation, sort: ({ operation }) => operation, content: ({ operation }) => operation },
        {
          label: t.who,
          sort: (row) => row.person || row.display_name,
          content: (row) => row.person || row.display_name || t.unknown,
        },
        { label: t.reason, sort: ({ reason }) => reason, content: ({ reason }) => reason },
        { label: t.time, sort: ({ time }) => time, content: (row) => time(row.time) },
      ],
    }),
  );
}
