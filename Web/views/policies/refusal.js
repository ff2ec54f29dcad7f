// One denied request, and why.

import { read } from '../../lib/api.js';
import { refresh } from '../../lib/router.js';
import { explained } from '../../parts/policies/explanation.js';
import { badges, facts, page } from '../../parts/page.js';
import { message } from '../../parts/states.js';
import { time } from '../../parts/time.js';
import { access } from '../../texts/access.js';

export const path = 'access/refusals/:id';

const t = access.refusals;
export const title = () => t.one;

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({ list: ['sys/policies/acl/', 'list'], edit: ['sys/policies/acl/new', 'update'] });

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal */
export const load = async ({ params: { id } }, signal) => (await read(`sys/policies/explain/${id}`, { signal })).data;

/** @param {{ data: any, can: Record<string, boolean> }} shown */
export const render = ({ data, can }) =>
  page(
    { title: data.path, above: [[t.title, 'access/refusals']] },
    data.policies_changed && message('info', t.changed),
    data.explanation
      ? explained(data.explanation, { canEdit: can.edit && can.list, after: refresh })
      : message('error', data.reason),
    facts([
      [t.time, time(data.time)],
      [t.who, data.person || data.display_name || t.unknown],
      [t.from, data.remote_address],
      [t.policies, !data.explanation && badges(data.policies)],
      [t.accessor, data.accessor],
      [t.request, data.request_id],
    ]),
  );
