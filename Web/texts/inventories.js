// The texts of the lists of what the server has handed out.

export const inventories = {
  all: 'All',
  state: 'State',
  actions: 'Actions',
  noMatch: 'Nothing fits the filter',
  partial: 'This list has only what your policies let you see.',
  cut: 'This is only a part. The filter, the counts and the order cover what is loaded.',
  more: 'Load more',
  reload: 'Reload',
  anyTime: 'Any time',
  /** @param {number} days */
  endsWithin: (days) => `Ends within ${days} days`,
  /** @param {number} days */
  olderThan: (days) => `Older than ${days} days`,
  period: 'Filter by time',
  toSecrets: 'Go to the secrets',
  /** Tables sort by this order. */
  states: {
    irrevocable: 'Irrevocable',
    retrying: 'Revocation failed',
    overdue: 'Overdue',
    expiring: 'Expires soon',
    waiting: 'Waiting',
    denied: 'Denied',
    refused: 'Refused',
    failed: 'Failed',
    absent: 'Not found',
    pending: 'Waiting for approval',
    begun: 'Result not logged',
    allowed: 'Allowed',
    valid: 'Valid',
    active: 'Active',
    current: 'Not due',
    opened: 'Opened',
    future: 'Not valid yet',
    renewed: 'Reissued',
    revoking: 'Ending',
    revoked: 'Revoked',
    withdrawn: 'Withdrawn',
    expired: 'Expired',
    untracked: 'No interval',
    unused: 'Unused',
    unknown: 'Unknown',
  },

  certificates: {
    title: 'Certificates',
    about: 'What the PKI engines have issued, except with roles that store no certificates.',
    authorities: 'Certificate authorities',
    issued: 'Issued certificates',
    filter: 'Filter by name or serial number',
    name: 'Common name',
    names: 'Alternative names',
    /** @param {string[]} names */
    otherNames: (names) => names.slice(0, 3).join(', ') + (names.length > 3 ? ` and ${names.length - 3} more` : ''),
    issuer: 'Issuer',
    engine: 'Secrets engine',
    from: 'Valid from',
    expires: 'Expiry',
    serial: 'Serial number',
    root: 'Root',
    /** @param {string} issuer */
    signedBy: (issuer) => `Signed by ${issuer}`,
    isDefault: 'default',
    noKey: 'without its key',
    pem: 'PEM',
    download: 'Download certificate',
    downloadChain: 'Download chain',
    revoke: 'Revoke',
    /** @param {string} name */
    revokeOf: (name) => `Revoke ${name}`,
    /** @param {string} serial */
    revokeCAHint: (serial) =>
      'This is a certificate authority. Clients that check revocation will also refuse every certificate that it has ' +
      `issued. This cannot be undone. Its serial number is ${serial}.`,
    /** @param {string} serial */
    revokeHint: (serial) => `Clients that check revocation refuse it from now on. Its serial number is ${serial}.`,
    /** @param {string} name */
    revoked: (name) => `Revoked ${name}`,
    none: 'There are no certificates to show',
    noneHint: 'They appear here when a certificate authority has issued them.',
    forbidden: 'To see those of a PKI engine, you need “list” on its path certs/detailed.',
    issue: 'Issue a certificate',
    setUp: 'Set up a certificate authority',
  },

  leases: {
    title: 'Leases',
    about: 'Credentials that end by themselves. Revoking a lease ends them now.',
    own: 'My leases',
    aboutOwn: 'The credentials that you have created with the token of this session.',
    all: 'All leases',
    filter: 'Filter by role, holder or user',
    name: 'Lease',
    holder: 'Holder',
    user: 'Username',
    issued: 'Created',
    ends: 'Ends',
    withoutHolders: 'Holders, usernames and failed revocations need “list” and “sudo” on sys/leases/detailed.',
    /** @param {string} name */
    renewOf: (name) => `Extend ${name}`,
    revoke: 'Revoke',
    /** @param {string} name */
    revokeOf: (name) => `Revoke ${name}`,
    revokeTitle: 'Revoke this lease',
    /** @param {string} name @param {string} [engine] its type, if the person may see it */
    revokeHint: (name, engine) =>
      [
        `Whoever uses ${name} loses access at once.`,
        (!engine || engine === 'aws') && 'Temporary AWS keys still work until they expire.',
        (!engine || engine === 'kubernetes') && 'Tokens of existing ServiceAccounts still work until they expire.',
      ]
        .filter(Boolean)
        .join(' '),
    revoked: 'Revoked the lease',
    revokeAll: 'Revoke all',
    /** @param {string} path */
    revokeAllTitle: (path) => `Revoke all leases below ${path}`,
    revokeAllHint: 'Everybody who uses these credentials loses access at once, whatever the filter shows.',
    /** @param {string} path */
    revokedAll: (path) => `Revoked all leases below ${path}`,
    none: 'There are no leases to show',
    noneHint: 'They appear here with new credentials, for example a database login.',
    toCredentials: 'Go to the credentials',
  },

  share: {
    title: 'Share with a link',
    /** @param {string} path */
    hint: (path) =>
      `The link shows a copy of ${path} once. It needs no login, so send it only to the person who needs it.`,
    what: 'Fields',
    allFields: 'All fields',
    validFor: 'Valid for',
    lifetimes: { '15m': '15 minutes', '1h': '1 hour', '8h': '8 hours', '24h': '24 hours' },
    recipient: 'For whom',
    recipientHint: 'An optional note for your list of links. Anybody who has the link can open it.',
    /** @param {string} path @param {string | undefined} field @param {string} recipient */
    description: (path, field, recipient) => path + (field ? ` (${field})` : '') + (recipient && ` for ${recipient}`),
    create: 'Create link',
    copy: 'Copy link',
    link: 'link',
    ready: 'The link is ready. It works once.',
    later: 'Copy it now: it is not shown again. To see whether it was opened, or to withdraw it, go to',
    /** @param {string} reason */
    untracked: (reason) => `It could not be added to your list of links, so you cannot withdraw it there: ${reason}`,
  },

  shares: {
    title: 'Share links',
    about: 'The links that you have created lately. If one was opened, but not by its recipient, change the secret.',
    filter: 'Filter by secret or recipient',
    what: 'Shared',
    created: 'Created',
    opened: 'Opened',
    expires: 'Expiry',
    withdraw: 'Withdraw',
    /** @param {string} what */
    withdrawOf: (what) => `Withdraw ${what}`,
    withdrawTitle: 'Withdraw this link',
    /** @param {string} what */
    withdrawHint: (what) => `The link to ${what} stops working at once.`,
    withdrawn: 'The link does not work any more',
    none: 'You have no share links',
    noneHint: '“Share” on the page of a secret creates a link that works once and needs no login.',
  },

  audit: {
    title: 'Activity',
    about: 'Changes and refusals, the latest first. Values of secrets are never shown.',
    search: 'Find a path, person or request ID',
    device: 'Audit device',
    onlyRefusals: 'Only refusals',
    showReads: 'Show reads and logins',
    what: 'What happened',
    /** A token without a name of its own is called `token`. @param {string} name */
    caller: (name) => (name === 'token' ? 'A token' : name || 'Somebody'),
    /** @param {string} name */
    claimed: (name) => `Somebody with the username ${name}`,
    searching: 'Searching older entries…',
    time: 'Time',
    address: 'Client address',
    requestId: 'request ID',
    older: 'Search older entries',
    none: 'No entry fits in this period',
    /** @param {string} device @param {string} node */
    source: (device, node) => `From the audit device ${device} on the active node${node && ` ${node}`}.`,
    /** @param {string} time */
    since: (time) => `Searched back to ${time}.`,
    /** @param {string} time */
    complete: (time) => `Searched back to ${time}, where its oldest file begins.`,
    /** @param {string[]} names */
    otherNodes: (names) =>
      `Not searched: the logs of ${names.join(', ')}, with the reads that they served, and all requests while they led.`,
    /** @param {string[]} names */
    unreadable: (names) => `These files could not be read completely: ${names.join(', ')}.`,
    filtered: 'This device leaves out some requests or fields.',
    /** @param {number} count */
    skipped: (count) => `Lines that were unreadable: ${count}.`,
    forbidden: 'To see audit entries, you need “update” and “sudo” on sys/audit-entries.',
    onlyInRoot: 'Only the root namespace has the audit log.',
    noDevice: 'There is no audit log to search',
    noDeviceHint: 'This needs an audit device that writes JSON to a file on the server.',
    toDevices: 'Enable an audit device',
  },

  overdue: {
    title: 'Old secrets',
    about: 'The secrets of KV version 2 engines: first those that are overdue, then the oldest.',
    warning: 'Secrets are overdue for rotation',
    warned: 'The server reports overdue secrets in its notifications, unless you accept this warning.',
    filter: 'Filter secrets and owners',
    secret: 'Secret',
    owner: 'Owner',
    interval: 'Rotation interval',
    replaced: 'Last changed',
    due: 'Due',
    /** @param {string} interval @param {number} others */
    unreadable: (interval, others) =>
      `has the interval “${interval}”, which is not a time such as 90d.${others ? ` Others like it: ${others}.` : ''}`,
    noInterval: 'None of these secrets has a rotation interval, so none becomes overdue. Set one in its details.',
    none: 'There are no secrets to show',
    noneHint: 'To see all those of a KV version 2 engine, you need “list” on its path ages.',
  },

  unused: {
    title: 'Unused secrets and roles',
    about: 'What nobody has read or used, among what you may list. This page deletes nothing.',
    period: 'Without a use for',
    /** @param {number} days */
    days: (days) => `${days} ${days === 1 ? 'day' : 'days'}`,
    /** @param {string} time */
    since: (time) => `Uses are counted since ${time}.`,
    /** @param {number} count */
    referenced: (count) =>
      `Left out, because a declaration, copy, rotation, workload, token, lease or emergency access refers to them: ${count}.`,
    gaps: 'Not all could be checked.',
    unexamined: 'What this list does not cover',
    filter: 'Filter secrets and roles',
    path: 'Path',
    kind: 'Kind',
    kinds: { secret: 'Secret', role: 'Role' },
    lastUse: 'Last use',
    noUse: 'None counted',
    unusedFor: 'Without a use',
    folder: 'Folder',
    /** @param {string} path */
    folderOf: (path) => `Folder of ${path}`,
    none: 'Nothing is unused',
    noneKnown: 'Nothing is known to be unused',
    /** @param {number} count */
    noneHint: (count) => `Secrets and roles examined: ${count}. A shorter period may find some.`,
  },
};
