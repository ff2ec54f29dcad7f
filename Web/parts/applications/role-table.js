// A list of roles, with their last logins and refusals.

import { h } from '../../lib/dom.js';
import { mountIcon } from '../../lib/icons.js';
import { applications as t } from '../../texts/applications.js';
import { bullets } from '../page.js';
import { boundsOf, filteredTable, policyBadges } from '../policies/holders.js';
import { message } from '../states.js';
import { time } from '../time.js';
import { applicationAddress } from './address.js';

/** @typedef {import('./roles.js').Role} Role */
/** @typedef {import('../table.js').Column<Role>} Column */

/** @param {{ time: string } | null | undefined} event */
const momentOf = (event) => Date.parse(event?.time ?? '') || 0;

/** A refusal before the last login may be repaired. @param {Role} role */
export const isRefusedLately = (role) => momentOf(role.last_refusal) > momentOf(role.last_login);

/** @param {Role} role @param {string | false} doubt */
const nameCell = ({ name, mount, mount_type: type }, doubt) =>
  h(
    'div',
    { class: 'holder' },
    h('span', { class: 'tile' }, mountIcon(type)),
    h(
      'div',
      null,
      h('a', { href: applicationAddress(mount, name) }, name),
      h('div', { class: 'small muted' }, mount, doubt && ` · ${doubt}`),
    ),
  );

/** @param {Role} role */
const refusalCell = (role) =>
  role.last_refusal
    ? h(
        'div',
        null,
        isRefusedLately(role) && [h('span', { class: 'badge error' }, t.refused), ' '],
        time(role.last_refusal.time),
        h('div', { class: 'small muted' }, role.last_refusal.reason),
      )
    : '–';

/** @param {import('./roles.js').Coverage} coverage @returns {Column[]} */
const reportedColumns = ({ withheld }) => [
  { label: t.policies, content: ({ policies = [] }) => policyBadges(policies.filter((name) => name !== 'default')) },
  {
    label: t.logins.last,
    sort: (role) => momentOf(role.last_login),
    content: ({ last_login: login }) => (login ? time(login.time) : '–'),
  },
  ...(withheld.includes('refusals')
    ? []
    : [
        {
          label: t.logins.lastRefusal,
          sort: (/** @type {Role} */ role) => momentOf(role.last_refusal),
          content: refusalCell,
        },
      ]),
];

/**
 * Those whose last attempt was refused come first.
 * @param {import('./roles.js').Listing} listing
 * @param {{ shows: (role: Role) => boolean, doubt: string, none: import('../../lib/dom.js').Child }} options `doubt`
 *   marks a role of which the server cannot tell who uses it
 */
export function roleTable({ roles, omissions, coverage }, { shows, doubt, none }) {
  const rows = roles.filter(shows).sort((one, other) => Number(isRefusedLately(other)) - Number(isRefusedLately(one)));
  const unseen = [...omissions, ...(coverage?.withheld.includes('refusals') ? [t.logins.refusalsForbidden] : [])];
  /** @type {Column} */
  const first = {
    label: t.name,
    sort: ({ name }) => name,
    content: (role) => nameCell(role, !!coverage && role.used_by === 'unknown' && doubt),
  };
  const textsOf = (/** @type {Role} */ role) => [role.name, role.mount, ...(role.policies ?? []), ...boundsOf(role)];
  return h(
    'div',
    { class: 'stack' },
    unseen.length > 0 && message('info', unseen.length > 1 ? bullets(unseen) : unseen[0]),
    rows.length
      ? filteredTable(rows, [first, ...(coverage ? reportedColumns(coverage) : [])], { label: t.filter, textsOf })
      : none,
    coverage &&
      rows.length > 0 &&
      h('p', { class: 'hint' }, t.since, ', ', time(coverage.since), '. ', t.otherRefusals),
  );
}
