// Credentials that end by themselves, and who holds them.

import { write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { go } from '../../lib/router.js';
import { revocationOf } from '../../parts/credentials/lease.js';
import { confirm } from '../../parts/confirm.js';
import { button, linkButton } from '../../parts/fields.js';
import { inventoryTable, textColumn, timeColumn, withDetail } from '../../parts/inventories/inventory-table.js';
import { leases } from '../../parts/inventories/leases.js';
import { ageAndReload } from '../../parts/live.js';
import { locate, mounts } from '../../parts/mounts/mounts.js';
import { page } from '../../parts/page.js';
import { empty, message } from '../../parts/states.js';
import { toast } from '../../parts/toast.js';
import { credentials } from '../../texts/credentials.js';
import { inventories } from '../../texts/inventories.js';

/** @typedef {import('../../lib/paths.js').Place} Place */
/** @typedef {import('../../parts/inventories/leases.js').Lease} Lease */

export const path = 'inventory/leases';

const t = inventories.leases;
export const title = () => t.title;

/** Empty, or with a slash at its end. @param {Place} place */
const folderOf = ({ query }) => (query.get('in') ?? '').replace(/[^/]$/, '$&/');
/** @param {Lease} lease */
const roleOf = ({ id }) => id.slice(0, id.lastIndexOf('/'));
/** @param {Lease} lease */
const nameOf = ({ id }) => id.slice(id.lastIndexOf('/') + 1);

/** @param {Place} place @returns {import('../../lib/rights.js').Needs} */
export const needs = (place) => ({
  renew: ['sys/leases/renew', 'update'],
  revoke: ['sys/leases/revoke', 'update'],
  revokeAll: [`sys/leases/revoke-prefix/${folderOf(place)}`, 'sudo'],
  people: ['identity/entity/id/*', 'read'],
});

/** @param {Place} place @param {AbortSignal} signal */
export async function load(place, signal) {
  const found = await leases(folderOf(place), place.query.has('own'), signal);
  // The rest of an ID is random, so one lease answers for all of its role.
  const samples = new Map(found.listing.rows.peek().map((lease) => [roleOf(lease), lease.id]));
  const allowed = await Promise.all([...samples].map(async ([role, id]) => ((await revocationOf(id)) ? [role] : [])));
  return { ...found, revocable: new Set(allowed.flat()) };
}

/** @param {{ place: Place, data: Awaited<ReturnType<typeof load>>, can: Record<string, boolean> }} shown */
export function render({ place, data: { listing, scope, seesOthers, revocable }, can }) {
  const folder = folderOf(place);
  const isOwn = scope === 'own';
  const mayRevoke = (/** @type {Lease} */ lease) => can.revoke || revocable.has(roleOf(lease));
  const revoke = async (/** @type {Lease} */ lease) => {
    const engine = locate(await mounts().catch(() => []), lease.id)?.mount.type;
    const text = t.revokeHint(lease.username || lease.id, engine);
    if (!(await confirm({ title: t.revokeTitle, text, action: t.revoke }))) return;
    const action = await revocationOf(lease.id);
    if (!action) throw new Error(credentials.lease.mayNotEnd);
    await action();
    listing.rows.value = listing.rows.peek().filter(({ id }) => id !== lease.id);
    toast(t.revoked);
  };
  const renew = async (/** @type {Lease} */ { id }) => {
    const { body } = await write('sys/leases/renew', { lease_id: id });
    const end = new Date(Date.now() + body.lease_duration * 1000).toISOString();
    listing.rows.value = listing.rows.peek().map((one) => (one.id === id ? { ...one, expire_time: end } : one));
    if (!body.warnings?.length) toast(credentials.lease.renewed);
  };
  const revokeAll = async () => {
    if (!(await confirm({ title: t.revokeAllTitle(folder), text: t.revokeAllHint, action: t.revokeAll }))) return;
    await write(`sys/leases/revoke-prefix/${folder.slice(0, -1)}`, { sync: true });
    await go(href(path), { replace: true });
    toast(t.revokedAll(folder));
  };
  const rows = () =>
    listing.rows.value
      .filter(({ id }) => id.startsWith(folder))
      .sort((one, other) => Date.parse(one.expire_time ?? '') - Date.parse(other.expire_time ?? ''));
  return page(
    {
      title: folder.slice(0, -1) || (isOwn ? t.own : t.title),
      about: isOwn ? t.aboutOwn : t.about,
      above: folder ? [[t.title, path]] : [],
      actions: [
        ageAndReload(),
        !folder && seesOthers && linkButton(isOwn ? t.all : t.own, href(path, isOwn ? {} : { own: '' })),
        // Tokens have a page of their own, and ending all of them would also end this session.
        folder &&
          !folder.startsWith('auth/') &&
          !isOwn &&
          can.revokeAll &&
          button(t.revokeAll, revokeAll, { kind: 'danger', icon: icon('trash') }),
      ],
    },
    scope === 'withoutHolders' && !folder.startsWith('auth/') && message('info', t.withoutHolders),
    () => isOwn && !rows().every(mayRevoke) && message('info', credentials.lease.mayNotEnd),
    inventoryTable({
      listing,
      rows,
      filter: t.filter,
      words: (lease) => [lease.id, lease.holder, lease.person, lease.entity_id, lease.username],
      none: empty({
        icon: 'history',
        title: t.none,
        text: t.noneHint,
        action: linkButton(t.toCredentials, href('credentials/')),
      }),
      columns: [
        {
          label: t.name,
          sort: ({ id }) => id,
          content: (lease) =>
            withDetail(
              isOwn ? roleOf(lease) : h('a', { href: href(path, { in: `${roleOf(lease)}/` }) }, roleOf(lease)),
              [nameOf(lease), lease.error && h('div', { class: 'caution' }, lease.error)],
            ),
        },
        {
          label: t.holder,
          sort: ({ person, holder }) => person || holder || '',
          content: ({ person, holder, entity_id: id }) =>
            id && can.people
              ? h('a', { href: href(`access/people/${id}`) }, person || holder || id)
              : person || holder || '–',
        },
        textColumn(t.user, (lease) => lease.username),
        timeColumn(t.issued, (lease) => lease.issue_time),
        timeColumn(t.ends, (lease) => lease.expire_time),
        {
          label: inventories.actions,
          isActions: true,
          content: (lease) => [
            isOwn &&
              can.renew &&
              lease.renewable &&
              lease.state === 'active' &&
              button(credentials.lease.renew, () => renew(lease), { kind: 'quiet', name: t.renewOf(nameOf(lease)) }),
            mayRevoke(lease) &&
              button(t.revoke, () => revoke(lease), { kind: 'quiet danger', name: t.revokeOf(nameOf(lease)) }),
          ],
        },
      ],
    }),
  );
}
