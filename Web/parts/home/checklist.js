// The first steps with a new server, and which of them are done.

import { read, request } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href, namespace } from '../../lib/paths.js';
import { rights } from '../../lib/rights.js';
import { guides } from '../../texts/guides.js';
import { home as t } from '../../texts/home.js';
import { attempt, busy } from '../fields.js';
import { addressOfGuide, allowedGuides } from '../guides/guide-cards.js';
import { section } from '../page.js';
import { firstToken } from './first-token.js';
import { rootSteps } from './root-steps.js';

/**
 * @typedef {{ title: string, about: string, isDone: boolean, address?: string, open?: () => Promise<unknown> }} Step
 *   It leads to a page, opens a dialog, or cannot be taken now.
 */

const SCHEDULES = 'sys/storage/raft/snapshot-auto/config/';

/** What the line of health warns about on a new server. @param {AbortSignal} signal @returns {Promise<Step[]>} */
async function safeguards(signal) {
  // Only the root namespace has audit devices and snapshots.
  if (namespace) return [];
  const can = await rights({
    audit: ['sys/audit', 'read'],
    auditSudo: ['sys/audit', 'sudo'],
    schedules: [SCHEDULES, 'list'],
    schedulesSudo: [SCHEDULES, 'sudo'],
  });
  const [devices, schedules] = await Promise.all([
    can.audit && can.auditSudo && read('sys/audit', { signal }),
    can.schedules && can.schedulesSudo && listSchedules(signal),
  ]);
  const { audit, snapshots } = t.safeguards;
  return [
    devices && { ...audit, address: href('operations/audit'), isDone: Object.keys(devices.data ?? {}).length > 0 },
    schedules && { ...snapshots, address: href('operations/snapshots'), isDone: schedules.data?.keys?.length > 0 },
  ].flatMap((step) => step || []);
}

/** Null for a server whose storage has no snapshots. @param {AbortSignal} signal */
async function listSchedules(signal) {
  const { body } = await read('sys/seal-status', { signal, quiet: true });
  return body.storage_type === 'raft' ? request('LIST', SCHEDULES, { signal, accept: [404] }) : null;
}

/** @param {Step} step */
function row({ title, about, address, open, isDone }) {
  const content = [
    h('span', { class: `tick${isDone ? ' done' : ''}` }, icon('check')),
    h(
      'div',
      null,
      h('b', null, title),
      h('span', { class: 'hidden-text' }, isDone ? `: ${t.done} ` : ': '),
      h('div', { class: 'small muted' }, about),
    ),
  ];
  if (address) return h('li', null, h('a', { href: address }, content));
  if (!open) return h('li', { class: 'request muted' }, content);
  const opener = h('button', { type: 'button', onclick: () => attempt(() => busy(opener, open)) }, content);
  return h('li', null, opener);
}

/** @param {string} title @param {Step[]} steps */
const draw = (title, steps) => steps.length > 0 && section(title, h('ul', { class: 'card links' }, steps.map(row)));

/** @param {string[]} types of the server's engines and auth methods @param {AbortSignal} signal @returns {Promise<Step[]>} */
async function setUpSteps(types, signal) {
  const [allowed, first] = await Promise.all([allowedGuides(), safeguards(signal)]);
  return [
    ...first,
    ...allowed.map(([id, type]) => ({ ...guides[id], address: addressOfGuide(id), isDone: types.includes(type) })),
  ];
}

/**
 * @param {{ types: string[], isNew: boolean, hasRootToken: boolean }} server `types` of its engines and auth methods
 * @param {AbortSignal} signal
 * @returns {Promise<() => import('../../lib/dom.js').Child>}
 */
export async function checklist({ types, isNew, hasRootToken }, signal) {
  const first = hasRootToken ? await rootSteps(signal) : [];
  // The administrator's login adds an auth method, which must not end the checklist that asked for it.
  const others = isNew || (first.length > 0 && firstToken()) ? await setUpSteps(types, signal) : [];
  return () => [draw(t.rootSteps.title, first), draw(t.guides, others)];
}
