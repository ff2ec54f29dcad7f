// The objects below `sys/` and `identity/`.

import { forms as t } from '../../texts/forms.js';

/** @typedef {import('./kinds.js').Kind} Kind */
/** @typedef {import('./values.js').Field} Field */

/** Other fields of a new mount are inside `config`. */
const BESIDE_CONFIG = ['type', 'description', 'options', 'local', 'seal_wrap', 'external_entropy_access'];

/** @type {Record<string, Field['type']>} */
const LOCKOUT = {
  lockout_threshold: 'number',
  lockout_duration: 'duration',
  lockout_counter_reset_duration: 'duration',
  lockout_disable: 'flag',
};

/** The members of `user_lockout_config`, under the names that reads have. @type {Field[]} */
const LOCKOUT_FIELDS = Object.entries(LOCKOUT).map(([name, type]) => ({
  name: `user_${name}`,
  type,
  help: t.lockout[name],
  sentAt: ['user_lockout_config', name],
  isResent: true,
}));

/** @type {Partial<Field>} */
const MOUNT_TTL = { encode: (text) => (text === '0s' ? 'system' : text) };

/** @param {'mounts' | 'auth'} table @param {string} block @returns {Kind} */
const mount = (table, block) => ({
  path: `${table}/{name...}`,
  update: `${table}/{name...}/tune`,
  // A read of `tune` has the server's TTLs in place of those that are not set.
  read: table,
  unpack: (all, name) => {
    const entry = all[`${name}/`];
    return entry && { ...entry, ...entry.config, ...entry.config.user_lockout_config };
  },
  block,
  usual: `description default_lease_ttl max_lease_ttl ${table === 'auth' ? 'listing_visibility' : ''}`,
  notInBlock: `allowed_managed_keys delegated_auth_accessors identity_token_key trim_request_trailing_slashes
    force_no_cache external_entropy_access`,
  fields: {
    default_lease_ttl: MOUNT_TTL,
    max_lease_ttl: MOUNT_TTL,
    listing_visibility: { ...(table === 'auth' && { help: t.listingHelp }), choices: ['', 'hidden', 'unauth'] },
    token_type: { choices: ['default-service', 'default-batch', 'service', 'batch'], default: 'default-service' },
  },
  fixed: 'type local seal_wrap external_entropy_access',
  reshape: (declared, isNew) =>
    (table === 'auth' ? [...declared, ...LOCKOUT_FIELDS] : declared.filter(({ name }) => name !== 'token_type'))
      .filter(({ name }) => name !== 'config' && name !== 'user_lockout_config')
      .map((field) =>
        isNew && !BESIDE_CONFIG.includes(field.name)
          ? { ...field, sentAt: ['config', ...(field.sentAt ?? [field.name])] }
          : field,
      ),
});

/** @type {Partial<Field>} */
const GROUP_NAMES = { namesAt: 'identity/group/name/' };

const AUDIT_TYPES = {
  file: 'file_path mode chain chain_key_file',
  socket: 'address socket_type write_timeout',
  syslog: 'facility tag',
  http: 'uri headers timeout tls_ca_cert tls_client_cert tls_client_key tls_server_name',
};
const AUDIT_FLAGS = ['chain', 'log_raw', 'hmac_accessor', 'elide_list_responses', 'skip_test', 'fallback'];

/** The server declares `options` as one map of texts. @type {Field[]} */
const AUDIT_OPTIONS = Object.entries(t.auditOptions).map(([name, help]) => ({
  name,
  help,
  type: AUDIT_FLAGS.includes(name) ? 'flag' : name.endsWith('timeout') ? 'duration' : 'text',
  sentAt: ['options', name],
  encode: String,
}));

/** The server applies CORS to its own pages, too. @param {string[]} origins */
const lockOut = (origins) =>
  origins.includes('*') || origins.includes(location.origin) ? '' : t.ownOrigin(location.origin);

