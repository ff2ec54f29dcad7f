// All policies of an entity with their sources, and its live tokens.

import { h } from '../../lib/dom.js';
import { access } from '../../texts/access.js';
import { section } from '../page.js';
import { message } from '../states.js';
import { time } from '../time.js';
import { filteredTable, holderCell, policyBadges, policyLink, qualifiedBadges, sourceList } from './holders.js';
import { review } from './review.js';

/** @typedef {import('./holders.js').Sourced & { name: string, exists: boolean, only_denies: boolean }} Policy */
/** @typedef {import('./holders.js').Holder & { policies: string[] }} Token */
/**
 * @typedef {import('./review.js').Review & { disabled: boolean, policies: Policy[], possible_policies: Policy[],
 *   inherited_group_ids: string[], tokens: Token[], created_tokens: Token[], orphans_of_unknown_creators: number,
 *   unexamined: string[], policies_below?: import('./holders.js').QualifiedPolicy[] }} Answer
 */

const t = access.review;
const note = (/** @type {string} */ text) => h('p', { class: 'muted' }, text);

/** @param {string} id */
export const entityAccess = (id) =>
  review(
    { path: `sys/policies/effective/${id}`, forbidden: t.entityForbidden },
    (
      /** @type {Answer} */ {
        disabled,
        policies,
        possible_policies: possible,
        inherited_group_ids: nested,
        tokens,
        policies_below: below,
      },
    ) => [
      section(
        t.effective,
        disabled && message('info', t.disabledHint),
        policies.length ? policyTable(policies, nested) : note(t.noPolicies),
      ),
      below && section(t.below, qualifiedBadges(below)),
      possible.length > 0 && section(t.possible, note(t.possibleHint), policyTable(possible, [])),
      section(t.liveTokens, tokens.length ? tokenTable(tokens) : note(t.noTokens)),
    ],
  );

/** @param {Policy[]} policies @param {string[]} inherited */
const policyTable = (policies, inherited) =>
  filteredTable(
    policies,
    [
      {
        label: t.policy,
        sort: ({ name }) => name,
        content: ({ name, exists }) =>
          exists
            ? policyLink(name)
            : h('span', null, name, ' ', h('span', { class: 'badge warning' }, access.explain.unknownPolicy)),
      },
      { label: t.from, content: (policy) => sourceList(policy, inherited) },
    ],
    { label: access.policies.filter, textsOf: (policy) => [policy, ...policy.sources].map(({ name }) => name) },
  );

/** @param {Token} token */
const issued = ({ details }) => Date.parse(details?.issue_time ?? '') || 0;

/** @param {Token[]} tokens */
const tokenTable = (tokens) =>
  filteredTable(
    [...tokens].sort((one, other) => issued(other) - issued(one)),
    [
      { label: t.kinds.token, content: holderCell },
      { label: t.ownPolicies, content: ({ policies }) => policyBadges(policies) },
      { label: t.issued, content: (token) => token.details && time(issued(token)), sort: issued },
      {
        label: t.expires,
        content: ({ details }) => details && (details.expire_time ? time(details.expire_time) : t.never),
      },
    ],
    { label: t.filterTokens, textsOf: ({ name, id, policies }) => [name, id, ...policies] },
  );
