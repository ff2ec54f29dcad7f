// The objects and actions of each type of secrets engine.

import { credentials } from '../../texts/credentials.js';

/** @typedef {import('./kinds.js').Kind} Kind */

/** @param {string} block @param {string} usual @param {Partial<Kind>} [more] @returns {Kind} */
const role = (block, usual, more) => ({ path: 'roles/{name}', text: 'role', block, usual, ...more });

/** @param {string} path @param {string} text @param {Partial<Kind>} [more] @returns {Kind} */
const action = (path, text, more) => ({ path, text, isAction: true, ...more });

/** `coffer config` counts some values as parts of a secret. */
const UNPRINTED = { isPrintable: () => false };
/** @type {Partial<import('./values.js').Field>} */
const JSON_TEXT = { type: 'json', encode: (value) => (value ? JSON.stringify(value) : '') };
const KEY_TYPE = { key_type: { choices: ['rsa', 'ec', 'ed25519'], default: 'rsa' } };
/** @type {Partial<import('./values.js').Field>} */
const SSH_USERS = {
  problemOf: (_, role) => {
    if (role.key_type !== 'ca' || !role.default_user || role.default_user_template || role.allowed_users_template)
      return '';
    const names = (/** @type {unknown} */ list) => `${list ?? ''}`.split(',').map((name) => name.trim());
    const allowed = names(role.allowed_users);
    const lacking = names(role.default_user).find((name) => !allowed.includes(name) && `${allowed}` !== '*');
    return lacking ? credentials.sign.defaultNotAllowed(lacking) : '';
  },
};
const DATABASE_ROLE = {
  db_name: { namesAt: '{mount}config/' },
  credential_type: { choices: ['password', 'rsa_private_key', 'client_certificate'], default: 'password' },
};

const SQL = 'connection_url tls_ca max_open_connections max_idle_connections max_connection_lifetime';
const MYSQL = `${SQL} tls_certificate_key tls_server_name tls_skip_verify`;
const REDIS = 'host port tls insecure_tls ca_cert';
const PLUGINS = {
  'postgresql-database-plugin': `${SQL} disable_escaping password_authentication tls_certificate private_key`,
  'mysql-database-plugin': MYSQL,
  'mysql-aurora-database-plugin': MYSQL,
  'mysql-rds-database-plugin': MYSQL,
  'mysql-legacy-database-plugin': MYSQL,
  'mongodb-database-plugin': `connection_url tls_ca tls_certificate_key write_concern connect_timeout socket_timeout
    server_selection_timeout`,
  'redis-database-plugin': REDIS,
  'valkey-database-plugin': REDIS,
};

