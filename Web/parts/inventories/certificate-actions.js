// Shows, saves and revokes one certificate.

import { read, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { texts } from '../../texts.js';
import { inventories } from '../../texts/inventories.js';
import { copyButton } from '../clipboard.js';
import { confirm } from '../confirm.js';
import { openDialog } from '../dialog.js';
import { download } from '../download.js';
import { button } from '../fields.js';
import { badges, facts } from '../page.js';
import { exactTime } from '../time.js';
import { stateBadge } from './inventory-table.js';

const t = inventories.certificates;

/** @param {string} label @param {string} file @param {string} pem */
export const pemButton = (label, file, pem) =>
  button(label, () => download(file.replace(/^\*/, 'wildcard'), `${pem.trim()}\n`), { icon: icon('download') });

/**
 * Asks first.
 * @param {{ mount: string, name: string, serial_number: string, certificate?: string, is_ca?: boolean }} which With
 *   the certificate itself, it also works for roles that store none.
 * @returns {Promise<string | null>} the time of the revocation, if there was one
 */
export async function revokeCertificate({ mount, name, serial_number, certificate, is_ca }) {
  const question = is_ca ? { text: t.revokeCAHint(serial_number), name } : { text: t.revokeHint(serial_number) };
  if (!(await confirm({ title: t.revokeOf(name), ...question, action: t.revoke }))) return null;
  const { data } = await write(`${mount}revoke`, certificate ? { certificate } : { serial_number });
  // For an expired certificate, the server only warns.
  return data?.revocation_time_rfc3339 ?? null;
}

/** @param {import('./certificate-states.js').Assessed} one */
export async function showCertificate(one) {
  const { data } = await read(
    one.mount + (one.issuer_id ? `issuer/${one.issuer_id}/json` : `cert/${one.serial_number}`),
  );
  const exact = (/** @type {string | null} */ moment) => moment && exactTime(moment);
  void openDialog(one.name, (close) => [
    facts([
      [inventories.state, stateBadge(one.state)],
      [t.names, badges(one.alt_names)],
      [t.issuer, one.issuer],
      [t.engine, one.mount],
      [t.from, exact(one.not_before)],
      [t.expires, exact(one.not_after)],
      [inventories.states.revoked, exact(one.revocation_time)],
      [t.serial, h('code', null, one.serial_number)],
    ]),
    h(
      'div',
      { class: 'row' },
      pemButton(t.download, `${one.name}.crt`, data.certificate),
      data.ca_chain?.length > 1 && pemButton(t.downloadChain, `${one.name}-chain.crt`, data.ca_chain.join('')),
      copyButton(() => data.certificate, t.pem, { label: texts.copy(t.pem), kind: '' }),
      button(texts.close, () => close()),
    ),
  ]);
}
