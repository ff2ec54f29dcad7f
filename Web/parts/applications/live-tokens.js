// What a change of a role's policies means for the tokens that its logins have issued.

import { request, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { may, readIfAllowed } from '../../lib/rights.js';
import { signal } from '../../lib/signals.js';
import { applications } from '../../texts/applications.js';
import { inBatches } from '../batches.js';
import { confirm } from '../confirm.js';
import { button } from '../fields.js';
import { loaded } from '../operations/loaded.js';
import { bullets } from '../page.js';
import { message } from '../states.js';
import { duration } from '../time.js';
import { readReport } from './roles.js';

/** @typedef {import('./roles.js').Role} Role */
/** @typedef {import('./roles.js').Report} Report */

const t = applications.timing;
const ACCESSORS = 'auth/token/accessors';
/** @type {Record<string, string>} */
const ROLE_KEYS = { approle: 'role_name', cert: 'cert_name' };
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
  const points = [
    t[change],
    !failsRenewals && `${lifetimeOf(fields)} ${t.renewalsWork}`,
    change === 'give' && t.atOnce,
  ];
  return [bullets(points.filter(Boolean)), failsRenewals && message('warning', t.renewalsFail)];
}

/** @param {Report | null} report */
export const mayRevoke = async (report) =>
  !!report?.tokens.count && (await may(`${ACCESSORS}/`, true, 'list')) && may(REVOKE, false, 'update');

/** Each method has its own name for the role in a token's metadata. @param {Role} role @returns {Promise<string[]>} */
async function accessorsOf({ name, path, mount, mount_type: type }) {
  const id = type === 'aws' && (await readIfAllowed(path))?.role_id;
  const isOwn = (/** @type {import('../identity/token-dialogs.js').Token} */ { path: origin, meta }) =>
    origin.startsWith(`auth/${mount}`) &&
    (meta?.[ROLE_KEYS[type] ?? 'role']?.toLowerCase() === name || (id && meta?.role_id === id));
  const found = [];
  let page;
  do {
    /** @type {import('../../lib/api.js').Answer} */
    const { data } = await request('LIST', ACCESSORS, { query: { detailed: 'true', page } });
    found.push(...Object.values(data.key_info).filter(isOwn));
    page = data.next;
  } while (page);
  return found.map(({ accessor }) => accessor);
}

/** @param {Report} report @returns {Promise<boolean | null>} whether all are gone; null if the person has cancelled */
export async function revokeTokens(report) {
  if (!(await confirm(applications.logins.revokeQuestion(report.tokens.count, report.name)))) return null;
  const accessors = await accessorsOf(report);
  // A token can end meanwhile. The check afterwards finds one that has stayed.
  await inBatches(accessors, (accessor) => write(REVOKE, { accessor }, { accept: [400], showsWarnings: true }));
  // Programs log in again at once, so the server may count new tokens, but no others.
  const after = await readReport(report);
  const recent = (await accessorsOf(report)).filter((one) => !accessors.includes(one));
  return after?.gaps.length === 0 && after.tokens.count <= recent.length;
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
