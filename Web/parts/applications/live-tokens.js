// What a change of a role's policies means for the tokens that its logins have issued.

import { write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { may } from '../../lib/rights.js';
import { signal } from '../../lib/signals.js';
import { applications } from '../../texts/applications.js';
import { inBatches } from '../batches.js';
import { confirm } from '../confirm.js';
import { button } from '../fields.js';
import { loaded } from '../operations/loaded.js';
import { message } from '../states.js';
import { duration } from '../time.js';
import { readReport } from './roles.js';

/** @typedef {import('./roles.js').Role} Role */
/** @typedef {import('./roles.js').Report} Report */

const t = applications.timing;
const REVOKE = 'auth/token/revoke-accessor';
/** The other methods renew a token whatever policies its role has now. */
const COMPARES_POLICIES = ['cert'];

/** A period overrides `token_max_ttl`. @param {Record<string, any>} fields */
function lifetimeOf({ token_period: period, token_max_ttl: max, token_explicit_max_ttl: explicit }) {
  const limits = [explicit, !period && max].filter(Boolean);
  if (limits.length) return t.limited(duration(Math.min(...limits)));
  return period ? t.periodic : t.unlimited;
}

/** @param {Role} role @param {Record<string, any>} fields of the role @param {'give' | 'remove'} change */
export function timing({ mount_type: type }, fields, change) {
  const failsRenewals = COMPARES_POLICIES.includes(type);
  return [
    h(
      'p',
      null,
      [t[change], !failsRenewals && lifetimeOf(fields), !failsRenewals && t.renewalsWork, change === 'give' && t.atOnce]
        .filter(Boolean)
        .join(' '),
    ),
    failsRenewals && message('warning', t.renewalsFail),
  ];
}

/** @param {Report | null} report */
export const mayRevoke = async (report) => !!report?.tokens.accessors?.length && may(REVOKE, false, 'update');

/** @param {Report} report @returns {Promise<boolean | null>} whether all are gone; null if the person has cancelled */
export async function revokeTokens(report) {
  const { count, accessors = [] } = report.tokens;
  if (!(await confirm(applications.logins.revokeQuestion(count, report.name)))) return null;
  // A child is gone with its parent. The check afterwards finds a token that has stayed.
  await inBatches(accessors, (accessor) => write(REVOKE, { accessor }, { accept: [400], showsWarnings: true }));
  const after = await readReport(report);
  const left = after?.tokens.accessors ?? accessors;
  return accessors.length === count && after?.gaps.length === 0 && !left.some((one) => accessors.includes(one));
}

/** @param {boolean} areGone */
export const revocationResult = (areGone) =>
  areGone ? message('good', applications.logins.revoked) : message('warning', applications.logins.notRevoked);

/** Offers to end the tokens that still have the earlier policies. @param {Role} role */
export function earlierTokens(role) {
  const load = async (/** @type {AbortSignal} */ leaving) => {
    const report = await readReport(role, leaving);
    return { report, isOffered: await mayRevoke(report) };
  };
  return loaded(load, ({ report, isOffered }) => {
    if (!report?.tokens.count) return null;
    const areGone = signal(/** @type {boolean | null} */ (null));
    const revoke = async () => (areGone.value = await revokeTokens(report));
    const offer = h(
      'div',
      { class: 'row' },
      h('b', null, t.earlier(report.tokens.count)),
      isOffered && button(applications.logins.revoke, revoke),
    );
    return h('div', { role: 'status' }, () => (areGone.value === null ? offer : revocationResult(areGone.value)));
  });
}
