// All texts of the web interface, in English.

export const texts = {
  language: 'en',
  product: 'Coffer',
  loading: 'Loading',
  cancel: 'Cancel',
  close: 'Close',
  back: 'Back',
  undo: 'Undo',
  /** @param {string} name */
  actionsFor: (name) => `Actions for ${name}`,
  breadcrumb: 'Breadcrumb',
  /** @param {number} count @param {string} unit */
  amount: (count, unit) => `${count} ${unit}${count === 1 ? '' : 's'}`,
  /** @param {string} amount @param {boolean} isAhead */
  relative: (amount, isAhead) => (isAhead ? `in ${amount}` : `${amount} ago`),
  /** @param {number} count */
  waitingCount: (count) => `${count} waiting`,
  now: 'just now',
  /** @param {string} name */
  copy: (name) => `Copy ${name}`,
  /** @param {string} name */
  copied: (name) => `Copied ${name}`,
  copyShort: 'Copy',
  cannotCopy: 'The browser does not allow copying on this page.',
  /** @param {string} name */
  typeName: (name) => `Type ${name} to confirm`,
  discard: {
    text: 'Your changes are not saved.',
    action: 'Discard',
    title: 'Discard changes',
  },
  shownOnce: {
    title: 'Have you copied it?',
    text: 'This result is not shown again.',
    action: 'Close anyway',
  },

  errors: {
    title: 'This did not work',
    page: 'This page could not be loaded',
    retry: 'Try again',
    offline: 'The server does not answer. Check your connection.',
    unconfirmed: 'The server does not answer. It may or may not have carried out this request.',
    waiting: 'Waiting for the server …',
    /** By the code that the server sends. Each gets its message. */
    codes: /** @type {Record<string, ((message: string) => string) | undefined>} */ ({
      sealed: () => 'The server is sealed. Try again when it is unsealed.',
      invalid_token: () => 'The token is wrong, has expired or was revoked.',
      wrong_shares: () =>
        'These shares do not open this server. At least one is mistyped, outdated or from another cluster. Enter all of them again.',
      not_admitted: (message) =>
        `Your provider knows you, but this role does not admit you. Choose another role, or ask an administrator to add you to one of its groups. For them: ${message}`,
      version_conflict: () =>
        'Somebody has changed this secret meanwhile. Nothing was saved. Look at it, and try again.',
      wrong_ciphertext: () =>
        'This key cannot decrypt that. The ciphertext is incomplete or changed, or belongs to another key or context.',
      principal_not_allowed: (message) =>
        `The role does not allow this user or host. Choose another, or have it added to the role (${message}).`,
    }),
    /** @param {string} label */
    missing: (label) => `Fill in “${label}”.`,
    why: 'Why?',
    denied: 'Your policies do not allow this.',
    absent: 'There is nothing at this path.',
    dots: 'A path cannot contain the segments “.” and “..”.',
    /** @param {number} status */
    status: (status) => `The server answered with status ${status}.`,
    /** @param {string} id */
    request: (id) => `Request ${id}`,
  },

  held: {
    title: 'This needs approval',
    text: 'Nothing has happened yet. Your request waits for approval. Try again when it is approved.',
    open: 'Open the request',
    /** @param {string} reason */
    denied: (reason) => `Your request was denied${reason ? `: ${reason}` : '.'}`,
  },

  namespace: {
    label: 'Namespace',
    root: 'root',
    /** @param {string} path */
    current: (path) => `Namespace: ${path}`,
    all: 'All namespaces',
    /** @param {string} path */
    foreign: (path) => `You are logged in to ${path}, and cannot use this namespace.`,
  },

  absent: {
    title: 'This page does not exist',
    text: 'The address may be misspelled, or from another version.',
    action: 'Go to secrets',
  },
  outdated: {
    title: 'This page needs a reload',
    text: 'The server was updated, or the connection broke. Reload the page to continue.',
    action: 'Reload',
  },
  expired: {
    title: 'Your session has ended',
    text: 'Log in again to continue here. What you typed is kept, unless somebody else logs in.',
    leave: 'Leave this page',
  },

  areas: /** @type {Record<string, string>} */ ({
    home: 'Home',
    secrets: 'Secrets',
    credentials: 'Credentials',
    approvals: 'Approvals',
    access: 'Access',
    activity: 'Activity',
    operations: 'Operations',
    setup: 'Setup',
  }),
  explain: 'Explain',
  pages: /** @type {Record<string, string>} */ ({
    'credentials/': 'Credentials',
    'access/map': 'Map',
    'access/policies': 'Policies',
    'access/logins': 'Auth methods',
    'access/applications': 'Applications',
    'access/people': 'People',
    'access/tokens': 'Tokens',
    'access/mfa': 'MFA',
    'access/oidc': 'OIDC provider',
    'inventory/certificates': 'Certificates',
    'inventory/leases': 'Leases',
    'inventory/shares': 'Share links',
    'inventory/old-secrets': 'Old secrets',
    'inventory/unused': 'Unused',
    'inventory/kubernetes': 'Kubernetes',
    'inventory/audit': 'Activity',
    'tools/transit': 'Transit',
    'tools/console': 'API console',
    'operations/health': 'Health',
    'operations/seals': 'Seals',
    'operations/snapshots': 'Snapshots',
    'operations/audit': 'Audit devices',
    'setup/guides': 'Guides',
    'setup/engines': 'Secrets engines',
    'setup/namespaces': 'Namespaces',
    'setup/server': 'Server settings',
  }),

  frame: {
    menu: 'Navigation',
    related: 'Related pages',
    search: 'Search or paste a path',
    cluster: 'The name of this cluster',
    account: 'Account',
    myAccount: 'My account',
    /** @param {string} name */
    accountOf: (name) => `Account: ${name}`,
    /** @param {string[]} names */
    policies: (names) => `Policies: ${names.join(', ') || 'none'}`,
    /** @param {string} time */
    ends: (time) => `Session ends in ${time}`,
    noEnd: 'This session does not end by itself',
    requests: 'Commands for this page',
    requestsHint: 'These commands do what this page did. Secret values are left out.',
    noRequests: 'This page has not sent any requests.',
    command: 'the command',
    keys: 'Keyboard shortcuts',
    letters: 'Use single letters as shortcuts',
    keyList: [
      ['/', 'Search'],
      ['g h', 'Home'],
      ['g s', 'Secrets'],
      ['g c', 'Credentials'],
      ['g p', 'Approvals'],
      ['g v', 'Activity'],
      ['g a', 'Access'],
      ['g o', 'Operations'],
      ['g u', 'Setup'],
      ['n', 'New'],
      ['e', 'Edit'],
      ['c', 'Copy the value'],
      ['v', 'Show or hide values'],
      ['Ctrl+Enter', 'Save'],
      ['?', 'This list'],
    ],
    /** @param {boolean} isDark */
    theme: (isDark) => (isDark ? 'Light colours' : 'Dark colours'),
    logOut: 'Log out',
    pasted: 'You pasted this token. If a program uses it too, keep it valid.',
    keepToken: 'Log out',
    revokeToken: 'Log out and revoke the token',
  },

  picker: {
    none: 'None',
    /** @param {number} count */
    more: (count) => `Filter to find ${count} more`,
    /** @param {string} label */
    filter: (label) => `Filter: ${label}`,
    /** @param {string} name */
    remove: (name) => `Remove ${name}`,
    /** @param {string[]} names */
    unknown: (names) => `Does not exist: ${names.join(', ')}`,
  },

  finder: {
    results: 'Results',
    nothing: 'Nothing found. You can also paste a whole path.',
    placeholder: 'Secrets, fields, policies, people, roles, pages',
    searching: 'Searching …',
    incomplete: 'There may be more results. Add a word to narrow the search.',
    page: 'Page',
    policy: 'Policy',
    person: 'Person',
    program: 'Identity of a program',
    group: 'Group',
    engine: 'Secrets engine',
    authMethod: 'Auth method',
    /** @param {string} mount */
    roleIn: (mount) => `Role in ${mount}`,
    /** @param {string} mount */
    keyIn: (mount) => `Key in ${mount}`,
    /** @param {string[]} names */
    fields: (names) => `Field ${names.join(', ')}`,
    /** Other words under which people look for a page. */
    keywords: /** @type {Record<string, string>} */ ({
      account: 'change password copy token',
      approvals: 'inbox control groups temporary access request',
      'setup/namespaces': 'tenants teams',
      'access/policies': 'acl policy',
      'access/logins': 'logins users approle ldap',
      'access/applications': 'apps workloads pods roles serviceaccounts pipelines',
      'access/people': 'groups entity entities aliases identity',
      'access/mfa': 'totp 2fa second factor',
      'inventory/old-secrets': 'overdue rotation',
      'inventory/unused': 'unread stale clean up',
      'access/map': 'who can read permissions explain why',
      'inventory/audit': 'audit log history refusals permission denied 403',
      'tools/transit': 'encrypt decrypt sign',
      'operations/health': 'cluster nodes raft doctor',
      'operations/snapshots': 'backup restore',
      'setup/guides': 'kubernetes sso single sign-on postgresql certificate authority',
      'setup/engines': 'enable mounts kv database pki ssh transit',
      'setup/server': 'quotas rate limits password policies cors',
    }),
    folder: 'Folder',
    secret: 'Secret',
    path: 'Go to this path',
    request: 'Explain this request',
  },

  login: {
    /** @param {string} cluster */
    title: (cluster) => (cluster ? `Log in to ${cluster}` : 'Log in to Coffer'),
    action: 'Log in',
    continue: 'Continue to the provider',
    method: 'Method',
    types: /** @type {Record<string, string>} */ ({
      token: 'Token',
      userpass: 'Username and password',
      ldap: 'LDAP',
      oidc: 'Single sign-on (OIDC)',
      jwt: 'Single sign-on (OIDC)',
    }),
    token: 'Token',
    keep: 'Stay logged in, also in other tabs',
    username: 'Username',
    password: 'Password',
    role: 'Role',
    roleHint: 'Leave this empty for the default role.',
    otherNamespace: 'Log in to a namespace',
    namespaceHint: 'Where your login is, such as team-a. Leave this empty for the root.',
    otherPath: 'The method has another path',
    path: 'Path',
    pathHint: 'The path at which an operator enabled the method.',
    second: 'Second factor',
    secondHint: 'Open your authenticator app and type its current code.',
    noKey: 'If the app has no key for this server, an administrator can give you one under Access, Auth methods, MFA.',
    passcode: 'Passcode',
    /** @param {string} name */
    passcodeFor: (name) => `Passcode for ${name}`,
    device: 'Device',
    about: 'The browser forgets your login when you close the last tab.',
    returning: 'You return to the page that you asked for.',
    noProvider: 'The server gives no address of a provider. Check the role, and its allowed redirect URIs.',
    tooLate: 'This login took too long or began in another browser. Start again.',
    completing: 'Completing the login …',
    /** @param {string} reason */
    refused: (reason) => `The provider refused the login: ${reason}`,
    otherTab: 'You are logged in. Go back to the tab where you started.',
    again: 'Back to the login',
  },

  authorize: {
    continuing: 'Going back to the application …',
    refused: 'The application cannot log you in',
    address: 'The address of the application is not allowed.',
    hint: 'Tell the people who run the application.',
  },

  pager: {
    previous: 'Previous part',
    next: 'Next part',
    /** @param {number} number @param {number} count */
    part: (number, count) => `Part ${number} of ${count}`,
  },

  value: {
    masked: 'Hidden value',
    empty: 'Empty text',
    padding: {
      blank: 'only white space',
      leading: 'begins with white space',
      trailing: 'ends with white space',
      lineBreak: 'ends with a line break',
    },
    /** @param {string} name */
    show: (name) => `Show ${name}`,
    /** @param {string} name */
    hide: (name) => `Hide ${name}`,
    clickToCopy: 'Click to copy',
    showAll: 'Show values',
    hideAll: 'Hide values',
    types: /** @type {Record<string, string>} */ ({
      number: 'number',
      boolean: 'true or false',
      null: 'null',
      list: 'list',
      object: 'object',
      string: 'text',
    }),
  },

  /** @param {string} name */
  changedMeanwhile: (name) => `Somebody else has changed “${name}” meanwhile. Nothing was saved. Open the page again.`,
  deletedMeanwhile: 'Somebody else has deleted or moved this since you opened the form. Nothing was saved.',
  hiddenMeanwhile: 'You may no longer read this, so saving could undo the changes of others. Nothing was saved.',

  open: {
    title: 'A secret for you',
    show: 'Show the secret',
    /** @param {string} name */
    from: (name) => `${name} shared this secret with you`,
    fromSomebody: 'Somebody shared this secret with you',
    /** @param {string} path */
    fromNamespace: (path) => `It comes from the namespace ${path}, whose administrators choose the names of its users.`,
    once: 'It can be shown once. Open it when you are ready to save it.',
    used: 'This link does not work any more',
    opened: 'It was opened',
    usedHint: 'If you did not open it, somebody else has the secret. Tell the person who sent the link to replace it.',
    goneHint: 'It was withdrawn, has expired or was opened. Ask the person who sent it which, and for a new link.',
    noToken: 'The link is incomplete. Copy all of it, including what follows “#”.',
    reloaded: 'A reload forgets the link. If you have not seen the secret yet, open the link again. It works once.',
    keep: 'Save the values now. The link does not work a second time.',
  },
};
