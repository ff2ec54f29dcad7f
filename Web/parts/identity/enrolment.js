// Gives a person the key of a TOTP method, and takes it away.

import { write } from '../../lib/api.js';
import { h, listen } from '../../lib/dom.js';
import { readIfAllowed } from '../../lib/rights.js';
import { refresh } from '../../lib/router.js';
import { identity } from '../../texts/identity.js';
import { confirm } from '../confirm.js';
import { openDialog } from '../dialog.js';
import { button } from '../fields.js';
import { message } from '../states.js';
import { toast } from '../toast.js';
import { valueRow } from '../value-row.js';
import { listIfAllowed, withEntity } from './directory.js';
import { nameOf } from './identity.js';

/** @typedef {{ id: string, name: string, type: string, issuer?: string }} Method */
/** @typedef {import('./identity.js').Entity} Entity */
/** @typedef {import('./lockout.js').Enrolments} Enrolments */

const t = identity.mfa;
const TOTP = 'identity/mfa/method/totp';

/** @type {import('../../lib/rights.js').Needs} */
export const ENROLMENT_NEEDS = {
  enrol: [`${TOTP}/admin-generate`, 'update'],
  reset: [`${TOTP}/admin-destroy`, 'update'],
};

/** A name is optional. @param {Omit<Method, 'type'>} method */
export const methodName = ({ id, name, issuer }) => name || issuer || id;

/** @param {AbortSignal} [signal] @returns {Promise<Method[]>} */
export async function mfaMethods(signal) {
  /** @type {Method[] | null} */
  const methods = await listIfAllowed('identity/mfa/method', signal);
  return (methods ?? []).map((method) => ({ ...method, name: methodName(method) }));
}

/** @param {AbortSignal} [signal] @returns {Promise<Enrolments | null>} */
export async function loadEnrolments(signal) {
  /** @type {{ entity_ids: Record<string, string[]> } | null} */
  const data = await readIfAllowed('identity/mfa/enrolments', signal);
  return data && Object.fromEntries(Object.entries(data.entity_ids).map(([method, ids]) => [method, new Set(ids)]));
}

/** @param {boolean | undefined} isEnrolled */
export const enrolmentBadge = (isEnrolled) =>
  h(
    'span',
    { class: isEnrolled ? 'badge good' : 'badge' },
    isEnrolled === undefined ? t.unknown : isEnrolled ? t.enrolled : t.notEnrolled,
  );

/** It leaves the screen when values are masked, at the end of a session. @param {string} png in base64 */
function qrCode(png) {
  const image = h('img', { class: 'qr-code', src: `data:image/png;base64,${png}`, alt: t.qrCode });
  listen(window, 'coffer-mask', () => image.remove());
  return image;
}

/** @param {string} methodId @param {Entity} [entity] without one, the person who is logged in */
export async function enrol(methodId, entity) {
  const body = { method_id: methodId, entity_id: entity?.id };
  const { data } = await write(`${TOTP}/${entity ? 'admin-generate' : 'generate'}`, body, { showsWarnings: true });
  if (!data?.url) throw new Error(t.alreadyEnrolled);
  await openDialog(
    entity ? t.keyOf(nameOf(entity)) : t.ownKey,
    (close) => [
      h('p', null, data.barcode ? t.scan : t.enter),
      data.barcode && qrCode(data.barcode),
      h(
        'div',
        null,
        valueRow(t.key, new URL(data.url).searchParams.get('secret')).element,
        valueRow(t.url, data.url).element,
      ),
      message('warning', t.once),
      h(
        'div',
        null,
        button(t.done, () => close(), { kind: 'primary' }),
      ),
    ],
    { isFirm: true },
  );
}

/**
 * Whether an entity is enrolled in a method, with the button that changes this.
 * @param {Entity} entity @param {Method} method
 * @param {import('../../lib/signals.js').Signal<Enrolments | null>} enrolments is read again after a change
 * @param {Record<string, boolean>} can the answers to `ENROLMENT_NEEDS`
 */
export function enrolmentState(entity, method, enrolments, can) {
  const name = nameOf(entity);
  const reset = async () => {
    if (!(await confirm({ title: t.resetTitle(name), text: t.resetHint, action: t.reset }))) return;
    await write(`${TOTP}/admin-destroy`, { method_id: method.id, entity_id: entity.id });
    toast(t.wasReset(name));
  };
  const begin = async () => {
    await enrol(method.id, await withEntity(entity));
    if (!entity.id) refresh();
  };
  const action = (/** @type {string} */ label, /** @type {() => Promise<void>} */ change) =>
    button(label, () => change().finally(async () => (enrolments.value = await loadEnrolments())), {
      kind: 'link',
      name: `${label}: ${name}, ${method.name}`,
    });
  return h('span', { class: 'row' }, () => {
    const isEnrolled = enrolments.value?.[method.id]?.has(entity.id);
    return [
      enrolmentBadge(isEnrolled),
      can.enrol && isEnrolled !== true && action(t.enrol, begin),
      can.reset && isEnrolled !== false && action(t.reset, reset),
    ];
  });
}
