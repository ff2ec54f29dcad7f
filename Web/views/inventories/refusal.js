// One denied request, and why.

import { read } from '../../lib/api.js';
import { namespace, namespacePath } from '../../lib/paths.js';
import { readIfAllowed } from '../../lib/rights.js';
import { refresh } from '../../lib/router.js';
import { admitted } from '../../parts/applications/admitted.js';
import { capitalised } from '../../parts/fields.js';
import { claimedSubject, roleLink } from '../../parts/inventories/refused-login.js';
import { explained } from '../../parts/policies/explanation.js';
import { badges, facts, page, section } from '../../parts/page.js';
import { message } from '../../parts/states.js';
import { time } from '../../parts/time.js';
import { texts } from '../../texts.js';
import { access } from '../../texts/access.js';
import { applications } from '../../texts/applications.js';

export const path = 'inventory/audit/:id';

const t = access.refusals;
export const title = () => t.one;

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({ list: ['sys/policies/acl/', 'list'], edit: ['sys/policies/acl/new', 'update'] });

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal */
export async function load({ params: { id } }, signal) {
  const { data } = await read(`sys/policies/explain/${id}`, { signal });
  const isOfRole = data.login?.role_path && !/\/users\/[^/]+$/.test(data.login.role_path);
  const isHere = namespacePath(data.namespace ?? '') === namespace;
  return { ...data, role: isOfRole && isHere ? await readIfAllowed(data.login.role_path, signal) : null };
}

/** @param {{ data: any, can: Record<string, boolean> }} shown */
export const render = ({ data, can }) =>
  page(
    { title: data.path, above: [[texts.areas.activity, 'inventory/audit', { show: 'refusals' }]] },
    data.policies_changed && message('info', t.changed),
    data.explanation
      ? explained(data.explanation, { canEdit: can.edit && can.list, after: refresh })
      : message('error', capitalised(data.reason)),
    facts([
      [t.time, time(data.time)],
      [t.who, (data.login && claimedSubject(data.login)) || data.person || data.display_name || t.unknown],
      [t.login, data.login && roleLink(data.login, data.namespace)],
      [t.from, data.remote_address],
      [t.policies, !data.explanation && !data.login && badges(data.policies)],
      [t.accessor, data.accessor],
      [t.request, data.request_id],
    ]),
    data.role && section(applications.admitted.title, admitted(data.login, data.role)),
  );
