// Whom a role admits, from the fields of its own route.

import { h } from '../../lib/dom.js';
import { asText } from '../../lib/json.js';
import { access } from '../../texts/access.js';
import { applications } from '../../texts/applications.js';
import { isEmpty } from '../forms/values.js';
import { facts } from '../page.js';
import { message } from '../states.js';

/** @typedef {Record<string, any>} Fields */

const t = applications.admitted;
const BOUND = /^(bound_|allowed_)|^(audience|required_extensions|(token|secret_id)_bound_cidrs)$/;
/** They repeat another field, or say nothing about who logs in. */
const NO_BOUND = /^(bound_(claims_type|cidrs|cidr_list|iam_principal_id)|allowed_(redirect_uris|metadata_extensions))$/;

/** @param {Fields} fields */
const boundsIn = (fields) =>
  Object.entries(fields).filter(([name, value]) => BOUND.test(name) && !NO_BOUND.test(name) && !isEmpty(value));

/** All that decides who can log in, to find out whether it has changed. @param {Fields} fields */
export const admissionIn = (fields) => [
  boundsIn(fields),
  ...['bound_claims_type', 'bind_secret_id', 'certificate', 'shared_account'].map((name) => fields[name] ?? null),
];

/** @param {string} type of the auth method @param {Fields} fields @returns {{ text: string, isWide?: boolean }} */
function summaryOf(type, fields) {
  if (type === 'kubernetes') return { text: fields.shared_account ? t.sharedAccount : t.kubernetes };
  if (type === 'approle')
    return fields.bind_secret_id ? { text: t.approle } : { text: t.withoutSecretId, isWide: true };
  if (type === 'jwt' || type === 'oidc')
    return fields.bound_subject || !isEmpty(fields.bound_claims)
      ? { text: t.jwt }
      : { text: t.anySubject, isWide: true };
  if (type !== 'cert') return { text: t.cloud };
  const hasNames = boundsIn(fields).some(([name]) => name.startsWith('allowed_'));
  return hasNames ? { text: t.cert } : { text: t.anyCertificate, isWide: true };
}

/** In a JWT role, a star is a wildcard only in claims, and only if the role says so. @param {string} name @param {Fields} fields */
const takesWildcards = (name, fields) =>
  name === 'bound_claims' ? fields.bound_claims_type !== 'string' : !/audience|subject|selector/.test(name);

/** @param {string} name @param {Fields} fields */
function valuesOf(name, fields) {
  const value = fields[name];
  const items =
    typeof value === 'object' && !Array.isArray(value)
      ? Object.entries(value).map(
          ([key, one]) =>
            `${key} = ${[one]
              .flat()
              .map((item) => asText(item, 0))
              .join(', ')}`,
        )
      : [value].flat().map((one) => asText(one, 0));
  const draw = (/** @type {string} */ text) =>
    h(
      'div',
      null,
      h('code', null, text),
      text.includes('*') &&
        takesWildcards(name, fields) && [' ', h('span', { class: 'badge warning' }, text === '*' ? t.any : t.wildcard)],
    );
  return items.map(draw);
}

/** @param {string} name */
function labelOf(name) {
  const words = name.replace(/^(bound|allowed)_/, '').replaceAll('_', ' ');
  return access.review.bounds[name] ?? t.labels[name] ?? words[0].toUpperCase() + words.slice(1);
}

/**
 * @param {import('./roles.js').Role} role
 * @param {Fields | null} stored null if the person may not read the role. A report has the main bounds, too.
 */
export function admitted({ mount_type: type, details }, stored) {
  const fields = stored ?? details;
  if (!fields) return message('info', t.forbidden);
  const summary = stored && summaryOf(type, stored);
  const isAudience = (/** @type {[string, unknown]} */ [name]) => Number(name.includes('audience'));
  const bounds = boundsIn(fields).sort((one, other) => isAudience(one) - isAudience(other));
  return [
    summary && (summary.isWide ? message('warning', summary.text) : h('p', null, summary.text)),
    bounds.length > 0 && facts(bounds.map(([name]) => [labelOf(name), valuesOf(name, fields)])),
    !stored && message('info', t.partial),
  ];
}
