// The first steps with a new server, and which of them are done.

import { read, request } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href, namespace } from '../../lib/paths.js';
import { rights } from '../../lib/rights.js';
import { person } from '../../lib/session.js';
import { guides } from '../../texts/guides.js';
import { home as t } from '../../texts/home.js';
import { addressOfGuide, allowedGuides } from '../guides/guide-cards.js';
import { section } from '../page.js';

/** @typedef {{ title: string, about: string, address: string, isDone: boolean }} Step */

const SCHEDULES = 'sys/storage/raft/snapshot-auto/config/';

/** What the line of health warns about on a new server. @param {AbortSignal} signal @returns {Promise<Step[]>} */
async function safeguards(signal) {
  // Only the root namespace has audit devices and snapshots.
  if (namespace) return [];
  const can = await rights({
    people: ['identity/entity', 'update'],
    audit: ['sys/audit', 'read'],
    auditSudo: ['sys/audit', 'sudo'],
    schedules: [SCHEDULES, 'list'],
    schedulesSudo: [SCHEDULES, 'sudo'],
  });
  const [devices, schedules] = await Promise.all([
    can.audit && can.auditSudo && read('sys/audit', { signal }),
    can.schedules && can.schedulesSudo && listSchedules(signal),
  ]);
  const { login, audit, snapshots } = t.safeguards;
  const isRoot = person.peek()?.policies.includes('root');
  return [
    can.people && { ...login, address: href('access/people', { add: '' }), isDone: !isRoot },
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
const row = ({ title, about, address, isDone }) =>
  h(
    'li',
    null,
    h(
      'a',
      { href: address },
      h('span', { class: `tick${isDone ? ' done' : ''}` }, icon('check')),
      h(
        'div',
        null,
        h('b', null, title),
        h('span', { class: 'hidden-text' }, isDone ? `: ${t.done} ` : ': '),
        h('div', { class: 'small muted' }, about),
      ),
    ),
  );

/**
 * @param {string[]} types of the server's engines and auth methods
 * @param {AbortSignal} signal
 * @returns {Promise<() => import('../../lib/dom.js').Child>}
 */
export async function checklist(types, signal) {
  const [allowed, first] = await Promise.all([allowedGuides(), safeguards(signal)]);
  const steps = [
    ...first,
    ...allowed.map(([id, type]) => ({ ...guides[id], address: addressOfGuide(id), isDone: types.includes(type) })),
  ];
  return () => steps.length > 0 && section(t.guides, h('ul', { class: 'card links' }, steps.map(row)));
}
