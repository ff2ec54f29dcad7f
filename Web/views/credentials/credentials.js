// Everything that the person can get.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { go } from '../../lib/router.js';
import { signal } from '../../lib/signals.js';
import { addressOf, allowedRole, roles, unlistedKinds } from '../../parts/credentials/credentials.js';
import { field, form, linkButton, select } from '../../parts/fields.js';
import { filterBox, fits } from '../../parts/filter.js';
import { page, section } from '../../parts/page.js';
import { empty } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { credentials as t } from '../../texts/credentials.js';

export const path = 'credentials/';
export const title = () => t.title;

/** @type {Record<import('../../parts/credentials/credentials.js').Kind, import('../../lib/icons.js').IconName>} */
const ICONS = {
  login: 'database',
  static: 'database',
  account: 'person',
  staticAccount: 'person',
  loan: 'person',
  queue: 'database',
  aws: 'key',
  staticAWS: 'key',
  kubernetes: 'key',
  code: 'history',
  sign: 'terminal',
  password: 'terminal',
  certificate: 'certificate',
  request: 'certificate',
};

/** Guides by their names. @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({ postgresql: ['sys/mounts/database', 'update'], ca: ['sys/mounts/pki', 'update'] });

/** @param {unknown} _place @param {AbortSignal} signal */
export const load = (_place, signal) => Promise.all([roles(signal), unlistedKinds()]);

/** @param {Awaited<ReturnType<typeof unlistedKinds>>} kinds */
function byName(kinds) {
  const submit = async (/** @type {Record<string, string>} */ { index, name }) => {
    const { mount, kind } = kinds[Number(index)];
    const role = await allowedRole(mount, kind, name.trim());
    if (!role) throw new Error(t.byName.denied(name.trim()));
    await go(addressOf(role));
  };
  const choices = select(
    kinds.map(({ mount, kind }, index) => [String(index), `${mount.path.slice(0, -1)}: ${t.kinds[kind]}`]),
    { name: 'index' },
  );
  return section(
    t.byName.title,
    h('p', { class: 'muted' }, t.byName.about),
    form(
      { label: t.byName.action, kind: '', class: 'stack filter', submit },
      field(t.kind, { control: choices }),
      field(t.byName.name, { name: 'name', required: true }),
    ),
  );
}

/** @param {{ data: Awaited<ReturnType<typeof load>>, can: Record<string, boolean> }} shown */
export function render({ data: [data, unlisted], can }) {
  const guides = Object.entries(t.guides)
    .filter(([name]) => can[name])
    .map(([name, label]) => linkButton(label, href(`setup/guides/${name}`)));
  const none = guides.length
    ? empty({
        icon: 'database',
        title: t.notSetUp,
        text: t.notSetUpHint,
        action: h('div', { class: 'row' }, ...guides, linkButton(t.otherEngines, href('setup/engines'))),
      })
    : empty({ icon: 'lock', title: t.none, text: t.noneHint });
  const filter = signal('');
  return page(
    {
      title: t.title,
      about: t.about,
      actions: [data.length > 0 && linkButton(t.ownLeases, href('inventory/leases', { own: '' }))],
    },
    data.length > 5 && filterBox(filter, t.filter),
    (data.length > 0 || unlisted.length === 0) &&
      table({
        rows: () => data.filter(({ name, kind, mount }) => fits(filter.value, [name, t.kinds[kind], mount.path])),
        empty: data.length ? empty({ icon: 'search', title: t.noMatch }) : none,
        columns: [
          {
            label: t.name,
            sort: ({ name }) => name,
            content: (role) =>
              h('span', { class: 'row fixed' }, icon(ICONS[role.kind]), h('a', { href: addressOf(role) }, role.name)),
          },
          { label: t.kind, sort: ({ kind }) => t.kinds[kind], content: ({ kind }) => t.kinds[kind] },
          { label: t.engine, sort: ({ mount }) => mount.path, content: ({ mount }) => mount.path.slice(0, -1) },
        ],
      }),
    unlisted.length > 0 && byName(unlisted),
  );
}
