// The texts of the lists of what the server has handed out.

export const inventories = {
  leases: {
    title: 'Leases',
    about: 'Credentials that end by themselves. Revoking a lease ends them now.',
    name: 'Lease',
    issued: 'Created',
    ends: 'Ends',
    never: 'never',
    revoke: 'Revoke',
    /** @param {string} name */
    revokeOf: (name) => `Revoke ${name}`,
    revokeTitle: 'Revoke this lease',
    revokeHint: 'Whoever uses these credentials loses access at once.',
    revoked: 'Revoked the lease',
    revokeAll: 'Revoke all',
    /** @param {string} path */
    revokeAllTitle: (path) => `Revoke all leases below ${path}`,
    revokeAllHint: 'Everybody who uses these credentials loses access at once.',
    /** @param {string} path */
    revokedAll: (path) => `Revoked all leases below ${path}`,
    none: 'There are no leases',
    noneHint: 'They appear here when somebody gets credentials, for example a database login.',
    more: 'Show more',
    actions: 'Actions',
    folder: 'Folder',
    all: 'Leases',
  },

  overdue: {
    title: 'Overdue secrets',
    about: 'Secrets that are older than their owners allow. They need new values.',
    filter: 'Filter secrets and owners',
    all: 'Also show secrets that are not due yet',
    secret: 'Secret',
    owner: 'Owner',
    interval: 'Interval',
    replaced: 'Last replaced',
    due: 'Due',
    overdue: 'overdue',
    /** @param {string} interval */
    unreadable: (interval) => `has the interval “${interval}”, which is not a time such as 90d.`,
    none: 'No secret is overdue',
    noInterval: 'No secret has an interval',
    noneHint: 'Set an owner and an interval, and this page shows when a secret needs a new value:',
    noMatch: 'Nothing fits the filter',
    command: 'the command',
  },
};