/** @type {Record<string, Kind[]>} */
export const SERVER_KINDS = {
  system: [
    mount('mounts', 'mount'),
    mount('auth', 'auth_method'),
    {
      path: 'audit/{name...}',
      read: 'audit',
      unpack: (all, name) => all[`${name}/`],
      isImmutable: true,
      block: 'audit_device',
      hasNestedBlock: true,
      usual: 'type file_path address socket_type facility tag uri description',
      required: 'file_path address uri',
      initial: { type: 'file' },
      variants: ['type', AUDIT_TYPES],
      reshape: (declared) => [...declared.filter(({ name }) => name !== 'options'), ...AUDIT_OPTIONS],
      fields: {
        type: { choices: Object.keys(AUDIT_TYPES) },
        format: { choices: ['json', 'jsonx'], default: 'json' },
        hmac_accessor: { default: true },
        headers: { isSecret: true },
        write_timeout: { default: 2 },
        timeout: { default: 5 },
      },
    },
    {
      path: 'quotas/rate-limit/{name}',
      text: 'rateLimit',
      block: 'rate_limit',
      usual: 'path rate interval block_interval',
      columns: 'path rate interval',
      notInBlock: 'type secondary_rate',
      fields: { type: { isObsolete: true, default: 'rate-limit' } },
    },
    {
      path: 'quotas/lease-count/{name}',
      text: 'leaseLimit',
      block: 'lease_limit',
      usual: 'path max_leases',
      columns: 'path max_leases',
      notInBlock: 'type',
      fields: { type: { isObsolete: true, default: 'lease-count' } },
    },
    {
      path: 'policies/password/{name}',
      text: 'passwordPolicy',
      block: 'password_policy',
      usual: 'policy',
      required: 'policy',
      notInBlock: 'entropy_source',
      initial: { policy: 'length = 24\n\nrule "charset" {\n  charset = "abcdefghijklmnopqrstuvwxyz0123456789"\n}\n' },
    },
    {
      path: 'config/ui/headers/{name}',
      text: 'responseHeader',
      isSudo: true,
      query: { multivalue: 'true' },
      required: 'values',
      fields: { values: { type: 'texts' }, multivalue: { isObsolete: true } },
    },
    {
      path: 'config/auditing/request-headers/{name}',
      text: 'auditedHeader',
      isSudo: true,
      list: 'config/auditing/request-headers',
      listedIn: 'headers',
      absent: 400,
      unpack: (data) => Object.values(data)[0],
    },
    {
      path: 'quotas/config',
      text: 'quotaConfig',
      block: 'rate_limit_config',
      // A write without these lists empties them.
      fields: { rate_limit_exempt_paths: { default: [] }, absolute_rate_limit_exempt_paths: { default: [] } },
    },
    {
      path: 'config/cors',
      text: 'cors',
      isSudo: true,
      required: 'allowed_origins',
      // With `enable=false`, a write drops the origins. Deleting switches CORS off.
      reshape: (declared) => declared.filter(({ name }) => name !== 'enable'),
      fields: { allowed_origins: { problemOf: lockOut } },
    },
    {
      path: 'access/roles/{name}',
      block: 'access_role',
      isSudo: true,
      usual: 'policies requester_groups approver_groups approvals ttl',
      columns: 'policies requester_groups approver_groups ttl',
      fields: { requester_groups: GROUP_NAMES, approver_groups: GROUP_NAMES },
    },
    {
      path: 'namespaces/{name}',
      design: 'namespace',
      usual: 'custom_metadata',
      reshape: (declared) => declared.filter(({ name }) => name !== 'seal'),
    },
    { path: 'config/control-group', text: 'controlGroup', block: 'control_group_config' },
    { path: 'rotate/config', text: 'keyRotation' },
    {
      path: 'storage/raft/snapshot-auto/config/{name}',
      block: 'snapshot_schedule',
      design: 'snapshots',
      isSudo: true,
      usual: 'interval retain storage_type path_prefix',
      fields: { retain: { default: 1 }, file_prefix: { default: 'coffer-snapshot' } },
    },
  ],
  identity: [
    { path: 'entity-alias/id/{name}', resent: 'external_id issuer', fixed: 'external_id issuer' },
    { path: 'group/id/{name}', fixed: 'type' },
    { path: 'group/name/{name}', fixed: 'type id' },
    { path: 'entity/name/{name}', fixed: 'id' },
    { path: 'oidc/config', block: 'oidc_config' },
    {
      path: 'oidc/scope/{name}',
      block: 'oidc_scope',
      usual: 'template description',
      columns: 'description template',
      initial: { template: '{"name": {{identity.entity.name}}, "groups": {{identity.entity.groups.names}}}' },
    },
    {
      path: 'oidc/assignment/{name}',
      usual: 'group_ids entity_ids',
      columns: 'group_ids entity_ids',
      builtIn: 'allow_all',
      locksBuiltIn: true,
    },
    {
      path: 'oidc/key/{name}',
      columns: 'algorithm rotation_period allowed_client_ids',
      builtIn: 'default',
      initial: { allowed_client_ids: ['*'] },
    },
    {
      path: 'oidc/role/{name}',
      block: 'oidc_role',
      usual: 'key template ttl',
      columns: 'key ttl client_id',
      fields: { key: { namesAt: 'identity/oidc/key/' } },
    },
    {
      path: 'oidc/client/{name}',
      block: 'oidc_client',
      fixed: 'key client_type',
      usual: 'redirect_uris assignments client_type',
      columns: 'redirect_uris assignments client_type',
      fields: { key: { namesAt: 'identity/oidc/key/' }, assignments: { namesAt: 'identity/oidc/assignment/' } },
    },
    // A read has the provider's whole address, and a write takes only its origin.
    {
      path: 'oidc/provider/{name}',
      builtIn: 'default',
      columns: 'issuer allowed_client_ids scopes_supported',
      fields: {
        scopes_supported: { namesAt: 'identity/oidc/scope/' },
        issuer: { decode: (url) => url.split('/v1/')[0] },
      },
    },
  ],
};
