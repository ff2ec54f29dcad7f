// Secrets that need a new value, and who owns them.

import { request } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { go } from '../../lib/router.js';
import { rights } from '../../lib/rights.js';
import { signal } from '../../lib/signals.js';
import { command } from '../../parts/command.js';
import { check } from '../../parts/fields.js';
import { filterBox, fits } from '../../parts/filter.js';
import { isVersioned, mounts } from '../../parts/mounts/mounts.js';
import { page } from '../../parts/page.js';
import { empty, message } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { time } from '../../parts/time.js';
import { inventories } from '../../texts/inventories.js';

/** @typedef {{ path: string, owner: string, rotation_interval: string, rotated: string, due: string }} Secret */

export const path = 'operations/overdue';

const t = inventories.overdue;
export const title = () => t.title;

/**
 * @param {import('../../lib/paths.js').Place} place
 * @param {AbortSignal} signal
 * @returns {Promise<{ secrets: Secret[], unreadable: [path: string, interval: string][] }>}
 */
export async function load({ query }, signal) {
  const folders = (await mounts()).filter(isVersioned).map(({ path }) => path);
  const can = await rights(Object.fromEntries(folders.map((folder) => [folder, [`${folder}rotation/`, 'list']])));
  const all = query.has('all') ? 'true' : undefined;
  const answers = await Promise.all(
    folders
      .filter((folder) => can[folder])
      .map(async (folder) => {
        const { data } = await request('LIST', `${folder}rotation`, { signal, query: { all }, accept: [404] });
        return { folder, ...data };
      }),
  );
  return {
    secrets: answers
      .flatMap(({ folder, keys = [], key_info: details }) =>
        keys.map((/** @type {string} */ key) => ({ path: folder + key, ...details[key] })),
      )
      .sort((one, other) => (one.due < other.due ? -1 : 1)),
    unreadable: answers.flatMap(({ folder, unreadable = {} }) =>
      Object.entries(unreadable).map(
        ([key, interval]) => /** @type {[string, string]} */ ([folder + key, String(interval)]),
      ),
    ),
  };
}

/** @param {{ place: import('../../lib/paths.js').Place, data: Awaited<ReturnType<typeof load>> }} shown */
export function render({ place: { query }, data: { secrets, unreadable } }) {
  const filter = signal('');
  const now = Date.now();
  const toSecret = (/** @type {string} */ secret) => h('a', { href: href(`secrets/${secret}`) }, secret);
  return page(
    { title: t.title, about: t.about },
    ...unreadable.map(([secret, interval]) => message('warning', toSecret(secret), ' ', t.unreadable(interval))),
    h(
      'div',
      { class: 'row' },
      secrets.length > 5 && filterBox(filter, t.filter),
      check(t.all, {
        checked: query.has('all'),
        onchange: (/** @type {any} */ { target }) =>
          go(href('operations/overdue', target.checked ? { all: '' } : {}), { replace: true }),
      }),
    ),
    table({
      rows: () => secrets.filter(({ path, owner }) => fits(filter.value, [path, owner])),
      empty: secrets.length
        ? empty({ icon: 'search', title: t.noMatch })
        : empty({
            icon: 'check',
            title: query.has('all') ? t.noInterval : t.none,
            text: t.noneHint,
            action: command(
              'coffer kv metadata put -custom-metadata=owner=payments -custom-metadata=rotation_interval=90d secret/stripe',
              t.command,
            ),
          }),
      columns: [
        { label: t.secret, sort: ({ path }) => path, content: ({ path }) => toSecret(path) },
        { label: t.owner, sort: ({ owner }) => owner, content: ({ owner }) => owner || '–' },
        { label: t.interval, content: ({ rotation_interval: interval }) => interval || '–' },
        { label: t.replaced, sort: ({ rotated }) => rotated, content: ({ rotated }) => time(rotated) },
        {
          label: t.due,
          sort: ({ due }) => due,
          content: ({ due }) =>
            h(
              'span',
              { class: 'row' },
              time(due),
              Date.parse(due) <= now && h('span', { class: 'badge warning' }, t.overdue),
            ),
        },
      ],
    }),
  );
}
