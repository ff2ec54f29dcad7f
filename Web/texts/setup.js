// The texts of engines, auth methods and audit devices.

/** @typedef {Record<string, [title: string, about: string, add?: string]>} Titles */

export const setup = {
  engines: {
    title: 'Secrets engines',
    about: 'They store secrets, issue credentials and encrypt data.',
    enable: 'Enable an engine',
    pathHint: 'The start of its paths in the API and in policies.',
    moveHint: 'All its leases are revoked. Policies and applications that use the old path stop working.',
    disableHint: 'All its secrets, keys and roles are deleted, and its leases are revoked. This cannot be undone.',
    types: /** @type {Titles} */ ({
      'kv-v2': ['Key-value', 'Passwords and API keys, with versions.'],
      database: ['Databases', 'Short-lived logins for PostgreSQL, MySQL, MongoDB and Redis.'],
      pki: ['PKI', 'A certificate authority for TLS, with ACME.'],
      transit: ['Transit', 'Encrypts and signs data with keys that stay here.'],
      ssh: ['SSH', 'Certificates and one-time passwords for SSH.'],
      totp: ['TOTP', 'Time-based codes for shared accounts.'],
      kubernetes: ['Kubernetes', 'Short-lived tokens of ServiceAccounts.'],
      aws: ['AWS', 'Short-lived credentials for AWS.'],
      ldap: ['LDAP', 'Rotates and lends accounts of a directory.'],
      rabbitmq: ['RabbitMQ', 'Short-lived users of RabbitMQ.'],
      kv: ['Key-value, version 1', 'Without versions, for older clients.'],
    }),
  },

  methods: {
    title: 'Auth methods',
    about: 'How people and programs log in.',
    enable: 'Enable a method',
    pathHint: 'Clients log in below `auth/` and this path.',
    moveHint:
      'All tokens from its logins are revoked, also yours if it is one. Only batch tokens work until they expire. ' +
      'Clients must use the new path.',
    disableHint:
      'All its users and roles are deleted, and all tokens from its logins are revoked, also yours if it is one. ' +
      'Only batch tokens work until they expire. This cannot be undone.',
    types: /** @type {Titles} */ ({
      userpass: ['Username and password', 'People with accounts in this server.'],
      oidc: ['OIDC', 'Single sign-on with your identity provider.'],
      ldap: ['LDAP', 'People from Active Directory or OpenLDAP.'],
      github: ['GitHub', 'Members of an organisation, with personal tokens.'],
      kubernetes: ['Kubernetes', 'Pods, with the token of their ServiceAccount.'],
      jwt: ['JWT', 'Pipelines such as GitHub Actions and GitLab CI.'],
      approle: ['AppRole', 'Programs, with a role ID and a secret ID.'],
      cert: ['TLS certificate', 'Machines, with a client certificate.'],
      aws: ['AWS', 'IAM principals and EC2 instances.'],
      azure: ['Azure', 'Managed identities.'],
      gcp: ['Google Cloud', 'Service accounts and instances.'],
    }),
  },

  builtIn: /** @type {Record<string, string>} */ ({
    token: 'Token',
    cubbyhole: 'Cubbyhole',
    identity: 'Identity',
    system: 'System',
  }),

  mounts: {
    path: 'Path',
    type: 'Type',
    description: 'Description',
    visible: 'on the login page',
    chooseType: 'Choose a type.',
    enable: 'Enable',
    /** @param {string} name */
    enableTitle: (name) => `Enable ${name}`,
    /** @param {string} name */
    enabled: (name) => `Enabled ${name}`,
    tune: 'Tune',
    /** @param {string} name */
    tuneTitle: (name) => `Tune ${name}`,
    tuneHint: 'Where a TTL is empty, that of the server applies.',
    move: 'Move',
    newPath: 'New path',
    /** @param {string} name */
    moveTitle: (name) => `Move ${name}`,
    /** @param {string} name */
    moved: (name) => `Moved to ${name}`,
    notMoved: 'It was not moved, because its leases could not be revoked. The log of the server has the reason.',
    gone: 'Somebody else has moved or disabled it since you opened the page. Nothing was changed.',
    disable: 'Disable',
    /** @param {string} name */
    disableTitle: (name) => `Disable ${name}`,
    /** @param {string} name */
    disabled: (name) => `Disabled ${name}`,
    /** @param {string} name */
    done: (name) => `Done: ${name}`,
    unconfigured: 'This does not work until it is configured.',
    configure: 'Configure',
    actions: 'Actions',
    settings: 'Settings',
    details: 'Details',
    apiPath: 'Path in the API',
    accessor: 'Accessor',
    defaultTTL: 'Default TTL',
    maxTTL: 'Maximum TTL',
    openSecrets: 'Open secrets',
    useKeys: 'Encrypt and sign',
    getCredentials: 'Get credentials',
  },

  plugins: {
    /** @param {string} name @param {string} [version] */
    type: (name, version) => `Plugin ${name} ${version ?? ''}`.trim(),
    about: 'A registered plugin.',
    use: 'How to use it',
    useHint: 'Each plugin has paths of its own, so there are no forms for it. Its help lists the paths.',
    openConsole: 'Open the API console',
    commands: 'Commands',
    help: 'The plugin’s help',
    noHelp: 'The plugin has no help.',
    runningVersion: 'Running version',
    runningSHA256: 'Running SHA-256',
    noVersion: 'None',
    notRunning: 'The plugin is not running',
    restart: 'Restart the plugin',
    /** @param {string} name */
    restarted: (name) => `Restarted the plugin of ${name}`,
    /** @param {string} [version] */
    awaitsRestart: (version) => `Version ${version} is selected, but runs only after a restart of the plugin.`,
  },

  appRole: {
    roleId: 'Role ID',
    secretId: 'Secret ID',
    create: 'Generate a secret ID',
    /** @param {number} count */
    secretIds: (count) => (count === 1 ? '1 secret ID' : `${count} secret IDs`),
    filter: 'Filter accessors',
    destroy: 'Destroy',
    /** @param {string} name */
    destroyTitle: (name) => `Destroy ${name}`,
    destroyHint: 'Nobody can log in with this secret ID any more. Tokens stay valid until they expire.',
    destroyed: 'Destroyed the secret ID',
  },

  server: { title: 'Server settings', about: 'Quotas, password policies and HTTP headers.' },

  audit: {
    title: 'Audit devices',
    about: 'Audit devices record every request and its response. Secret values are replaced by hashes.',
    path: 'Name',
    type: 'Type',
    target: 'Writes to',
    description: 'Description',
    none: 'No audit device is enabled',
    noneHint: 'Nobody can find out later who read or changed a secret.',
    enable: 'Enable a device',
    enableHint: 'The server refuses every request that no device can record. A second device protects against that.',
    nameHint: 'Any name, such as file.',
    optionsHint: 'Options cannot be changed. Enable another device, then disable this one.',
    disableHint: 'Its key for hashes is deleted, so values can no longer be looked up in what it has written.',
    lastDevice: 'It is the only device: no request will be recorded.',
    find: 'Find a value in the log',
    findHint: 'The log contains hashes instead of values. Type a value to get its hash, then search the log for it.',
    device: 'Device',
    value: 'Value',
    hash: 'Calculate the hash',
    result: 'the hash',
    needsValue: 'Type the value that you are looking for.',
  },
};

