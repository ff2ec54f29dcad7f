// A role's last login, its last refusal, and the tokens and leases that are left of its logins.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { refresh } from '../../lib/router.js';
import { applications } from '../../texts/applications.js';
import { inventories } from '../../texts/inventories.js';
import { button } from '../fields.js';
import { textColumn, timeColumn, withDetail } from '../inventories/inventory-table.js';
import { claimedSubject } from '../inventories/refused-login.js';
import { bullets, facts } from '../page.js';
import { message } from '../states.js';
import { table } from '../table.js';
import { time } from '../time.js';
import { revokeRoleTokens } from './removal.js';
import { isRefusedLately } from './role-table.js';

/** @typedef {import('./roles.js').Report} Report */
/** @typedef {import('../inventories/leases.js').Lease} Lease */

const t = applications.logins;

/** @param {import('./roles.js').Login} attempt @param {import('../../lib/dom.js').Child} who */
const whoAndWhen = ({ time: moment, remote_address: address }, who) => [
  time(moment),
  who && [', ', who],
  address && ` ${t.from(address)}`,
];

/** @param {Report} report */
const noneSince = ({ since }) => h('span', { class: 'muted' }, t.noneSince, ', ', time(since), '.');

/** @param {Report} report */
function lastLogin(report) {
  const login = report.last_login;
  if (login) return h('span', null, whoAndWhen(login, login.subject && h('code', null, login.subject)));
  const newest = report.tokens.newest_issue_time;
  return h('span', null, noneSince(report), newest && [' ', t.newestToken, ' ', time(newest), '.']);
}

/** @param {Report} report */
function lastRefusal(report) {
  const refusal = report.last_refusal;
  if (report.withheld.includes('refusals')) return t.refusalsForbidden;
  if (!refusal) return noneSince(report);
  return h(
    'div',
    null,
    h('div', null, h('b', { class: isRefusedLately(report) && 'problem' }, refusal.reason)),
    h('div', null, whoAndWhen(refusal, claimedSubject(refusal))),
    refusal.explained && h('a', { href: href(`inventory/audit/${refusal.request_id}`) }, t.explain),
  );
}

/** @param {Report} report @param {boolean} mayRevoke */
export function logins(report, mayRevoke) {
  const count = report.tokens.count + report.tokens.created;
  const revoke = () => revokeRoleTokens(report).then(refresh);
  return [
    facts([
      [t.last, lastLogin(report)],
      [t.lastRefusal, lastRefusal(report)],
      [
        t.tokens,
        h(
          'span',
          { class: 'row' },
          String(count),
          count > 0 && mayRevoke && button(t.revoke, revoke, { kind: 'link' }),
        ),
      ],
    ]),
    report.gaps.length > 0 && message('warning', bullets(report.gaps)),
  ];
}

/** @param {Report} report */
export function leases({ leases: rows }) {
  if (!rows) return message('info', applications.leases.forbidden);
  const columns = inventories.leases;
  const nameCell = (/** @type {Lease} */ { id, error }) => {
    const folder = id.replace(/[^/]*$/, '');
    const link = h('a', { href: href('inventory/leases', { in: folder }) }, folder.slice(0, -1));
    return withDetail(link, [id.slice(folder.length), error && h('div', { class: 'caution' }, error)]);
  };
  return table({
    rows,
    empty: h('p', { class: 'muted' }, applications.leases.none),
    columns: [
      { label: columns.name, sort: ({ id }) => id, content: nameCell },
      textColumn(columns.user, (lease) => lease.username),
      timeColumn(columns.issued, (lease) => lease.issue_time),
      timeColumn(columns.ends, (lease) => lease.expire_time),
    ],
  });
}
