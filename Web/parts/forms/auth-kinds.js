// The objects and actions of each type of auth method.

/** @typedef {import('./kinds.js').Kind} Kind */

/** @param {string} block @param {string} usual @param {Partial<Kind>} [more] @returns {Kind} */
const role = (block, usual, more) => ({
  path: 'role/{name}',
  text: 'role',
  block,
  usual: `${usual} token_policies token_ttl`,
  columns: 'token_policies token_ttl',
  ...more,
});

/** @param {string} block @param {string} usual @param {Partial<Kind>} [more] @returns {Kind} */
const config = (block, usual, more) => ({ path: 'config', text: 'config', isNeeded: true, block, usual, ...more });

/** @type {Kind} */
const CHECK = { path: 'config/check', text: 'check', isAction: true };

const IN_NANOSECONDS = { isResent: true, decode: (/** @type {number} */ read) => read / 1e9 };

/** @type {Kind['fields']} */
const GITHUB_POLICIES = { value: { type: 'list', namesAt: 'sys/policies/acl/', encode: (names) => names.join(',') } };

/** @param {string} type @param {string} usual of the configuration @returns {Kind[]} */
const jwt = (type, usual) => [
  config('jwt_config', usual, {
    fields: { oidc_client_secret: { setIf: 'oidc_client_id' }, default_role: { namesAt: '{mount}role/' } },
  }),
  role('jwt_role', 'role_type user_claim allowed_redirect_uris bound_audiences bound_claims groups_claim', {
    initial: { role_type: type, user_claim: 'sub' },
    variants: ['role_type', { oidc: 'allowed_redirect_uris oidc_scopes callback_mode poll_interval max_age' }],
  }),
  CHECK,
];

/** @type {Record<string, Kind[]>} */
export const AUTH_KINDS = {
  userpass: [
    role('userpass_user', 'password', {
      path: 'users/{name}',
      text: 'user',
      design: 'user',
      notInBlock: 'password_hash',
      fields: {
        password: { isRemovable: false, requiredWithout: 'password_hash' },
        password_hash: { isRemovable: false },
      },
    }),
    CHECK,
  ],
  oidc: jwt('oidc', 'oidc_discovery_url oidc_client_id oidc_client_secret default_role'),
  ldap: [
    config('ldap_config', 'url binddn bindpass userdn userattr groupdn certificate', {
      notInBlock: 'client_tls_cert client_tls_key',
    }),
    { path: 'groups/{name...}', text: 'group', block: 'ldap_group', columns: 'policies' },
    { path: 'users/{name...}', text: 'user', block: 'ldap_user', columns: 'policies groups' },
    { path: 'config/rotate-root', text: 'rotateRoot', isAction: true, of: 'config', isDangerous: true },
    CHECK,
  ],
  github: [
    config('github_config', 'organization base_url token_policies token_ttl'),
    { path: 'map/teams/{name}', text: 'team', block: 'github_team', columns: 'value', fields: GITHUB_POLICIES },
    { path: 'map/users/{name}', text: 'user', block: 'github_user', columns: 'value', fields: GITHUB_POLICIES },
  ],
  kubernetes: [
    config('kubernetes_config', 'kubernetes_host kubernetes_ca_cert token_reviewer_jwt'),
    role('kubernetes_role', 'bound_service_account_names bound_service_account_namespaces audience', {
      columns: 'bound_service_account_names bound_service_account_namespaces token_policies',
      design: 'kubernetesRole',
      resent: 'bound_service_account_namespace_selector',
    }),
    CHECK,
  ],
  jwt: jwt('jwt', 'oidc_discovery_url jwks_url jwt_validation_pubkeys bound_issuer default_role'),
  approle: [
    role('approle_role', 'token_policies token_ttl secret_id_ttl secret_id_num_uses', { notInBlock: 'role_id' }),
    { path: 'role/{name}/secret-id', isAction: true, usual: 'ttl num_uses' },
    CHECK,
  ],
  cert: [
    role('cert_role', 'certificate allowed_common_names', { path: 'certs/{name}' }),
    { path: 'crls/{name}', text: 'crl', isImmutable: true, absent: 400, shows: 'cdp serials' },
    config('cert_config', 'disable_binding enable_identity_alias_metadata', { isNeeded: false }),
    CHECK,
  ],
  aws: [
    config('aws_config', 'iam_server_id_header_value access_key secret_key', {
      path: 'config/client',
      isNeeded: false,
      notInBlock: 'use_sts_region_from_client',
      fields: { secret_key: { setIf: 'access_key' } },
    }),
    role('aws_role', 'auth_type bound_iam_principal_arn resolve_aws_unique_ids bound_account_id', {
      fixed: 'auth_type',
      variants: [
        'auth_type',
        {
          iam: 'bound_iam_principal_arn resolve_aws_unique_ids inferred_entity_type inferred_aws_region',
          ec2: 'role_tag allow_instance_migration disallow_reauthentication',
        },
      ],
    }),
    { path: 'role/{name}/tag', text: 'roleTag', isAction: true, of: 'role/{name}' },
    { path: 'config/sts/{name}', text: 'account', block: 'aws_sts_role', columns: 'sts_role' },
    { path: 'config/certificate/{name}', text: 'certificate', list: 'config/certificates/', block: 'aws_certificate' },
    { path: 'config/identity', text: 'aliases', block: 'aws_identity' },
    { path: 'config/tidy/identity-accesslist', text: 'tidyAccessList', block: 'aws_accesslist_tidy' },
    { path: 'config/tidy/roletag-denylist', text: 'tidyDenyList', block: 'aws_denylist_tidy' },
  ],
  azure: [
    config('azure_config', 'tenant_id resource environment', {
      fields: { retry_delay: IN_NANOSECONDS, max_retry_delay: IN_NANOSECONDS },
      notInBlock: 'retry_delay max_retry_delay client_secret',
    }),
    role('azure_role', 'bound_subscription_ids bound_resource_groups bound_service_principal_ids'),
  ],
  gcp: [
    config('gcp_config', 'credentials iam_alias gce_alias', { isNeeded: false, shows: 'client_email project_id' }),
    role('gcp_role', 'type bound_service_accounts bound_projects', {
      required: 'type',
      fixed: 'type',
      variants: [
        'type',
        { iam: 'max_jwt_exp allow_gce_inference', gce: 'bound_zones bound_regions bound_instance_groups bound_labels' },
      ],
      fields: { bound_labels: { type: 'map', encode: (map) => Object.entries(map).map((pair) => pair.join(':')) } },
    }),
  ],
  token: [
    {
      path: 'roles/{name}',
      text: 'role',
      block: 'token_role',
      usual: 'allowed_policies token_period token_explicit_max_ttl orphan renewable',
      columns: 'allowed_policies token_period',
    },
  ],
};
