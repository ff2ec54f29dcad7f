// The requests that wait for this person or for others, and the access that the person can ask for.

import { HeldError, request, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { go } from '../../lib/router.js';
import { requester, statusBadge, subject } from '../../parts/approvals/requests.js';
import { openDialog } from '../../parts/dialog.js';
import { button, field, form } from '../../parts/fields.js';
import { objectList } from '../../parts/forms/object-list.js';
import { ageAndReload, live } from '../../parts/live.js';
import { badges, page, section } from '../../parts/page.js';
import { empty } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { duration, time } from '../../parts/time.js';
import { texts } from '../../texts.js';
import { approvals as t } from '../../texts/approvals.js';

/** @typedef {import('../../parts/approvals/requests.js').HeldRequest} HeldRequest */
/**
 * @typedef {{ name: string, policies: string[], approver_groups: string[], approvals: number, ttl: number,
 *   max_ttl: number }} Role
 */

export const path = 'approvals';
export const title = () => t.title;

/** @param {unknown} _place @param {AbortSignal} signal */
export const load = (_place, signal) => readState(signal);

/** @param {AbortSignal} signal @returns {Promise<[HeldRequest[], Role[]]>} */
async function readState(signal) {
  const entries = async (/** @type {string} */ list) => {
    const { data } = await request('LIST', list, { signal, accept: [404] });
    return (data?.keys ?? []).map((/** @type {string} */ name) => ({ ...data.key_info[name], name }));
  };
  return Promise.all([entries('sys/control-group/requests'), entries('sys/access/request')]);
}

/** @param {{ data: [HeldRequest[], Role[]] }} shown */
export function render({ data }) {
  const { readAt, problem, part } = live(data, readState);
  return page(
    { title: t.title, about: t.about, actions: ageAndReload(readAt) },
    problem,
    part(
      ([requests]) => requests.length === 0,
      (isEmpty) => isEmpty && empty({ icon: 'check', title: t.none, text: t.noneHint }),
    ),
    part(
      ([requests]) => requests.filter(({ own }) => !own),
      (rows) => requestTable(t.ofOthers, rows),
    ),
    part(
      ([requests]) => requests.filter(({ own }) => own),
      (rows) => requestTable(t.own, rows),
    ),
    part(
      ([, roles]) => roles,
      (roles) => roles.length > 0 && section(t.access, roleTable(roles)),
    ),
    objectList({ path: 'sys/access/roles/', title: t.roles, about: t.rolesHint, newLabel: t.newRole }),
  );
}

/** @param {string} heading @param {HeldRequest[]} rows */
const requestTable = (heading, rows) =>
  rows.length > 0 &&
  section(
    heading,
    table({
      rows,
      columns: [
        {
          label: t.what,
          sort: subject,
          content: (row) => h('a', { href: href(`approvals/${row.accessor}`) }, subject(row)),
        },
        { label: t.who, sort: requester, content: requester },
        { label: t.reason, content: ({ reason }) => reason || '–' },
        { label: t.asked, sort: (row) => Date.parse(row.creation_time), content: (row) => time(row.creation_time) },
        { label: t.state, content: statusBadge },
      ],
    }),
  );

/** @param {Role[]} rows */
const roleTable = (rows) =>
  table({
    rows,
    columns: [
      { label: t.role, content: ({ name }) => name },
      { label: t.policies, content: ({ policies }) => badges(policies) },
      { label: t.duration, content: ({ ttl }) => duration(ttl) },
      { label: t.approvers, content: (role) => t.needed(role.approvals, role.approver_groups) },
      {
        label: t.request,
        isActions: true,
        content: (role) => button(t.request, () => ask(role), { name: t.requestOf(role.name) }),
      },
    ],
  });

/** @param {Role} role */
const ask = (role) =>
  openDialog(t.requestOf(role.name), (close) => {
    const submit = async (/** @type {Record<string, string>} */ { reason, ttl }) => {
      try {
        await write(`sys/access/request/${role.name}`, { reason, ttl: ttl.trim() || undefined }, { isNew: true });
      } catch (error) {
        if (!(error instanceof HeldError)) throw error;
        close();
        await go(href(`approvals/${error.accessor}`));
      }
    };
    return form(
      { label: t.send, submit, more: button(texts.cancel, () => close()) },
      field(t.reason, { name: 'reason', required: true, autofocus: true, hint: t.reasonHint }),
      field(t.duration, { name: 'ttl', hint: t.durationHint(duration(role.ttl), duration(role.max_ttl || role.ttl)) }),
    );
  });
