// Who holds a policy.

import { h } from '../../lib/dom.js';
import { access } from '../../texts/access.js';
import { removalColumn } from '../people/buttons.js';
import { holderCell, holderTables, inOrder, oneRowForEachPerson } from './holders.js';
import { holdersPath, review } from './review.js';

/** @typedef {import('./holders.js').Holder & import('./holders.js').Sourced} Row */
/** @typedef {import('./review.js').Review & { holders: Row[] }} Holders */

const t = access.review;
/** More do not fit a dialog. */
const NAMED = 8;

/** @param {string} policy */
export const policyHolders = (policy) =>
  review({ path: holdersPath(policy), forbidden: t.holdersForbidden }, (/** @type {Holders} */ { holders }, reload) =>
    holderTables(holders, [], [removalColumn({ policies: [policy] }, reload)]),
  );

/**
 * Names those whom a change of the policy concerns.
 * @param {Holders} answer
 * @param {string} title what happens to them
 */
export function concerned(answer, title) {
  const holders = oneRowForEachPerson(answer.holders);
  if (!holders.length) return h('p', { class: 'muted' }, t.nobody);
  const named = inOrder(holders.filter(({ kind }) => kind !== 'token'));
  // A group or role says more than some of its members.
  named.sort((one, other) => Number(other.direct) - Number(one.direct));
  const tokens = holders.length - named.length;
  const rest = [named.length > NAMED && t.more(named.length - NAMED), tokens > 0 && t.tokens(tokens)].filter(Boolean);
  return h(
    'div',
    { class: 'stack tight' },
    h('b', null, title),
    h('div', { class: 'holders' }, ...named.slice(0, NAMED).map((holder) => holderCell(holder, { isLinked: false }))),
    rest.length > 0 && h('p', null, rest.join(', ')),
  );
}
