// One application: who may log in as it, what it can read, and what has become of its logins.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { forgetRights, may, readIfAllowed, rights } from '../../lib/rights.js';
import { refresh } from '../../lib/router.js';
import { admitted } from '../../parts/applications/admitted.js';
import { deliveries } from '../../parts/applications/deliveries.js';
import { leases, logins } from '../../parts/applications/logins.js';
import { missingValues } from '../../parts/applications/missing-values.js';
import { removeRoleAccess, revokeRoleTokens } from '../../parts/applications/removal.js';
import { mayRevoke } from '../../parts/applications/revocation.js';
import { isApplication, readReport, reportPath, roleAt } from '../../parts/applications/roles.js';
import { askSources } from '../../parts/applications/sources.js';
import { button, linkButton } from '../../parts/fields.js';
import { loaded } from '../../parts/forms/loaded.js';
import { HISTORY, withHistory } from '../../parts/inventories/history.js';
import { ageAndReload } from '../../parts/live.js';
import { facts, page, section } from '../../parts/page.js';
import { giveAccessTo } from '../../parts/people/give-access.js';
import { roleRecipient } from '../../parts/people/recipients.js';
import { accessMap } from '../../parts/policies/access-map.js';
import { MAP, mapOf } from '../../parts/policies/access-paths.js';
import { policyBadges } from '../../parts/policies/holders.js';
import { empty, message } from '../../parts/states.js';
import { applications as t } from '../../texts/applications.js';
import { people } from '../../texts/people.js';

/** @typedef {import('../../lib/paths.js').Place} Place */

export const path = 'access/applications/**';

/** @param {Place} place */
export const title = ({ segments }) => segments.at(-1) ?? t.title;

/** @param {Place} place @param {AbortSignal} signal */
export async function load({ rest }, signal) {
  const named = await roleAt(rest, signal);
  // Without the list of auth methods, the role can be in one that the person does not see.
  if (!named) return (await may('sys/auth', false, 'read')) ? t.page.absent : t.page.unseen;
  const [stored, report, can, mayReport, mayMap] = await Promise.all([
    /** @type {Promise<Record<string, any> | null>} */ (readIfAllowed(named.path, signal)),
    readReport(named, signal),
    rights({ read: [named.path, 'read'], edit: [named.path, 'update'], history: HISTORY }),
    may(reportPath(named), true, 'read'),
    may(MAP, true, 'read'),
  ]);
  if (!stored && !report && (can.read || mayReport)) {
    const survivors = (await askSources(named)).live_tokens?.length;
    return survivors ? { role: named, survivors, mayRevoke: await mayRevoke() } : t.page.absent;
  }
  const mayChange = can.read && can.edit;
  return {
    role: report ?? named,
    stored,
    report,
    mayChange,
    mayMap,
    mayRevoke: await mayRevoke(),
    hasHistory: can.history,
  };
}

/** @param {{ data: Awaited<ReturnType<typeof load>> }} shown */
export function render({ data }) {
  if (typeof data === 'string') {
    const action = linkButton(t.title, href('access/applications'));
    return h('div', { class: 'page' }, empty({ icon: 'search', isPage: true, title: data, action }));
  }
  const { role, stored = null, report, mayChange, mayMap, survivors } = data;
  if (survivors) {
    const action = data.mayRevoke && button(t.logins.revoke, () => revokeRoleTokens(role).then(refresh));
    const text = t.page.survivors(survivors);
    return h('div', { class: 'page' }, empty({ icon: 'warning', isPage: true, title: t.page.absent, text, action }));
  }
  const policies = report?.policies ?? stored?.token_policies;
  const about = [`role:${role.mount}${role.name}`];
  const task = (/** @type {() => Promise<unknown>} */ open) => () => open().then(forgetRights).then(refresh);
  return page(
    {
      title: role.name,
      about: t.page.about(t.page.kinds[role.used_by], role.mount),
      above: [isApplication(role) ? [t.title, 'access/applications'] : [people.title, 'access/people']],
      actions: [
        ageAndReload(),
        mayChange &&
          button(
            people.give.action,
            task(() => giveAccessTo(roleRecipient(role))),
            { kind: 'primary' },
          ),
        mayChange &&
          button(
            people.remove.action,
            task(() => removeRoleAccess(role)),
          ),
        mayChange && linkButton(t.page.edit, href(`access/logins/${role.path.slice('auth/'.length)}`)),
      ],
    },
    withHistory(role.name, Boolean(data.hasHistory) && about, () => [
      policies && missingValues(policies),
      section(t.admitted.title, admitted(role, stored)),
      section(
        t.logins.title,
        report
          ? logins(report, data.mayRevoke)
          : message('info', t.logins.forbidden, ' ', t.page.needs(reportPath(role))),
      ),
      section(
        t.page.access,
        facts([[t.policies, policies ? policyBadges(policies) : t.page.noPolicies]]),
        mayMap
          ? loaded(() => mapOf({ holder: role.path }), accessMap)
          : message('info', t.page.accessForbidden, ' ', t.page.needs(MAP)),
      ),
      report && section(t.leases.title, leases(report)),
      deliveries(role),
    ]),
  );
}
