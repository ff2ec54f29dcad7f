// A TLS certificate with its private key.

import { write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { signal } from '../../lib/signals.js';
import { credentials } from '../../texts/credentials.js';
import { countdown } from './countdown.js';
import { confirm } from '../dialog.js';
import { download } from '../download.js';
import { button, field, form } from '../fields.js';
import { facts } from '../page.js';
import { message } from '../states.js';
import { valueRow } from '../value-row.js';

const t = credentials.certificate;

/** @param {import('./credentials.js').Role} role @param {any} _settings @param {Record<string, boolean>} can */
export function certificate({ api, mount }, _settings, can) {
  const result = signal(/** @type {any} */ (null));
  const isRevoked = signal(false);
  const again = () => {
    isRevoked.value = false;
    result.value = null;
  };
  return h('div', null, () =>
    result.value
      ? h(
          'div',
          { class: 'stack wide' },
          () => isRevoked.value && message('info', t.revoked),
          issued(result.value, can.revokeCertificate && revocation(mount.path, result.value, isRevoked)),
          h('div', null, button(t.again, again, { icon: icon('plus') })),
        )
      : form(
          {
            label: t.action,
            submit: async ({ name, others, ttl }) => {
              if (!name.trim()) throw new Error(t.noName);
              const body = {
                common_name: name.trim(),
                alt_names: others.trim() || undefined,
                ttl: ttl.trim() || undefined,
              };
              result.value = { ...(await write(api, body)).data, name: name.trim(), from: Date.now() };
            },
          },
          field(t.commonName, { name: 'name', hint: t.commonNameHint, autofocus: true }),
          h(
            'div',
            { class: 'pair' },
            field(t.others, { name: 'others', hint: t.othersHint }),
            field(credentials.ttl, { name: 'ttl', hint: credentials.ttlHint }),
          ),
        ),
  );
}

/** @param {any} made @param {import('../../lib/dom.js').Child} revoke */
function issued(
  {
    certificate: own,
    ca_chain: chain,
    issuing_ca: issuer,
    private_key: key,
    serial_number: serial,
    expiration,
    name,
    from,
  },
  revoke,
) {
  const above = (chain ?? [issuer]).filter(Boolean).join('\n');
  const all = [key, own, above].filter(Boolean).join('\n');
  return h(
    'div',
    { class: 'card stack' },
    countdown({ from, to: expiration * 1000, label: t.left, ended: t.ended }),
    facts([
      [t.commonName, name],
      [t.serial, h('code', null, serial)],
    ]),
    h(
      'div',
      { class: 'values' },
      valueRow(t.certificate, own).element,
      above && valueRow(t.chain, above).element,
      key && valueRow(t.key, key).element,
    ),
    h('p', { class: 'small muted' }, credentials.once),
    h(
      'div',
      { class: 'row' },
      button(t.download, () => download(`${name.replace(/^\*/, 'wildcard')}.pem`, all), { kind: 'primary' }),
      revoke,
    ),
  );
}

/** @param {string} mount @param {any} made @param {import('../../lib/signals.js').Signal<boolean>} isRevoked */
const revocation = (mount, { serial_number: serial }, isRevoked) =>
  button(
    t.revoke,
    async () => {
      if (!(await confirm({ title: t.revokeTitle, text: t.revokeHint, action: t.revoke }))) return;
      await write(`${mount}revoke`, { serial_number: serial });
      isRevoked.value = true;
    },
    { kind: 'danger' },
  );
