// The fields of a route, from the server's help for its path. Every token may read that.

import { read } from '../../lib/api.js';
import { EMPTY, normalised } from './values.js';

/** @typedef {import('./values.js').Field} Field */
/**
 * @typedef {object} Route
 * @property {string} pattern
 * @property {Field[]} fields
 * @property {boolean} replaces A write resets the fields that it lacks.
 * @property {boolean} supportsCreateOnly
 * @property {boolean} isReadable
 * @property {boolean} isDeletable
 * @property {boolean} isSudo
 * @property {boolean} tellsCreation The first write needs `create` instead of `update`.
 */

/** @type {Record<string, Field['type']>} */
const TYPES = { string: 'text', boolean: 'flag', integer: 'number', number: 'number', array: 'list', object: 'map' };

/** What the name of a field tells on all routes. @type {[RegExp, Partial<Field>][]} */
const BY_NAME = [
  [/_statements$|^(pem_keys|jwt_validation_pubkeys|crls)$/, { type: 'texts', isLong: true }],
  [/^(manual_chain|sts_fallback_\w+|street_address|allowed_organizations)$/, { type: 'texts' }],
  [
    /^(policy|policy_document|template|generated_role_rules|credentials|csr|crl|pem_bundle)$|_(ldif|pem|json)$/,
    { isLong: true },
  ],
  [/certificates?(_key)?$|^(?!tls_)\w+_cert$|^tls_ca$|(private|public|tls|service_account)_key$/, { isLong: true }],
  [/^(token_|allowed_|disallowed_)?policies$/, { namesAt: 'sys/policies/acl/' }],
  [/^password_policy$/, { namesAt: 'sys/policies/password/' }],
  [/^method_name$/, { readAs: 'name' }],
  // For lists, and for features that only Vault has.
  [/^(after|limit|plugin_version|seal_wrap|external_entropy_access|force_no_cache)$|managed_key/, { isObsolete: true }],
  [/^(rotation_policy|disable_automated_rotation|identity_token_ttl)$/, { isObsolete: true }],
];

/** @param {string} name @param {Record<string, any>} schema of OpenAPI @returns {Field} */
function fieldOf(name, schema) {
  /** @type {Field} */
  const field = {
    name,
    type: schema.format === 'duration' || schema['x-coffer-ttl'] ? 'duration' : (TYPES[schema.type] ?? 'json'),
    help: schema.description,
    choices: schema['x-coffer-choices'],
    readAs: schema['x-coffer-read-as'],
    isSecret: schema['x-vault-displayAttrs']?.sensitive,
    isRequired: schema['x-coffer-required'],
    isFixed: schema['x-coffer-fixed'],
    isResent: schema['x-coffer-resets'],
    isObsolete: schema.deprecated,
  };
  Object.assign(field, ...BY_NAME.filter(([names]) => names.test(name)).map(([, known]) => known));
  if ('default' in schema) field.default = normalised(field, schema.default);
  else if (field.readAs) field.default = EMPTY[field.type];
  return field;
}

/** @param {string} path @returns {Promise<Route>} */
export async function routeAt(path) {
  const { body } = await read(path, { query: { help: 1 }, quiet: true });
  const [pattern, item] = Object.entries(body.openapi.paths)[0] ?? ['', {}];
  /** @type {Record<string, Record<string, any>>} */
  const declared = item.post?.requestBody?.content['application/json'].schema.properties ?? {};
  // Two inputs for one value would contradict each other.
  const isOlderName = (/** @type {string} */ name) =>
    declared[name].deprecated && (!declared[name]['x-coffer-read-as'] || `token_${name}` in declared);
  return {
    pattern,
    fields: Object.entries(declared)
      .filter(([name, schema]) => !schema['x-coffer-refused'] && !isOlderName(name))
      .map(([name, schema]) => fieldOf(name, schema)),
    replaces: item.post?.['x-coffer-replaces'] ?? false,
    supportsCreateOnly: item.post?.['x-coffer-create-only'] ?? false,
    isReadable: 'get' in item && !pattern.endsWith('/'),
    isDeletable: 'delete' in item,
    isSudo: item['x-vault-sudo'] ?? item.post?.['x-coffer-sudo'] ?? false,
    tellsCreation: item['x-vault-createSupported'] ?? false,
  };
}
