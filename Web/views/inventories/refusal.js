// One denied request, and why.

import { read } from '../../lib/api.js';
import { refresh } from '../../lib/router.js';
import { capitalised } from '../../parts/fields.js';
import { claimedSubject, roleLink } from '../../parts/inventories/refused-login.js';
import { explained } from '../../parts/policies/explanation.js';
import { badges, facts, page } from '../../parts/page.js';
import { message } from '../../parts/states.js';
import { time } from '../../parts/time.js';
import { texts } from '../../texts.js';
import { access } from '../../texts/access.js';

export const path = 'inventory/audit/:id';

const t = access.refusals;
export const title = () => t.one;

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({ list: ['sys/policies/acl/', 'list'], edit: ['sys/policies/acl/new', 'update'] });

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal */
export const load = async ({ params: { id } }, signal) => (await read(`sys/policies/explain/${id}`, { signal })).data;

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
  );
