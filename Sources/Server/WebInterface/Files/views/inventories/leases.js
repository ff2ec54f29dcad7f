// Credentials that end by themselves, in the folders of their paths.

import { list, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { go } from '../../lib/router.js';
import { signal } from '../../lib/signals.js';
import { inBatches } from '../../parts/batches.js';
import { confirm } from '../../parts/dialog.js';
import { button } from '../../parts/fields.js';
import { page } from '../../parts/page.js';
import { empty } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { time } from '../../parts/time.js';
import { toast } from '../../parts/toast.js';
import { inventories } from '../../texts/inventories.js';

/** @typedef {{ name: string, isFolder: boolean, issue_time?: string, expire_time?: string | null }} Row */

export const path = 'access/leases';

const t = inventories.leases;
export const title = () => t.title;

/** Each lease costs a request. */
const STEP = 100;

/** @param {import('../../lib/paths.js').Place} place */
const folderOf = ({ query }) => query.get('in') ?? '';

/** @param {import('../../lib/paths.js').Place} place @returns {import('../../lib/rights.js').Needs} */
export const needs = (place) => ({
  revoke: ['sys/leases/revoke', 'update'],
  revokeAll: [`sys/leases/revoke-prefix/${folderOf(place)}`, 'sudo'],
});

/** @param {string} folder @param {string[]} names @param {AbortSignal} [signal] @returns {Promise<Row[]>} */
const look = async (folder, names, signal) =>
  (
    await inBatches(
      names,
      (name) =>
        name.endsWith('/')
          ? Promise.resolve({ name, isFolder: true })
          : write('sys/leases/lookup', { lease_id: folder + name }, { signal, quiet: true, accept: [400, 403] }).then(
              ({ data }) => data && { ...data, name, isFolder: false },
            ),
      signal,
    )
  ).filter(Boolean);

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal */
export async function load(place, signal) {
  const folder = folderOf(place);
  const names = await list(`sys/leases/lookup/${folder}`, { signal });
  return { names, first: await look(folder, names.slice(0, STEP), signal) };
}

/** @param {{ place: import('../../lib/paths.js').Place, data: { names: string[], first: Row[] }, can: Record<string, boolean> }} shown */
export function render({ place, data: { names, first }, can }) {
  const folder = folderOf(place);
  const rows = signal(first);
  const asked = signal(Math.min(STEP, names.length));
  const more = async () => {
    const next = await look(folder, names.slice(asked.peek(), asked.peek() + STEP));
    rows.value = [...rows.peek(), ...next];
    asked.value = Math.min(asked.peek() + STEP, names.length);
  };
  const revoke = async (/** @type {Row} */ row) => {
    if (!(await confirm({ title: t.revokeTitle, text: t.revokeHint, action: t.revoke }))) return;
    await write('sys/leases/revoke', { lease_id: folder + row.name, sync: true });
    rows.value = rows.peek().filter((one) => one !== row);
    toast(t.revoked);
  };
  const revokeAll = async () => {
    if (!(await confirm({ title: t.revokeAllTitle(folder), text: t.revokeAllHint, action: t.revokeAll }))) return;
    await write(`sys/leases/revoke-prefix/${folder.slice(0, -1)}`, { sync: true });
    await go(href('access/leases'), { replace: true });
    toast(t.revokedAll(folder));
  };
  return page(
    {
      title: folder ? (folder.split('/').at(-2) ?? '') : t.title,
      about: folder ? '' : t.about,
      above: folder ? above(folder) : [],
      // Tokens have a page of their own, and ending all of them would also end this session.
      actions: [
        folder &&
          !folder.startsWith('auth/') &&
          can.revokeAll &&
          names.length > 0 &&
          button(t.revokeAll, revokeAll, { kind: 'danger', icon: icon('trash') }),
      ],
    },
    table({
      rows: () => rows.value,
      empty: empty({ icon: 'history', title: t.none, text: t.noneHint }),
      columns: [
        {
          label: t.name,
          sort: ({ name }) => name,
          content: ({ name, isFolder }) =>
            h(
              'span',
              { class: 'row fixed' },
              icon(isFolder ? 'folder' : 'history'),
              isFolder
                ? h('a', { href: href('access/leases', { in: folder + name }) }, name.slice(0, -1))
                : h('code', null, name),
            ),
        },
        {
          label: t.issued,
          sort: (row) => row.issue_time ?? '',
          content: (row) => row.issue_time && time(row.issue_time),
        },
        {
          label: t.ends,
          sort: (row) => row.expire_time ?? '',
          content: (row) => (row.isFolder ? '' : row.expire_time ? time(row.expire_time) : t.never),
        },
        {
          label: t.actions,
          isActions: true,
          content: (row) =>
            !row.isFolder &&
            can.revoke &&
            button(null, () => revoke(row), { kind: 'quiet', icon: icon('trash'), name: t.revokeOf(row.name) }),
        },
      ],
    }),
    () => asked.value < names.length && h('div', null, button(t.more, more)),
  );
}

/** The folders above a folder. @param {string} folder @returns {import('../../parts/page.js').Above[]} */
const above = (folder) => {
  const parts = folder.split('/').slice(0, -1);
  return [
    [t.all, 'access/leases'],
    ...parts
      .slice(0, -1)
      .map(
        (name, index) =>
          /** @type {import('../../parts/page.js').Above} */ ([
            name,
            'access/leases',
            { in: `${parts.slice(0, index + 1).join('/')}/` },
          ]),
      ),
  ];
};
