// A TLS certificate: with a new private key, or for a certificate signing request.

import { ApiError, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { guardWith } from '../../lib/router.js';
import { effect, signal } from '../../lib/signals.js';
import { credentials } from '../../texts/credentials.js';
import { confirm } from '../confirm.js';
import { button, errorText, field, form, select } from '../fields.js';
import { secondsOf } from '../forms/durations.js';
import { pemButton, revokeCertificate } from '../inventories/certificate-actions.js';
import { badges, facts } from '../page.js';
import { message } from '../states.js';
import { duration, exactTime } from '../time.js';
import { valueRow } from '../value-row.js';
import { allowedNames, alternativeNames, exampleName } from './certificate-names.js';
import { countdown } from './countdown.js';
import { requestedTTL } from './ttl.js';

/** @typedef {import('./credentials.js').Role} Role */
/** @typedef {import('./certificate-names.js').Settings} Settings */
/**
 * @typedef {{ certificate: string, ca_chain?: string[], issuing_ca: string, private_key?: string,
 *   serial_number: string, expiration: number, name: string, warnings: string[], seconds: number }} Issued `name` is
 *   empty for a CSR. `seconds` is the lifetime that was asked for, or 0.
 */

const t = credentials.certificate;
/** In seconds, between the browser and the server. */
const CLOCK_ERROR = 300;

/** @param {Role} role @param {Settings | null} settings @param {Record<string, boolean>} can */
export function certificate(role, settings, can) {
  const result = signal(/** @type {Issued | null} */ (null));
  const hasUnsavedKey = signal(false);
  effect(() => guardWith(hasUnsavedKey.value ? () => confirm(t.leave) : null));
  const show = (/** @type {Issued | null} */ made) => {
    hasUnsavedKey.value = Boolean(made?.private_key);
    result.value = made;
  };
  const again = async () => {
    if (!hasUnsavedKey.peek() || (await confirm(t.leave))) show(null);
  };
  return h('div', { class: 'stack wide' }, () =>
    result.value
      ? [
          warningsOf(result.value),
          issued(role, result.value, can.revokeCertificate, () => (hasUnsavedKey.value = false)),
          h('div', null, button(t.again, again, { icon: icon('plus') })),
        ]
      : [limits(settings), requestForm(role, settings, can.signRequest, show)],
  );
}

/** The server's words about a shorter lifetime are in hours, and name its fields. @param {Issued} made */
function warningsOf({ warnings, seconds, expiration }) {
  const drawn = warnings.map((warning) => message('warning', warning));
  if (expiration + CLOCK_ERROR >= Date.now() / 1000 + seconds || !seconds) return drawn;
  return [
    message('warning', t.shortened(duration(seconds), exactTime(expiration * 1000))),
    drawn.length > 0 && h('details', { class: 'fold' }, h('summary', null, t.serverWarnings), drawn),
  ];
}

/** @param {Settings | null} role */
const limits = (role) =>
  role
    ? facts([
        [t.allowed, badges(allowedNames(role))],
        [t.defaultTTL, role.ttl > 0 && duration(role.ttl)],
        [t.maxTTL, role.max_ttl > 0 ? duration(role.max_ttl) : t.engineLimit],
        [t.keyType, `${role.key_type.toUpperCase()} ${role.key_bits || ''}`],
      ])
    : h('p', { class: 'muted' }, t.unknownLimits);

/** @param {Role} role @param {Settings | null} settings @param {boolean} maySign @param {(made: Issued) => void} done */
function requestForm({ mount, name: role, kind }, settings, maySign, done) {
  const hasRequest = signal(kind === 'request');
  const problem = signal({ name: '', text: '' });
  const errorOf = (/** @type {string} */ name) => () => (problem.value.name === name ? problem.value.text : '');
  /** @param {Record<string, string>} typed @param {HTMLFormElement} element */
  async function submit({ common_name: typedName, alt_names: others, ttl, csr }, element) {
    const refuse = (/** @type {string} */ name, /** @type {string} */ text) => {
      problem.value = { name, text };
      element[name].focus();
    };
    problem.value = { name: '', text: '' };
    const name = typedName.trim();
    if (hasRequest.peek()) {
      if (csr.includes('PRIVATE KEY')) return refuse('csr', t.isPrivate);
      if (!csr.includes('CERTIFICATE REQUEST-----')) return refuse('csr', t.noRequest);
    } else if (!name && settings?.require_cn) return refuse('common_name', t.noName);
    try {
      const body = {
        common_name: name || undefined,
        ...alternativeNames(others),
        ttl: requestedTTL(ttl),
        csr: csr?.trim(),
      };
      const { data, warnings } = await write(`${mount.path}${csr ? 'sign' : 'issue'}/${role}`, body, {
        showsWarnings: true,
      });
      done({ ...data, name: csr ? '' : name, warnings, seconds: secondsOf(ttl) ?? 0 });
    } catch (error) {
      const wrong = error instanceof RangeError ? 'ttl' : error instanceof ApiError ? error.field : '';
      if (!wrong || !element.elements.namedItem(wrong)) throw error;
      // The server has taken the names from the request.
      refuse(csr && !element[wrong].value && wrong !== 'ttl' ? 'csr' : wrong, errorText(error));
    }
  }
  return form(
    { label: t.action, submit },
    kind === 'certificate' &&
      maySign &&
      field(t.keySource, {
        control: select(
          [
            ['', t.newKey],
            ['csr', t.ownKey],
          ],
          { onchange: () => (hasRequest.value = !hasRequest.peek()) },
        ),
      }),
    () =>
      hasRequest.value &&
      field(t.request, {
        control: h('textarea', { name: 'csr', rows: 6, class: 'mono', spellcheck: 'false' }),
        hint: t.requestHint,
        error: errorOf('csr'),
      }),
    field(t.commonName, {
      name: 'common_name',
      hint: () => (hasRequest.value ? t.namesFromRequest : t.commonNameHint(exampleName(settings))),
      error: errorOf('common_name'),
      autofocus: true,
    }),
    h(
      'div',
      { class: 'pair' },
      field(t.others, { name: 'alt_names', hint: t.othersHint, error: errorOf('alt_names') }),
      field(credentials.ttl, { name: 'ttl', hint: credentials.ttlHint, error: errorOf('ttl') }),
    ),
  );
}

/**
 * @param {Role} role
 * @param {Issued} made
 * @param {boolean} mayRevoke
 * @param {() => void} release called when the private key is downloaded, or of no use any more
 */
function issued(role, made, mayRevoke, release) {
  const isRevoked = signal(false);
  const name = made.name || role.name;
  const chain = (made.ca_chain ?? [made.issuing_ca]).join('\n');
  const parts = [
    [t.certificate, `${name}.crt`, made.certificate],
    [t.chain, `${name}-chain.crt`, chain],
    [t.fullChain, `${name}-fullchain.crt`, `${made.certificate}\n${chain}`],
    [t.key, `${name}.key`, made.private_key ?? ''],
  ].filter(([, , pem]) => pem);
  const revoke = async () => {
    isRevoked.value = Boolean(await revokeCertificate({ ...made, name, mount: role.mount.path }));
    if (isRevoked.peek()) release();
  };
  const downloadButton = (/** @type {string[]} */ [what, file, pem]) => {
    const element = pemButton(t.download(what), file, pem);
    if (what === t.key) element.addEventListener('click', release);
    return element;
  };
  return h(
    'div',
    { class: 'card stack' },
    () =>
      isRevoked.value
        ? message('error', t.revoked)
        : countdown({ from: Date.now(), to: made.expiration * 1000, label: t.left, ended: t.ended }),
    facts([
      [t.commonName, made.name],
      [t.serial, h('code', null, made.serial_number)],
    ]),
    () =>
      !isRevoked.value && [
        h('div', { class: 'values' }, ...parts.map(([what, , pem]) => valueRow(what, pem).element)),
        made.private_key && h('p', { class: 'small muted' }, t.once),
        h(
          'div',
          { class: 'row' },
          ...parts.map(downloadButton),
          mayRevoke && button(t.revoke, revoke, { kind: 'danger' }),
        ),
      ],
  );
}
