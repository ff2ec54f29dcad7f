// The texts of generated forms and lists. The help of a field comes from the server.

/** @typedef {Record<string, string>} ByName */

export const forms = {
  name: 'Name',
  save: 'Save',
  create: 'Create',
  add: 'Add',
  /** @param {string} title */
  addTo: (title) => `Add to ${title}`,
  /** @param {string} name */
  saved: (name) => `Saved ${name}`,
  unchanged: 'Nothing has changed',
  tokenSettings: 'Token settings',
  rowActions: 'Actions',
  /** @param {string} name */
  notAmong: (name) => `Replace “${name}” by a name from the list.`,
  moreSettings: 'More settings',
  /** @param {boolean} isOn */
  flag: (isOn) => (isOn ? 'Yes' : 'No'),
  notSet: 'Not set',
  listHint: 'Press Enter after each',
  mapHint: 'One name=value on each line, or JSON.',
  /** @param {string} origin */
  ownOrigin: (origin) => `Add ${origin}, or this interface stops working.`,
  /** By the type or the name of a field. */
  examples: /** @type {ByName} */ ({
    connection_url: 'Such as postgresql://{{username}}:{{password}}@db.example.com:5432/shop',
    creation_statements: `Such as CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}';`,
    kubernetes_host: 'Such as https://kubernetes.default.svc',
    duration: 'Such as 30 minutes or 90 days',
    map: 'name=value',
    json: 'JSON',
  }),
  expected: /** @type {ByName} */ ({
    duration: 'Type a length of time, such as 30 minutes, 12 hours or 90 days.',
    number: 'Type a number.',
    map: 'Type one name=value on each line, each name once, or a JSON object.',
    json: 'This is not valid JSON.',
  }),
  /** @param {string} reason */
  refused: (reason) => `The server refuses this: ${reason}`,
  fixed: 'This cannot be changed.',
  stored: { kept: 'Leave empty to keep it', needed: 'Enter it again to save a change' },
  removeSecret: 'Remove the stored value',
  secretAgain: 'Enter this secret again. The server replaces all settings at once, so saving would erase it.',
  shownOnce: 'Copy the secret now. It is not shown again.',
  conflict: 'Somebody else has changed this since you opened the form. Nothing was saved.',
  loadNewest: 'Discard my changes and load the newest',
  exists: 'This exists already. Nothing was saved.',
  absent: 'This does not exist. Saving creates it.',
  invalidName: 'This name is not possible here. Use letters and digits, with - or . between them.',
  readOnly: 'Your policies let you read this, but not change it.',
  immutable: 'This cannot be changed. To replace it, delete it and create it again.',
  /** @param {string[]} resets */
  unread: (resets) =>
    'You may not read the present values. Only what you fill in is sent.' +
    (resets.length ? ` These can be reset if you leave them empty: ${resets.join(', ')}.` : ''),
  /** @param {string} path */
  replaceTitle: (path) => `Write ${path}`,
  replaceHint: 'You may not read this. If it exists, saving replaces its settings.',
  replace: 'Save anyway',
  notSaved: 'Nothing was saved.',

  asCode: 'Show as code',
  command: { title: 'Command', name: 'the command' },
  block: { title: 'Block for coffer config apply', name: 'the block' },
  /** @param {string[]} names */
  variables: (names) => `Secrets are left out. Set these environment variables first: ${names.join(', ')}.`,
  /** @param {string[]} names */
  leftOut: (names) => `Not included, so check them afterwards: ${names.join(', ')}.`,
  raiseVersion:
    'To send secrets to an object that exists, raise the version of its block, and declare secret_versions.',

  /** @param {string} title */
  filter: (title) => `Filter ${title.toLowerCase()}`,
  none: 'None yet',
  noMatch: 'Nothing fits the filter',
  incomplete: 'Your policies do not let you list all of them.',
  unknown: 'not readable',
  isDefault: 'default',
  delete: 'Delete',
  /** @param {string} name */
  deleteTitle: (name) => `Delete ${name}`,
  deleteHint: 'This cannot be undone.',
  deleteLogin: 'This cannot be undone. Tokens that were issued stay valid until they expire.',
  deleteKey: 'Everything that depends on it stops working. This cannot be undone.',
  deleteConnection: {
    /** @param {number} count */
    leases: (count) =>
      `${count === 1 ? '1 lease stays' : `${count} leases stay`} valid, but cannot be renewed. Coffer still revokes ` +
      'each user when its lease ends. A new connection of this name takes over the leases.',
    noLeases: 'It has no leases.',
    /** @param {string[]} names */
    roles: (names) => `These roles stop issuing credentials: ${names.join(', ')}.`,
    /** @param {string[]} names */
    staticRoles: (names) => `These static roles stop rotating and serving their passwords: ${names.join(', ')}.`,
    rotated: 'Its password was rotated, so only Coffer knows it.',
    perhapsRotated: 'If its password was rotated, only Coffer knows it.',
    /** @param {boolean} hasLeases */
    erased: (hasLeases) =>
      `Coffer erases it ${hasLeases ? 'after the last lease' : 'now'}. To connect as that user again, set a new ` +
      'password in the database.',
    unknown: [
      'Your policies do not let you see its leases and roles.',
      'Leases stay valid, but cannot be renewed. Coffer still revokes each user when its lease ends.',
      'Its roles stop issuing credentials, and its static roles stop rotating and serving their passwords.',
      'If its password was rotated, only Coffer knows it. Coffer erases it once no lease is left.',
    ],
  },
  /** @param {string} name */
  deleted: (name) => `Deleted ${name}`,

  /** Words in the names of fields that are not written in lower case. */
  spellings: `ACME AIA AMI API ARN ARNs AWS Azure CA CIDR CIDRs CN CRL CSR DN DNS EAB EC2 GCE GCS Google HMAC IAM ID IDs
    IP JSON JWKS JWT KMS Kubernetes LDIF MFA OCSP OIDC OIDs OU PEM PSS QR S3 SANs StartTLS STS TLS TTL URI URIs URL
    VPC`.split(/\s+/),
  /** For names that are not readable by themselves. */
  labels: /** @type {ByName} */ ({
    allowed_client_ids: 'Allowed clients',
    auth_method_accessors: 'Auth methods',
    barcode: 'QR code',
    binddn: 'Bind DN',
    bindpass: 'Bind password',
    bound_service_account_names: 'ServiceAccounts',
    bound_service_account_namespaces: 'Namespaces',
    cas_required: 'Require check-and-set',
    db_name: 'Connection',
    discoverdn: 'Discover DN',
    entity_ids: 'Entities',
    group_ids: 'Groups',
    groupattr: 'Group attribute',
    groupdn: 'Group DN',
    groupfilter: 'Group filter',
    identity_entity_ids: 'Entities',
    identity_group_ids: 'Groups',
    issuer_ref: 'Issuer',
    jwt_supported_algs: 'Signature algorithms',
    jwt_validation_pubkeys: 'Public keys',
    kubernetes_ca_cert: 'Kubernetes CA certificate',
    last_vault_rotation: 'Last rotation',
    member_entity_ids: 'Members',
    member_group_ids: 'Subgroups',
    meta: 'Metadata',
    mfa_method_ids: 'MFA methods',
    mount_accessor: 'Auth method',
    no_parent: 'Orphan',
    num_uses: 'Number of uses',
    plugin_name: 'Database plugin',
    secret_id_num_uses: 'Uses of a secret ID',
    token_num_uses: 'Uses of a token',
    token_policies: 'Policies',
    upndomain: 'UPN domain',
    userattr: 'User attribute',
    userdn: 'User DN',
    userfilter: 'User filter',
    value: 'Policies',
    vhost_topics: 'Topic permissions',
    vhosts: 'Virtual hosts',
  }),

  listingHelp: 'Whether the login page offers this method: `unauth` shows it to everybody, `hidden` does not.',
  lockout: /** @type {ByName} */ ({
    lockout_threshold: 'The number of failed logins that lock a user out.',
    lockout_duration: 'How long a user stays locked out.',
    lockout_counter_reset_duration: 'The time without a failed login after which the count restarts.',
    lockout_disable: 'Never lock users out.',
  }),
  auditOptions: {
    file_path: 'A file on each node, not a folder: for example `/var/log/coffer/audit.log`. Or `stdout`.',
    mode: 'The mode of the file. The default is `0600`.',
    chain: 'Links the entries with hashes, so that changes of the file are detected.',
    chain_key_file: 'A file on each node with a key for these hashes.',
    address: '`HOST:PORT`, or the path of a Unix socket.',
    socket_type: '`tcp` (the default), `udp`, `unix`, `unixgram` or `unixpacket`.',
    write_timeout: 'The time limit for an entry. 0 for none.',
    facility: 'The default is `AUTH`.',
    tag: 'The default is `vault`.',
    uri: 'Receives a POST request for each entry.',
    headers: 'A JSON object with a list of strings for each header.',
    timeout: 'The time limit for an entry.',
    tls_ca_cert: 'A file on each node with the CA certificate of the receiver.',
    tls_client_cert: 'A file on each node with a client certificate.',
    tls_client_key: 'A file on each node with its key.',
    tls_server_name: 'The name that the certificate of the receiver must have.',
    format: 'The format of the entries.',
    log_raw: 'Records secrets in plain text instead of their hashes.',
    hmac_accessor: 'Hashes the accessors of tokens.',
    elide_list_responses: 'Records only the number of names in a list.',
    prefix: 'Text before each entry. The server needs `allow_audit_log_prefixing`.',
    skip_test: 'Enables the device without a test entry.',
    filter: 'An expression that selects the entries.',
    exclude: 'The fields to leave out of entries, as JSON.',
    fallback: 'Records only the entries that no other device takes.',
  },
};