/** By the `text` of a kind of object or action. @type {Titles} */
export const kindTexts = {
  // Lists
  role: ['Roles', 'A role sets what clients get, and for how long.', 'New role'],
  staticRole: ['Static roles', 'Existing accounts whose credentials the server rotates.', 'New static role'],
  user: ['Users', 'To let them change their own passwords, use the menu of “People and groups”.', 'New user'],
  group: ['Groups', 'The policies for groups of the directory.', 'New group'],
  team: ['Teams', 'The policies for teams of the organisation.', 'New team'],
  connection: ['Connections', 'The databases in which roles create users.', 'New connection'],
  library: ['Libraries', 'Accounts that people check out and in.', 'New library'],
  issuer: ['Issuers', 'The CAs that sign certificates. The actions below generate or import one.'],
  key: ['Keys', '', 'New key'],
  crl: ['Revocation lists', 'Certificates in them cannot log in.', 'New revocation list'],
  account: ['Other accounts', 'The role to assume in each. The name is the ID of the account.', 'New account'],
  certificate: ['Certificates of AWS', 'They verify the identity documents of instances.', 'New certificate'],
  rateLimit: ['Rate limits', 'How many requests clients can send to a path.', 'New rate limit'],
  leaseLimit: ['Lease count quotas', 'How many leases a path can have.', 'New quota'],
  passwordPolicy: ['Password policies', 'How generated passwords are composed.', 'New password policy'],
  responseHeader: ['Response headers', 'Added to the pages of this interface.', 'New response header'],
  auditedHeader: ['Audited headers', 'Request headers that the audit log records.', 'New audited header'],

  // Settings
  config: ['Configuration', 'The settings that all roles and users share.'],
  versions: ['Versions', 'How many are kept, and check-and-set.'],
  leases: ['Leases', 'How long credentials are valid.'],
  aliases: ['Aliases', 'What identifies an entity.'],
  tidyAccessList: ['Access list', 'When expired instances are removed.'],
  tidyDenyList: ['Deny list', 'When expired role tags are removed.'],
  urls: ['URLs', 'Where clients find the CA, its CRL and OCSP.'],
  defaultIssuer: ['Default issuer', 'It signs unless a role names another.'],
  defaultKey: ['Default key', 'For requests that name no key.'],
  revocation: ['Revocation', 'CRLs and OCSP.'],
  cluster: ['Cluster address', 'The public URL of this engine.'],
  acme: ['ACME', 'For certbot, cert-manager and others.'],
  autoTidy: ['Automatic tidy', 'Removes expired certificates.'],
  keyCreation: ['Key creation', 'Whether encrypting creates a missing key.'],
  cache: ['Cache', 'How many keys stay in memory.'],
  sshCA: ['Certificate authority', 'Generate or import the key that signs.'],
  zeroAddress: ['Any address', 'Roles whose passwords work on all machines.'],
  quotaConfig: ['All rate limits', 'Exempt paths, headers and auditing.'],
  cors: ['CORS', 'Websites that may use the API.'],
  controlGroup: ['Approvals', 'How long a request can wait for approval.'],
  keyRotation: ['Key rotation', 'When the storage gets a new key.'],

  // Actions
  check: ['Test a login', 'Shows what works and what does not, without a token being issued.'],
  roleTag: ['Create a role tag', 'It restricts the role for one instance.'],
  reconnect: ['Reconnect', 'Closes the open connections to the database.'],
  rotateRoot: ['Rotate root credentials', 'The present ones stop working. Only the server will know the new ones.'],
  rotatePassword: ['Rotate the password', 'The present password stops working.'],
  rotateKey: ['Rotate the key', 'New data gets a new version. Older versions still decrypt.'],
  generateRoot: ['Generate a root CA', 'A self-signed CA whose key stays in the server.'],
  generateCSR: ['Generate an intermediate CSR', 'Have another CA sign it, then import the certificate.'],
  setSigned: ['Import a signed intermediate', 'The certificate for a CSR of this engine.'],
  importCA: ['Import a CA', 'Existing certificates and keys in PEM.'],
  signIntermediate: ['Sign an intermediate', 'Issues a CA certificate for a CSR.'],
  revokeIssuer: ['Revoke', 'This issuer can never sign certificates again.'],
  rotateCRL: ['Rebuild the CRL', 'Signs new revocation lists now.'],
  newBinding: ['Create an EAB key', 'An ACME client registers its account with it.'],
  tidy: ['Tidy now', 'Removes what has expired.'],
};
