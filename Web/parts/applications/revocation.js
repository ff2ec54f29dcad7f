// Revokes the tokens that descend from a role's logins.

import { may } from '../../lib/rights.js';
import { applications } from '../../texts/applications.js';
import { inBatches } from '../batches.js';
import { confirm } from '../confirm.js';
import { endAll, REVOKE, revokeToken } from '../people/sources.js';
import { askSources } from './sources.js';

/** @typedef {import('./roles.js').Role} Role */
/** @typedef {import('./sources.js').Answer} Answer */
/** @typedef {{ time: number, failures: string[] }} Revocation */

/** A token that keeps creating others must not keep the page busy. The check afterwards finds them. */
const MAX_ROUNDS = 20;

export const mayRevoke = () => may(REVOKE, false, 'update');

/** Programs log in again at once, and those tokens were not meant. @param {Answer} answer @param {number} time */
export const tokensFromBefore = ({ live_tokens: tokens = [] }, time) =>
  tokens.filter(({ login_time: login }) => !login || Date.parse(login) <= time);

/**
 * Asks again after each round, because a token can create an orphan just before it ends.
 * @param {Role} role
 * @param {Answer} found about all of its access
 * @returns {Promise<Revocation>}
 */
export async function revokeTokens(role, found) {
  const time = Date.parse(found.time ?? '');
  const [tried, failures] = [new Set(), /** @type {string[]} */ ([])];
  let tokens = found.live_tokens ?? [];
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    const open = tokens.filter(({ id }) => id && !tried.has(id));
    if (open.length === 0) break;
    for (const { id } of open) tried.add(id);
    const ends = open.map((token) => ({ text: applications.logins.revoke, end: () => revokeToken(token) }));
    failures.push(...(await inBatches(ends, (one) => endAll([one]))).flat());
    tokens = tokensFromBefore(await askSources(role), time);
  }
  return { time, failures: [...new Set(failures)] };
}

/** @param {Role} role @returns {Promise<Revocation | null>} null if the person has cancelled */
export async function revokeAfterQuestion(role) {
  const { live_tokens: tokens, gaps } = await askSources(role);
  if (!tokens) throw new Error(gaps.join(' '));
  if (!(await confirm(applications.logins.revokeQuestion(tokens.length, role.name)))) return null;
  // There may have been logins since the question.
  return revokeTokens(role, await askSources(role));
}