/** @type {Record<string, Kind[]>} */
export const ENGINE_KINDS = {
  kv: [{ path: 'config', text: 'versions' }],
  database: [
    {
      path: 'config/{name}',
      text: 'connection',
      block: 'database_connection',
      usual: 'plugin_name connection_url host port username password allowed_roles verify_connection',
      columns: 'plugin_name allowed_roles',
      initial: { plugin_name: 'postgresql-database-plugin' },
      variants: ['plugin_name', PLUGINS],
      unpack: (data) => ({ ...data.connection_details, ...data }),
      fields: {
        rotation_period: { isObsolete: true },
        rotation_schedule: { isObsolete: true },
        rotation_window: { isObsolete: true },
        plugin_name: { choices: Object.keys(PLUGINS) },
        connection_url: { isSecret: false, isPrintable: (url) => url.includes('{{password}}') },
      },
    },
    role('database_role', 'db_name creation_statements default_ttl max_ttl', {
      columns: 'db_name default_ttl max_ttl',
      fields: DATABASE_ROLE,
    }),
    {
      path: 'static-roles/{name}',
      text: 'staticRole',
      block: 'database_static_role',
      usual: 'db_name username rotation_period rotation_schedule',
      columns: 'db_name username rotation_period',
      fixed: 'db_name username password skip_import_rotation',
      resent: 'username',
      shows: 'last_vault_rotation',
      notInBlock: 'password skip_import_rotation self_managed_password',
      // Beside a schedule, the server refuses even a period of zero.
      fields: { ...DATABASE_ROLE, rotation_period: { encode: (text) => (text === '0s' ? null : text) } },
    },
    action('reset/{name}', 'reconnect', { of: 'config/{name}' }),
    action('rotate-root/{name}', 'rotateRoot', { of: 'config/{name}', isDangerous: true }),
    action('rotate-role/{name}', 'rotatePassword', { of: 'static-roles/{name}', isDangerous: true }),
  ],
  pki: [
    {
      path: 'issuer/{name}',
      text: 'issuer',
      list: 'issuers/',
      isGenerated: true,
      isDangerous: true,
      usual: 'issuer_name usage leaf_not_after_behavior',
      columns: 'usage',
      unpack: (data) => ({ ...data, usage: data.usage.split(',') }),
      shows: 'issuer_id key_id certificate',
      fields: { leaf_not_after_behavior: { choices: ['err', 'truncate', 'permit', 'always_enforce_err'] } },
    },
    role('pki_role', 'allowed_domains allow_subdomains allow_bare_domains ttl max_ttl key_type key_bits issuer_ref', {
      columns: 'allowed_domains max_ttl',
      fields: {
        key_type: { choices: [...KEY_TYPE.key_type.choices, 'any'] },
        key_bits: { resetWith: 'key_type' },
      },
    }),
    {
      path: 'key/{name}',
      text: 'key',
      list: 'keys/',
      isGenerated: true,
      isDangerous: true,
      columns: 'key_type',
      shows: 'key_id key_type',
    },
    { path: 'config/urls', text: 'urls', block: 'pki_urls' },
    {
      path: 'config/issuers',
      text: 'defaultIssuer',
      resent: 'default',
      fields: { default: { namesAt: '{mount}issuers/' } },
    },
    { path: 'config/keys', text: 'defaultKey', fields: { default: { namesAt: '{mount}keys/' } } },
    { path: 'config/crl', text: 'revocation', block: 'pki_crl', usual: 'expiry auto_rebuild disable ocsp_disable' },
    { path: 'config/cluster', text: 'cluster', block: 'pki_cluster' },
    { path: 'config/acme', text: 'acme', block: 'pki_acme', usual: 'enabled default_directory_policy eab_policy' },
    {
      path: 'config/auto-tidy',
      text: 'autoTidy',
      usual: 'enabled interval_duration tidy_cert_store tidy_revoked_certs',
    },
    action('root/generate/internal', 'generateRoot', {
      usual: 'common_name issuer_name ttl key_type',
      required: 'common_name',
      fields: KEY_TYPE,
    }),
    action('intermediate/generate/internal', 'generateCSR', { usual: 'common_name key_type', fields: KEY_TYPE }),
    action('intermediate/set-signed', 'setSigned'),
    action('issuers/import/bundle', 'importCA'),
    action('issuer/{name}/sign-intermediate', 'signIntermediate', {
      of: 'issuer/{name}',
      usual: 'csr common_name ttl',
    }),
    action('issuer/{name}/revoke', 'revokeIssuer', { of: 'issuer/{name}', isDangerous: true }),
    action('crl/rotate', 'rotateCRL', { of: 'config/crl' }),
    action('acme/new-eab', 'newBinding', { of: 'config/acme' }),
    action('tidy', 'tidy', { of: 'config/auto-tidy', usual: 'tidy_cert_store tidy_revoked_certs safety_buffer' }),
  ],
  transit: [
    {
      path: 'keys/{name}',
      text: 'key',
      update: 'keys/{name}/config',
      block: 'transit_key',
      isDangerous: true,
      usual: 'type auto_rotate_period min_decryption_version exportable deletion_allowed',
      columns: 'type latest_version',
      shows: 'latest_version',
      notInBlock: `min_decryption_version min_encryption_version deletion_allowed context parameter_set
        hybrid_key_type_pqc hybrid_key_type_ec`,
      fields: {
        type: {
          default: 'aes256-gcm96',
          help: 'AES and ChaCha20 encrypt. Ed25519 and ECDSA sign, and RSA does both. ML and CMAC need `extended_key_types`.',
          choices:
            `aes256-gcm96 aes128-gcm96 chacha20-poly1305 ed25519 ecdsa-p256 ecdsa-p384 ecdsa-p521 rsa-2048 rsa-3072
            rsa-4096 hmac ml-dsa ml-kem aes128-cmac aes192-cmac aes256-cmac`.split(/\s+/),
        },
      },
    },
    action('keys/{name}/rotate', 'rotateKey', { of: 'keys/{name}' }),
    { path: 'config/keys', text: 'keyCreation' },
    { path: 'cache-config', text: 'cache' },
  ],
  ssh: [
    {
      path: 'config/ca',
      text: 'sshCA',
      isImmutable: true,
      isDangerous: true,
      absent: 400,
      usual: 'key_type',
      shows: 'public_key',
      fields: { generate_signing_key: { default: undefined } },
    },
    role('ssh_role', 'key_type default_user allowed_users cidr_list allow_user_certificates default_extensions ttl', {
      columns: 'key_type default_user',
      fixed: 'key_type',
      initial: { key_type: 'ca', allow_user_certificates: true },
      fields: { key_type: { choices: ['ca', 'otp'] }, default_user: SSH_USERS, allowed_users: SSH_USERS },
      variants: [
        'key_type',
        {
          otp: 'cidr_list exclude_cidr_list port',
          ca: `default_user_template allowed_users_template allowed_domains allowed_domains_template
            allowed_critical_options allowed_extensions default_critical_options default_extensions key_id_format
            default_extensions_template allow_user_certificates allow_host_certificates allow_bare_domains
            allow_subdomains allow_user_key_ids allowed_user_key_lengths algorithm_signer not_before_duration
            allow_empty_principals`,
        },
      ],
    }),
    { path: 'config/zeroaddress', text: 'zeroAddress', fields: { roles: { namesAt: '{mount}roles/' } } },
  ],
  totp: [
    {
      path: 'keys/{name}',
      text: 'key',
      isImmutable: true,
      isDangerous: true,
      usual: 'generate url key issuer account_name',
      columns: 'issuer account_name',
      shows: 'issuer account_name period algorithm digits',
      variants: ['generate', { true: 'exported key_size qr_size', false: 'url key' }],
    },
  ],
  kubernetes: [
    { path: 'config', text: 'config', block: 'kubernetes_secrets_config', isNeeded: true, resent: 'kubernetes_host' },
    role(
      'kubernetes_secrets_role',
      'allowed_kubernetes_namespaces service_account_name kubernetes_role_name generated_role_rules token_default_ttl',
      { columns: 'allowed_kubernetes_namespaces' },
    ),
  ],
  aws: [
    {
      path: 'config/root',
      text: 'config',
      block: 'aws_secrets_config',
      usual: 'access_key secret_key region',
      fields: { access_key: UNPRINTED, secret_key: { setIf: 'access_key' } },
    },
    role('aws_secrets_role', 'credential_type role_arns policy_arns policy_document', {
      columns: 'credential_type',
      variants: ['credential_type', { assumed_role: 'role_arns external_id session_tags', iam_user: 'user_path' }],
    }),
    { path: 'static-roles/{name}', text: 'staticRole', block: 'aws_secrets_static_role', columns: 'username' },
    { path: 'config/lease', text: 'leases', block: 'aws_secrets_lease', required: 'lease lease_max' },
    action('config/rotate-root', 'rotateRoot', { of: 'config/root', isDangerous: true }),
  ],
  ldap: [
    {
      path: 'config',
      text: 'config',
      block: 'ldap_secrets_config',
      isNeeded: true,
      usual: 'url binddn bindpass userdn schema certificate',
      required: 'binddn bindpass',
      fields: { client_tls_cert: UNPRINTED },
    },
    {
      path: 'static-role/{name...}',
      text: 'staticRole',
      block: 'ldap_secrets_static_role',
      usual: 'username dn rotation_period',
      columns: 'username rotation_period',
      fixed: 'username dn skip_import_rotation',
      shows: 'last_vault_rotation',
    },
    role('ldap_secrets_role', 'creation_ldif deletion_ldif default_ttl max_ttl', { path: 'role/{name...}' }),
    { path: 'library/{name...}', text: 'library', block: 'ldap_secrets_library', columns: 'service_account_names' },
    action('rotate-root', 'rotateRoot', { of: 'config', isDangerous: true }),
    action('rotate-role/{name...}', 'rotatePassword', { of: 'static-role/{name...}', isDangerous: true }),
  ],
  rabbitmq: [
    {
      path: 'config/connection',
      text: 'config',
      read: 'config/details',
      block: 'rabbitmq_connection',
      isNeeded: true,
      usual: 'connection_uri username password verify_connection',
      fields: { verify_connection: { default: true } },
    },
    role('rabbitmq_role', 'tags vhosts', { columns: 'tags', fields: { vhosts: JSON_TEXT, vhost_topics: JSON_TEXT } }),
    { path: 'config/lease', text: 'leases', block: 'rabbitmq_lease' },
  ],
};
