// Every way in which an application has some access, as the server lists them, and what ends each.

import { read } from '../../lib/api.js';
import { may } from '../../lib/rights.js';
import { applications } from '../../texts/applications.js';
import { people } from '../../texts/people.js';
import { inBatches } from '../batches.js';
import { membersOf, policiesOf } from '../people/edits.js';
import { endedBy, ifAllowed, REVOKE, revokeToken } from '../people/sources.js';
import { foreignName, holderName } from '../policies/holders.js';
import { reportPath } from './roles.js';

/** @typedef {import('./roles.js').Role} Role */
/** @typedef {import('../people/sources.js').Scope} Scope */
/** @typedef {import('../policies/holders.js').Holder} Holder */
/** @typedef {Holder & { policies: string[], entity?: Holder, possible?: boolean }} Grant */
/** @typedef {Holder & { policies: string[], login_time: string | null }} Token */
/**
 * @typedef {object} Answer The lists that the person may not see are missing, and `gaps` says so.
 * @property {Grant[]} [grants]
 * @property {import('../policies/holders.js').QualifiedPolicy[]} [policies_below]
 * @property {Token[]} [live_tokens]
 * @property {Token[]} [other_tokens]
 * @property {string[]} gaps
 * @property {string[]} unexamined
 * @property {string} [time]
 * @property {string} [used_by]
 */
/**
 * @typedef {import('../people/sources.js').Source & { policies: string[], isOfRole?: boolean, isShared?: boolean }}
 *   Source `isShared` if ending it takes more than this application's access
 */

const t = applications.sources;

/** @param {Role} role @param {Scope} [scope] @returns {Promise<Answer>} */
export async function askSources(role, { path, policies } = {}) {
  if (!(await may(reportPath(role), true, 'read'))) return { gaps: [t.forbidden(reportPath(role))], unexamined: [] };
  return (await read(reportPath(role), { query: { sources: 'true', path, policies: policies?.join(',') } })).data;
}

/** All but the role's own tokens. @param {Role} role @param {Answer} answer @returns {Promise<Source[]>} */
export async function sourcesIn(role, { grants = [], policies_below: below = [], other_tokens: others = [] }) {
  /** @type {Source[]} */
  const sources = [
    ...grants.flatMap((grant) => ofGrant(role, grant)),
    ...below.map(({ name, namespace }) => ({ ...t.below(foreignName(name, namespace)), policies: [] })),
  ];
  if (others.length) {
    const end = () => inBatches(others, revokeToken);
    sources.push({ ...t.otherTokens(others.length), policies: [], isShared: true, needs: [REVOKE, 'update'], end });
  }
  return Promise.all(
    sources.map(async (source) => {
      const { policies, isOfRole, isShared } = source;
      return { ...(await ifAllowed(source)), policies, isOfRole, isShared };
    }),
  );
}

/** @param {Role} role @param {Grant} grant @returns {Source[]} */
function ofGrant(role, grant) {
  const { kind, id = '', name = '', policies, entity, possible = false } = grant;
  if (!entity)
    return policies.map((policy) => {
      const wording = { text: people.remove.policy(policy) };
      const edit = { path: role.path, field: 'token_policies', remove: [policy] };
      const source = policy === 'default' ? { ...wording, note: t.defaultPolicy } : endedBy(wording, edit);
      return { ...source, policies: [policy], isOfRole: true };
    });
  const who = t.identity(holderName(entity), possible);
  if (kind === 'entity' && id)
    return policies.map((policy) => ({
      ...endedBy(t.direct(policy, who), { ...policiesOf(id), remove: [policy] }),
      policies: [policy],
      isShared: possible,
    }));
  if (kind !== 'group' || !id || !entity.id) return [{ ...t.other(holderName(grant), who, policies), policies }];
  if (grant.details?.type === 'external') return [{ ...t.external(name, who, policies), policies }];
  const edit = { ...membersOf(id), remove: [entity.id] };
  return [{ ...endedBy(t.group(name, who, policies), edit), policies, isShared: true }];
}
