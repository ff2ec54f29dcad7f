// Creates, renews and describes a token.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { may } from '../../lib/rights.js';
import { texts } from '../../texts.js';
import { identity } from '../../texts/identity.js';
import { openDialog } from '../dialog.js';
import { button } from '../fields.js';
import { formDialog } from '../forms/form-dialog.js';
import { badges, facts } from '../page.js';
import { message } from '../states.js';
import { duration, time } from '../time.js';
import { valueRow } from '../value-row.js';
import { copyable } from './lists.js';

/**
 * @typedef {{ accessor: string, display_name: string, policies: string[], identity_policies?: string[], creation_time:
 *   number, expire_time: string | null, path: string, num_uses: number, entity_id: string, renewable?: boolean, orphan:
 *   boolean, period?: number, explicit_max_ttl: number, bound_cidrs?: string[], meta: Record<string, string> | null,
 *   person?: string }} Token
 */

const t = identity.tokens;

/** With those of its entity and groups. @param {Token} token */
export const policiesOf = (token) => [...new Set([...token.policies, ...(token.identity_policies ?? [])])].sort();

/** @param {Token} token */
export const metadataOf = ({ meta }) => Object.entries(meta ?? {}).map(([key, value]) => `${key}: ${value}`);

/** @param {Token} token */
export const expiryOf = ({ expire_time: end }) => (end ? time(end) : h('span', { class: 'badge warning' }, t.never));

/** @param {string} [role] @returns {Promise<boolean>} whether there is a new token */
export async function createToken(role) {
  const path = role ? `auth/token/create/${role}` : 'auth/token/create';
  const hasSudo = await may(path, true, 'update');
  const result = await formDialog(role ? t.fromRole(role) : t.add, {
    path,
    isNew: true,
    label: identity.people.create,
    usual: ['display_name', 'policies', 'ttl', 'no_parent'],
    // Without them, the token would get all policies of the administrator.
    required: role ? [] : ['policies'],
    omit: ['id', role ? 'no_parent' : 'entity_alias', ...(hasSudo ? [] : ['no_parent', 'period'])],
    fields: {
      policies: { help: role ? t.rolePoliciesHelp : t.policiesHelp },
      no_parent: { default: false, help: t.orphanHelp },
      no_default_policy: { default: false },
      renewable: { default: true },
      type: { choices: ['service', 'batch'] },
    },
  });
  if (!result) return false;
  const { auth, warnings } = result.answer;
  await openDialog(
    t.issued,
    (close) => [
      h('p', null, t.once),
      h(
        'div',
        null,
        valueRow(t.token, auth.client_token).element,
        facts([
          [t.policies, badges(auth.policies)],
          [t.ttl, auth.lease_duration ? duration(auth.lease_duration) : t.unlimited],
        ]),
      ),
      [...warnings, !auth.orphan && t.child, auth.identity_policies && t.inherits(auth.identity_policies)].map(
        (text) => text && message('warning', text),
      ),
      h(
        'div',
        null,
        button(texts.close, () => close()),
      ),
    ],
    { kind: 'wide', isFirm: true },
  );
  return true;
}

/** @param {Token} token @returns {Promise<number | undefined>} the granted TTL in seconds */
export async function renewToken({ accessor }) {
  const result = await formDialog(t.renewTitle, {
    path: 'auth/token/renew-accessor',
    isNew: true,
    label: t.renew,
    preset: { accessor },
    omit: ['accessor'],
    fields: { increment: t.increment },
  });
  return result?.answer.auth.lease_duration;
}

/** @param {Token} token */
export const showToken = (token) =>
  openDialog(
    token.display_name || t.details,
    (close) => [
      facts([
        [t.path, h('code', null, token.path)],
        [t.ownPolicies, badges(token.policies)],
        [t.identityPolicies, token.identity_policies && badges(token.identity_policies)],
        [t.ends, expiryOf(token)],
        [t.period, token.period && duration(token.period)],
        [t.maxTTL, token.explicit_max_ttl > 0 && duration(token.explicit_max_ttl)],
        [t.parent, token.orphan ? t.isOrphan : t.isChild],
        [t.uses, token.num_uses || t.unlimited],
        [t.addresses, token.bound_cidrs && badges(token.bound_cidrs)],
        [identity.people.metadata, token.meta && badges(metadataOf(token))],
        [
          t.entity,
          token.entity_id &&
            h('a', { href: href(`access/people/${token.entity_id}`) }, token.person ?? token.entity_id),
        ],
        [t.accessor, copyable(token.accessor, t.accessor)],
      ]),
      h(
        'div',
        null,
        button(texts.close, () => close()),
      ),
    ],
    { kind: 'wide' },
  );
