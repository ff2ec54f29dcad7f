// What a change of a role's policies means for the tokens that its logins have issued.

import { h } from '../../lib/dom.js';
import { signal } from '../../lib/signals.js';
import { applications } from '../../texts/applications.js';
import { button } from '../fields.js';
import { loaded } from '../operations/loaded.js';
import { bullets } from '../page.js';
import { message } from '../states.js';
import { duration } from '../time.js';
import { remainder, whatIsLeft } from './remainder.js';
import { mayRevoke, revokeAfterQuestion } from './revocation.js';
import { askSources } from './sources.js';

/** @typedef {import('./roles.js').Role} Role */

const t = applications.timing;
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
  const points = [
    t[change],
    !failsRenewals && `${lifetimeOf(fields)} ${t.renewalsWork}`,
    change === 'give' && t.atOnce,
  ];
  return [bullets(points.filter(Boolean)), failsRenewals && message('warning', t.renewalsFail)];
}

/** After a grant: offers to end the tokens that lack it, so that programs log in again. @param {Role} role */
export function earlierTokens(role) {
  const load = async () => ({ count: (await askSources(role)).live_tokens?.length, isOffered: await mayRevoke() });
  return loaded(load, ({ count, isOffered }) => {
    if (!count) return null;
    const result = signal(/** @type {HTMLElement | null} */ (null));
    const revoke = async () => {
      const revocation = await revokeAfterQuestion(role);
      if (revocation) result.value = remainder(role, { revocation }, await whatIsLeft(role, { revocation }));
    };
    const offer = h(
      'div',
      { class: 'row' },
      h('b', null, t.earlier(count)),
      isOffered && button(applications.logins.revoke, revoke),
    );
    return h('div', null, () => result.value ?? offer);
  });
}
