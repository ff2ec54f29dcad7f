// The forms that use a transit key.

import { write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { signal } from '../../lib/signals.js';
import { tools } from '../../texts/tools.js';
import { command } from '../command.js';
import { check, field, form, select } from '../fields.js';
import { message } from '../states.js';
import { valueRow } from '../value-row.js';
import { fromBase64, readableText, toBase64 } from './bytes.js';

/** @typedef {import('../../lib/dom.js').Child} Child */
/** @typedef {import('./transit-keys.js').Key} Key */
/** @typedef {Record<string, string>} Typed */
/**
 * @typedef {object} Operation
 * @property {string} route between the mount and the key's name
 * @property {string} label
 * @property {(key: Key) => boolean} isSupported
 * @property {(key: Key | null) => Child} fields Without the key's properties, all that any key may need.
 * @property {(typed: Typed) => Record<string, string>} body
 * @property {(data: Record<string, string>) => Child} result
 */

const t = tools.operations;
const HASHES = ['sha2-256', 'sha2-384', 'sha2-512', 'sha3-256', 'sha3-384', 'sha3-512'];

/** @param {string} label @param {string} name */
const area = (label, name) =>
  field(label, {
    control: h('textarea', { name, class: 'mono', required: true, spellcheck: 'false', autocomplete: 'off' }),
  });
/** @param {string} label @param {string} name @param {string[]} values */
const choice = (label, name, values) =>
  field(label, {
    control: select(
      values.map((value) => [value, value]),
      { name },
    ),
  });
/** @param {string} label */
const dataField = (label) => [area(label, 'data'), check(t.isBase64, { name: 'isBase64' })];
/** @param {Key | null} key */
const contextField = (key, required = Boolean(key)) =>
  (!key || key.derived) && field(t.context, { name: 'context', required, hint: t.contextHint });
/** @param {Key | null} key */
const paddingField = (key) => (!key || key.type.startsWith('rsa')) && choice(t.padding, 'padding', ['pss', 'pkcs1v15']);
const hashField = () => choice(t.hash, 'hash', HASHES);

/** @param {Typed} typed */
const dataOf = ({ data, isBase64 }) => (isBase64 ? data.replace(/\s/g, '') : toBase64(data));
/** @param {Typed} typed */
const signed = (typed) => ({ input: dataOf(typed), hash_algorithm: typed.hash, signature_algorithm: typed.padding });
/** A result that is no secret. @param {string} label @param {string} text */
const output = (label, text) => h('div', { class: 'stack tight' }, h('b', null, label), command(text, label));
/** @param {Key} key */
const encrypts = (key) => key.supports_encryption;
/** @param {Key} key */
const hasCMAC = (key) => key.type.endsWith('-cmac');

/** @param {Key | null} key @returns {[field: string, label: string][]} */
function proofsOf(key) {
  /** @type {Record<string, boolean>} */
  const offered = { signature: !key || key.supports_signing, cmac: !key || hasCMAC(key), hmac: true };
  return Object.entries(t.proofs).filter(([name]) => offered[name]);
}

/** @type {Operation[]} */
export const OPERATIONS = [
  {
    route: 'encrypt',
    label: t.encrypt,
    isSupported: encrypts,
    fields: (key) => [dataField(t.plaintext), contextField(key)],
    body: (typed) => ({ plaintext: dataOf(typed) }),
    result: ({ ciphertext }) => output(t.ciphertext, ciphertext),
  },
  {
    route: 'decrypt',
    label: t.decrypt,
    isSupported: encrypts,
    fields: (key) => [area(t.ciphertext, 'ciphertext'), contextField(key)],
    body: ({ ciphertext }) => ({ ciphertext: ciphertext.trim() }),
    result({ plaintext }) {
      const text = readableText(fromBase64(plaintext));
      return valueRow(text === null ? t.binary : t.plaintext, text ?? plaintext).element;
    },
  },
  {
    route: 'rewrap',
    label: t.rewrap,
    isSupported: encrypts,
    fields: (key) => [h('p', { class: 'muted' }, t.rewrapAbout), area(t.ciphertext, 'ciphertext'), contextField(key)],
    body: ({ ciphertext }) => ({ ciphertext: ciphertext.trim() }),
    result: ({ ciphertext }) => output(t.newCiphertext, ciphertext),
  },
  {
    route: 'datakey/plaintext',
    label: t.dataKey,
    isSupported: encrypts,
    fields: (key) => [
      h('p', { class: 'muted' }, t.dataKeyAbout),
      choice(t.bits, 'bits', ['256', '128', '512']),
      contextField(key),
    ],
    body: ({ bits }) => ({ bits }),
    result: ({ plaintext, ciphertext }) => [valueRow(t.plainKey, plaintext).element, output(t.ciphertext, ciphertext)],
  },
  {
    route: 'sign',
    label: t.sign,
    isSupported: (key) => key.supports_signing,
    fields: (key) => [
      dataField(t.input),
      (!key || /^(rsa|ecdsa)/.test(key.type)) && hashField(),
      paddingField(key),
      contextField(key),
    ],
    body: signed,
    result: ({ signature }) => output(t.proofs.signature, signature),
  },
  {
    route: 'cmac',
    label: t.proofs.cmac,
    isSupported: hasCMAC,
    fields: () => dataField(t.input),
    body: (typed) => ({ input: dataOf(typed) }),
    result: ({ cmac }) => output(t.proofs.cmac, cmac),
  },
  {
    route: 'hmac',
    label: t.proofs.hmac,
    isSupported: () => true,
    fields: () => [dataField(t.input), hashField()],
    body: (typed) => ({ input: dataOf(typed), algorithm: typed.hash }),
    result: ({ hmac }) => output(t.proofs.hmac, hmac),
  },
  {
    route: 'verify',
    label: t.verify,
    isSupported: () => true,
    fields: (key) => [
      dataField(t.input),
      area(t.proof, 'proof'),
      h(
        'div',
        { class: 'pair' },
        field(t.kind, { control: select(proofsOf(key), { name: 'kind' }) }),
        hashField(),
        paddingField(key),
      ),
      // An HMAC takes no context.
      (!key || key.supports_signing) && contextField(key, false),
    ],
    body: (typed) => ({ ...signed(typed), algorithm: typed.hash, [typed.kind]: typed.proof.trim() }),
    result: ({ valid }) => (valid ? message('good', t.valid) : message('error', t.invalid)),
  },
];

/** @param {Operation} operation @param {string} path @param {Key | null} key */
export function operationForm({ route, label, fields, body, result }, path, key) {
  const data = signal(/** @type {Record<string, string> | null} */ (null));
  // A result must never stand beside another input than its own.
  let edits = 0;
  const outdate = () => {
    edits += 1;
    data.value = null;
  };
  const submit = async (/** @type {Typed} */ typed) => {
    outdate();
    const sent = edits;
    const answer = await write(path, { ...body(typed), context: typed.context ? toBase64(typed.context) : undefined });
    if (edits === sent) data.value = answer.data;
  };
  return h(
    'div',
    { class: 'stack', oninput: outdate },
    form({ label: t.actions[route] ?? label, submit }, fields(key)),
    h('div', { class: 'stack', role: 'status' }, () => data.value && result(data.value)),
  );
}
