// The certificate authorities, and the certificates that they have issued.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { button, linkButton } from '../../parts/fields.js';
import { revokeCertificate, showCertificate } from '../../parts/inventories/certificate-actions.js';
import { assess, withoutCopies } from '../../parts/inventories/certificate-states.js';
import { certificates } from '../../parts/inventories/certificates.js';
import { inventoryTable, stateBadge, timeColumn, withDetail } from '../../parts/inventories/inventory-table.js';
import { mounts } from '../../parts/mounts/mounts.js';
import { page, section } from '../../parts/page.js';
import { empty } from '../../parts/states.js';
import { time } from '../../parts/time.js';
import { toast } from '../../parts/toast.js';
import { inventories } from '../../texts/inventories.js';

/** @typedef {import('../../parts/inventories/certificate-states.js').Assessed} Assessed */

export const path = 'inventory/certificates';

const t = inventories.certificates;
export const title = () => t.title;

/** The right to revoke has the path of its engine as its name. @returns {Promise<import('../../lib/rights.js').Needs>} */
export async function needs() {
  const engines = (await mounts()).filter(({ type }) => type === 'pki');
  return {
    ...Object.fromEntries(engines.map(({ path }) => [path, [`${path}revoke`, 'update']])),
    setUp: ['sys/mounts/pki', 'update'],
  };
}

/** @param {unknown} _place @param {AbortSignal} signal */
export const load = (_place, signal) => certificates(signal);

/** @param {{ data: Awaited<ReturnType<typeof load>>, can: Record<string, boolean> }} shown */
export function render({ data: listing, can }) {
  const issuers = assess(withoutCopies(listing.rows.peek().filter((one) => one.issuer_id)), Date.now());
  const revoke = async (/** @type {Assessed} */ which) => {
    const moment = await revokeCertificate(which);
    if (!moment) return;
    listing.rows.value = listing.rows
      .peek()
      .map((one) =>
        one.mount === which.mount && one.serial_number === which.serial_number
          ? { ...one, revocation_time: moment }
          : one,
      );
    toast(t.revoked(which.name));
  };
  const issued = inventoryTable({
    listing,
    rows: () =>
      assess(
        listing.rows.value.filter((one) => !one.issuer_id && !one.is_issuer),
        Date.now(),
      ),
    filter: t.filter,
    period: {
      label: inventories.endsWithin,
      includes: (one, span) => Date.parse(one.not_after) > Date.now() && Date.parse(one.not_after) < Date.now() + span,
    },
    // OpenSSL prints serial numbers without colons.
    words: (one) => [
      one.name,
      ...one.alt_names,
      one.issuer,
      one.mount,
      one.serial_number,
      one.serial_number.replaceAll(':', ''),
    ],
    none: empty({
      icon: 'certificate',
      title: t.none,
      text: listing.isPartial.peek() ? t.forbidden : t.noneHint,
      action: !issuers.length && can.setUp && linkButton(t.setUp, href('setup/guides/ca'), { kind: 'primary' }),
    }),
    columns: [
      {
        label: t.name,
        sort: ({ name }) => name,
        content: (one) => withDetail(opener(one), t.otherNames(one.alt_names.filter((name) => name !== one.name))),
      },
      timeColumn(t.expires, (one) => one.not_after),
      {
        label: t.issuer,
        sort: ({ issuer }) => issuer,
        content: ({ issuer, mount }) => h('span', null, issuer, ' ', h('span', { class: 'muted' }, mount)),
      },
      {
        label: t.serial,
        content: ({ serial_number: serial }) => h('code', { title: serial }, serial.replace(/^(.{11}).+/, '$1…')),
      },
      {
        label: inventories.actions,
        isActions: true,
        content: (one) =>
          can[one.mount] &&
          !['revoked', 'expired'].includes(one.state) &&
          button(t.revoke, () => revoke(one), { kind: 'quiet danger', name: t.revokeOf(one.name) }),
      },
    ],
  });
  return page(
    {
      title: t.title,
      about: t.about,
      actions: [
        issuers.length > 0 && linkButton(t.issue, href('credentials/'), { kind: 'primary', icon: icon('plus') }),
      ],
    },
    issuers.length
      ? [section(t.authorities, h('div', { class: 'cards' }, ...issuers.map(authority))), section(t.issued, issued)]
      : issued,
  );
}

/** @param {Assessed} one */
const opener = (one) => button(one.name, () => showCertificate(one), { kind: 'opener' });

/** @param {Assessed} one */
function authority(one) {
  const notes = [
    one.is_self_issued ? t.root : t.signedBy(one.issuer),
    one.mount + one.issuer_name,
    one.is_default && t.isDefault,
    !one.has_key && t.noKey,
  ];
  return h(
    'div',
    { class: 'card stack tight' },
    h(
      'div',
      { class: 'row fixed' },
      h('span', { class: 'tile' }, icon('certificate')),
      withDetail(opener(one), notes.filter(Boolean).join(' · ')),
    ),
    h(
      'div',
      { class: 'row' },
      stateBadge(one.state),
      h('span', { class: 'small muted' }, t.expires, ': ', time(one.not_after)),
    ),
  );
}
