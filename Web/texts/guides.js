// The texts of the guides.

const OTHER_PATH = 'choose another path under “More options”';

/** @param {string[]} names */
const policies = (names) => `the ${names.length === 1 ? 'policy' : 'policies'} ${names.join(', ')}`;

export const guides = {
  title: 'Guides',
  about: 'Answer a few questions, review what will be created, and test it. Repeat a guide for each application.',
  colleague: { title: 'Add a colleague', about: 'A login with a password, and access to secrets.' },
  none: {
    title: 'Your policies allow no guide',
    text: 'Guides create engines, auth methods and roles. Ask an administrator.',
  },
  steps: 'Steps',
  next: 'Continue',
  change: 'Change the answers',
  more: 'More options',
  usage: 'Use it',
  done: 'Done',
  /** @param {string[]} names */
  omitted: (names) => `This was left out, because no test has passed: ${names.join('; ')}.`,
  finish: 'Do it without a test',
  probe: {
    description: 'A guide tries a connection here. You can disable it.',
    forbidden: 'The connection is checked only at the end, because you may not create a mount to try it.',
    /** @param {string} mount */
    leftOver: (mount) => `The mount ${mount}/ was for a trial, and could not be removed. Disable it.`,
  },
  oneLine: 'This field takes one line, so nothing was pasted.',
  leave: {
    title: 'Leave this guide',
    text: 'The answers of finished steps stay in this tab, but passwords, tokens and secret values do not.',
    action: 'Leave',
  },
  /** @param {string} text */
  example: (text) => `e.g. ${text}`,
  /** @param {string} file */
  download: (file) => `Download ${file}`,
  /** @param {string} name */
  givePolicy: (name) => `Give the policy ${name} to the roles and groups that need this.`,
  /** @param {string} mount @param {string} address */
  connected: (mount, address) =>
    `${mount}/ is already connected to ${address}. To connect something else, go back and ${OTHER_PATH}.`,
  kinds: { secret: 'Secrets engine', auth: 'Auth method', policy: 'Policy', role: 'Role', connection: 'Connection' },
  rules: {
    name: 'Use up to 50 lower-case letters and digits, with hyphens between them.',
    label: 'Use up to 63 lower-case letters and digits, with hyphens between them.',
    path: 'Use letters, digits, dots, hyphens and underscores, with slashes only between names.',
    identifier: 'Use up to 63 letters, digits and underscores, with hyphens between them.',
    domain: 'Use lower-case letters and digits, with dots or hyphens between them.',
    account: 'Use lower-case letters and digits, with dots or hyphens between them. Or use * for all.',
    host: 'Type a host name or an IP address, and perhaps a port: db.example.com:5432.',
    url: 'Type a URL that begins with https:// or http://, without a query.',
    certificate: 'Paste PEM text, from -----BEGIN CERTIFICATE----- to -----END CERTIFICATE-----.',
  },
  fields: {
    application: { label: 'Application', example: 'shop', hint: 'Its role and its policy are named after it.' },
    secret: { label: 'Name of the secret', hint: 'In the folder of the application.' },
    kv: { label: 'Path of the KV engine' },
    mount: { label: 'Path of the secrets engine' },
    role: { label: 'Name of the role' },
    authority: {
      label: 'CA certificate',
      hint: 'In PEM. Leave it empty if Coffer’s machine already trusts that server.',
    },
  },

  review: {
    title: 'Review',
    about: 'Nothing is overwritten. If a step or the test fails, the guide removes what it has created.',
    complete: 'There is nothing left to create.',
    create: 'Create',
    states: {
      missing: 'New',
      extend: 'Will be extended',
      correct: 'Will be corrected',
      present: 'Exists',
      different: 'Differs',
      forbidden: 'Not allowed',
      failed: 'Failed',
    },
    afterTest: 'After the test',
    removed: 'Everything that the guide had created is removed again.',
    /** @param {string[]} names @param {string} reason */
    leftOver: (names, reason) =>
      `Not everything was removed. ${reason} ${names.length ? `This stays: ${names.join('; ')}.` : ''}`,
    /** @param {string} name */
    inUse: (name) => `Somebody has changed or used ${name}.`,
    keep: 'Use what differs as it is',
    undecided: 'Something exists with other settings. Go back and choose another name, or agree to use it as it is.',
    forbidden: 'Your policies do not allow all of this. Ask an administrator for the rights above.',
    /** @param {string} capability @param {string} path */
    needs: (capability, path) => `You need “${capability}” on ${path}.`,
    /** @param {string} name */
    changed: (name) => `Somebody has changed ${name} in the meantime. Review the list again.`,
    /** @param {string} type */
    type: (type) => `Of the type ${type}.`,
    /** @param {string} detail */
    planned: (detail) => `Planned: ${detail}`,
    /** @param {string} path @param {string} found @param {string} wanted */
    otherType: (path, found, wanted) => `${path}/ has the type ${found}. This guide needs ${wanted}, so ${OTHER_PATH}.`,
    /** @param {string} ttl */
    shortTTL: (ttl) => `Its maximum TTL is only ${ttl}.`,
    /** @param {string} name @param {string} value */
    differs: (name, value) => `Its “${name}” is ${value || 'empty'}`,
    /** @param {string[]} capabilities @param {string[]} paths */
    allows: (capabilities, paths) => `Allows ${capabilities.join(', ')} on ${paths.join(' and ')}`,
  },

  trial: {
    title: 'Test',
    run: 'Run the test',
    skip: 'Skip the test',
    anyway: 'Create it anyway',
    done: 'is done',
    forbidden: 'Everything is created, but you may not test it.',
    results: { ok: 'Passed', failed: 'Failed', skipped: 'Not tested' },
    verdicts: {
      good: 'Everything works.',
      warning: 'Nothing failed, but not everything was tested.',
      error: 'The test failed. Change the answers or the other system, and run it again.',
    },
    login: 'Token',
    secondFactor: 'needs a second factor, which the test does not ask for',
    cleanUp: 'Clean-up',
    revoked: 'the token is revoked',
    /** @param {string} text */
    expected: (text) => `Expected: ${text}`,
    /** @param {string} path */
    cannotRead: (path) => `the policies do not allow reading ${path}`,
    /** @param {string[]} names */
    policies: (names) => `issued with ${policies(names)}`,
  },

  secret: {
    title: 'Store a first secret',
    about: 'A versioned place for an application’s secrets, and a policy that reads them.',
    first: 'Secret',
    fields: {
      application: { label: 'Application', example: 'shop', hint: 'Its folder and its policy are named after it.' },
      key: { label: 'Field', example: 'api_key', hint: 'You can add more fields and files later.' },
      value: { label: 'Value' },
    },
    /** @param {string} key */
    detail: (key) => `With the field ${key}.`,
    otherValue: 'The secret does not have the value that you typed. Edit the secret to store it.',
    test: 'The test reads the secret with a short-lived token that has the application’s policy.',
    isRead: 'the token reads the value that you typed',
    open: 'Open the secret',
    command: { name: 'Command', about: 'Start a program with the value in its environment:' },
    request: { name: 'HTTP request', about: 'Or read it with any client of Vault’s API:' },
  },

  kubernetes: {
    title: 'Connect Kubernetes',
    about: 'Pods log in with their ServiceAccount and get their secrets.',
    first: 'Workload',
    second: 'Cluster',
    fields: {
      namespace: { label: 'Namespace', example: 'production', hint: 'Where its pods run.' },
      account: {
        label: 'ServiceAccount',
        hint: 'Empty means the name of the application. * admits the whole namespace.',
      },
      address: { label: 'Address of Coffer', example: 'https://coffer.coffer.svc:8200', hint: 'As pods reach it.' },
      policies: { label: 'Further policies', hint: 'For example, those for a database or for certificates.' },
      mount: { label: 'Path of the auth method', hint: 'Each cluster needs its own.' },
      where: { label: 'Coffer runs', choices: { inside: 'In this cluster', outside: 'Outside of this cluster' } },
      ownNamespace: { label: 'Coffer’s namespace' },
      ownAccount: { label: 'Coffer’s ServiceAccount' },
      host: { label: 'URL of the API server', example: 'https://k8s.example.com:6443', hint: 'As Coffer reaches it.' },
      reviewer: { label: 'Token of the reviewer', hint: 'It is valid until you delete its Secret.' },
      jwt: { label: 'Token of the ServiceAccount', hint: 'Without it, only the connection is tested.' },
    },
    binding: {
      name: 'Binding manifest',
      about:
        'Coffer must be allowed to review tokens. Unless the Helm chart did that, pass this to “kubectl create -f”:',
    },
    reviewer: {
      name: 'Reviewer manifest',
      about: 'Coffer needs an account that may review tokens. Pass this to “kubectl create -f”:',
    },
    print: { name: 'Commands', about: 'These print the answers for the three fields below:' },
    account: {
      name: 'ServiceAccount manifest',
      about: 'If the ServiceAccount does not exist yet, pass this to “kubectl create -f”:',
    },
    token: { name: 'Token command', about: 'The test logs in as a pod does. This prints a token for it:' },
    /** @param {string} account @param {string} namespace @param {string[]} names */
    detail: (account, namespace, names) =>
      `Gives ${policies(names)} to ${account === '*' ? 'every ServiceAccount' : `the ServiceAccount ${account}`} ` +
      `in ${namespace}, for 1 hour and at most 24.`,
    loopback: 'In a pod, this address is the pod itself. Use the name of Coffer’s Service, or of its machine.',
    noToken: 'paste a token of the ServiceAccount to try a login',
    access: 'Secret',
    /** @param {string} path */
    reads: (path) => `the token reads ${path}`,
    /** @param {string} path */
    noSecret: (path) => `the token may read ${path}, but there is no such secret yet`,
    operator: { name: 'Operator command', about: 'Install the operator, unless the cluster has it:' },
    sync: {
      name: 'Secret manifests',
      about:
        'Add these to the application’s manifests. The operator then keeps a Kubernetes Secret of the same name up ' +
        'to date. If Coffer’s certificate is from a private CA, add caCertSecretRef to the VaultConnection.',
    },
  },

  sso: {
    title: 'Set up single sign-on',
    about: 'People log in at your OpenID provider, and their groups decide what they may do.',
    first: 'People',
    second: 'Provider',
    fields: {
      provider: {
        label: 'Provider',
        choices: {
          other: 'Any OpenID provider',
          authentik: 'Authentik',
          google: 'Google Workspace',
          keycloak: 'Keycloak',
        },
      },
      administrators: {
        label: 'Group of administrators',
        example: 'coffer-admins',
        hint: 'As the provider names it. Its members may do everything.',
      },
      users: {
        label: 'Group of users',
        example: 'staff',
        hint: 'Repeat the guide for more groups. Nobody else can log in.',
      },
      domain: {
        label: 'Domain',
        example: 'example.com',
        hint: 'Google sends no groups, so everybody in this domain can log in.',
      },
      policies: { label: 'Policies of the users' },
      scopes: { label: 'Scopes', hint: 'Some providers send groups only with the scope “groups”.' },
      claim: { label: 'Claim with the groups' },
      mount: { label: 'Path of the auth method', hint: 'Each provider needs its own.' },
      issuer: {
        label: 'Issuer URL',
        example: 'https://sso.example.com/realms/company',
        hint: 'Exactly as the provider states it, without /.well-known/openid-configuration.',
      },
      client: { label: 'Client ID' },
      clientSecret: { label: 'Client secret' },
    },
    /** @type {Record<string, string>} */
    register: {
      other: 'At the provider, create a confidential client with these redirect URIs. Its ID tokens must list groups.',
      authentik:
        'In Authentik, create an OAuth2/OpenID provider with the client type “Confidential”, a signing key and ' +
        'these redirect URIs. Set no encryption key, and keep the issuer mode. Its issuer URL ends with a slash.',
      google:
        'At Google, create an OAuth client for a web application with these redirect URIs. ' +
        'The issuer URL is https://accounts.google.com.',
      keycloak:
        'In Keycloak, create a client with “Client authentication” and these redirect URIs. Add a mapper of the ' +
        'type “Group Membership” with the claim name “groups” and without the full path.',
    },
    redirects: 'Redirect URIs',
    keepRedirects: 'The provider must allow both of these. The second is for the command line.',
    noGroup: 'Name the group whose members may log in.',
    sameGroup: 'This is the group of administrators. Name another one, or none.',
    /** @param {string} mount */
    noClient: (mount) => `${mount}/ is configured for logins without a browser, so ${OTHER_PATH}.`,
    offer: 'Entry on the login page for',
    /** @param {string[]} names */
    roleDetail: (names) => `A login lasts 8 hours and at most 24${names.length ? `, with ${policies(names)}` : ''}.`,
    admission: 'Login for',
    /** @param {string} claim */
    admissionDetail: (claim) => `The role checks the claim “${claim}”.`,
    /** @param {string} claim */
    unbound: (claim) => `The role does not check “${claim}”, so others may be able to log in.`,
    group: 'External group',
    /** @param {string} group @param {string[]} names */
    groupDetail: (group, names) => `Members of ${group} get ${names.length ? policies(names) : 'no policy yet'}.`,
    /** @param {string} name */
    nameTaken: (name) => `There is already another group named “${name}”. Rename it first.`,
    test:
      'The test opens the provider in a new tab, so allow pop-ups. Log in there as one of the people whom you have ' +
      'admitted. Your own session stays as it is.',
    /** @param {string} claim */
    missingClaim: (claim) =>
      `If the claim “${claim}” is missing, change the answers and add “groups” to “Scopes”, or have the provider ` +
      'put the claim into its ID tokens.',
    names: 'After their first login, people appear under “People and groups”, with their username or email address.',
    mapping: 'Groups',
    /** @param {string[]} names */
    granted: (names) => `this person gets ${policies(names)}`,
    notGranted: 'this person gets no policy from the groups that you named',
    /** @param {string} role */
    link: (role) => ({ name: 'Login page', about: `People choose single sign-on here. Their role is ${role}.` }),
    command: { name: 'Command', about: 'In a terminal, they log in with:' },
  },

  postgresql: {
    title: 'Connect PostgreSQL',
    about: 'Each client gets its own database user, which expires by itself.',
    first: 'Access',
    second: 'Server',
    fields: {
      database: { label: 'Database', example: 'orders', hint: 'Its name in PostgreSQL.' },
      access: { label: 'Privileges', choices: { reader: 'Read all tables', writer: 'Read and write all tables' } },
      schema: { label: 'Schema' },
      connection: { label: 'Name of the connection', hint: 'Leave it empty for the name of the database.' },
      host: { label: 'Host and port', example: 'db.example.com:5432', hint: 'As Coffer reaches it.' },
      tls: {
        label: 'TLS',
        hint: 'PostgreSQL calls it SSL.',
        choices: {
          'verify-full': 'Verify the certificate',
          require: 'Encrypt without verifying',
          disable: 'No encryption',
        },
      },
      user: { label: 'Coffer’s user', hint: 'It creates the others. Each connection needs its own.' },
      password: { label: 'Password', hint: 'Generated for you. If the user exists, type its password.' },
      rotation: {
        label: 'After a successful test',
        hint: 'A rotation locks out everything else that logs in as this user.',
        choices: { rotate: 'Rotate the password', keep: 'Keep the password' },
      },
    },
    manager: {
      name: 'SQL for the user',
      about: 'Unless the user exists, run this as a superuser now. The copy button includes the password.',
    },
    /** @param {string} database */
    group: (database) => ({
      name: 'SQL for the privileges',
      about: `Run this once as a superuser in ${database}, before the test. Later tables need the same grant.`,
    }),
    /** @param {string} name @param {string} url */
    connected: (name, url) =>
      `The connection ${name} already leads to ${url}. For another server, go back and name another connection ` +
      'under “More options”.',
    /** @param {string} name */
    otherPlugin: (name) => `The connection ${name} is not for PostgreSQL. Name another one under “More options”.`,
    /** @param {string} host @param {string} user @param {boolean} hasTLS */
    connectionDetail: (host, user, hasTLS) =>
      `Coffer logs in at ${host} as ${user}.` +
      (hasTLS ? ' Your choice under “TLS” needs a server with SSL turned on.' : ''),
    rotation: 'New password for',
    rotationDetail: 'Replaces the present one. Afterwards, only Coffer knows it.',
    allowed: 'Allowed roles of',
    /** @param {string} role */
    allowedDetail: (role) => `The role ${role} may use this connection.`,
    /** @param {string} group */
    roleDetail: (group) => `Creates members of ${group} that last 1 hour and at most 24.`,
    test: 'The test then creates a user in PostgreSQL, and drops it again.',
    credentials: 'Credentials',
    /** @param {string} user */
    created: (user) => `PostgreSQL has created ${user}`,
    dropped: 'the user is dropped',
    tested:
      'Coffer can create and drop users. The test has not logged in as one, and has not read a table: try that with ' +
      'the command of the next step.',
    /** @param {string} name */
    sharedUser: (name) =>
      `The connection ${name} logs in as this user, and a new password would lock it out. Choose another user.`,
    open: 'Get credentials',
    command: {
      name: 'Command',
      about: 'Start psql, or any other program, with a user that ends when the program does:',
    },
  },

  ca: {
    title: 'Create a certificate authority',
    about: 'A root, an intermediate, and short-lived certificates for your domain.',
    first: 'Certificates',
    second: 'Authority',
    fields: {
      domain: { label: 'Domain', example: 'internal.example.com', hint: 'Certificates are for the names below it.' },
      organisation: {
        label: 'Organisation',
        example: 'Acme',
        hint: 'The root and the intermediate are named after it.',
      },
      address: {
        label: 'Address of Coffer',
        example: 'https://coffer.example.com:8200',
        hint: 'It is written into certificates, and clients ask there for revocations. Choose one that lasts.',
      },
      rootMount: { label: 'Path of the root’s secrets engine' },
    },
    sameMount: 'The root needs another path than the intermediate.',
    /** @param {string} mount */
    connected: (mount) =>
      `${mount}/ already has an issuer, which the role will use. For a new authority, go back and ${OTHER_PATH}.`,
    /** @param {string} mount */
    otherIssuer: (mount) => `${mount}/ already has an issuer. It keeps its own name and lifetime.`,
    address: 'Address of',
    urls: 'Issuer, CRL and OCSP URLs of',
    tidy: { kind: 'Automatic tidy of', detail: 'Removes expired certificates.' },
    root: { kind: 'Root CA', detail: 'Valid for 10 years. Its key never leaves Coffer.' },
    intermediate: { kind: 'Intermediate CA', detail: 'Valid for 5 years. It issues all certificates.' },
    /** @param {string} domain */
    roleDetail: (domain) => `For names below ${domain}, without wildcards. EC keys, 3 days and at most 30.`,
    test: 'The test issues a certificate, looks at its chain, and revokes it.',
    certificate: 'Certificate',
    /** @param {string} name */
    issued: (name) => `issued for ${name}`,
    chain: 'Chain',
    anchored: 'ends at the CA certificate of the next step',
    unanchored: 'ends at another CA than that of the default issuer',
    revoked: 'the certificate is revoked',
    open: 'Issue a certificate',
    anchor: {
      name: 'CA certificate',
      about:
        'Clients must trust this certificate. On Debian and Ubuntu, put the file into ' +
        '/usr/local/share/ca-certificates and run update-ca-certificates.',
    },
  },
};
