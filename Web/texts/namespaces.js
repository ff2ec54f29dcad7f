// The texts of the page for namespaces.

export const namespaces = {
  title: 'Namespaces',
  about: 'Each has its own secrets engines, auth methods, policies and people. Give one to each team.',
  create: 'New namespace',
  filter: 'Filter namespaces',
  none: 'No namespaces below this one',
  noMatch: 'No namespace matches',
  name: 'Name',
  id: 'ID',
  metadata: 'Custom metadata',
  state: 'State',
  active: 'Active',
  locked: 'Locked',
  deleting: 'Being deleted',
  actions: 'Actions',
  /** @param {string} name */
  actionsFor: (name) => `Actions for ${name}`,
  open: 'Open',
  appoint: 'Appoint an administrator',
  edit: 'Edit',
  lock: 'Lock',
  /** @param {string} name */
  lockTitle: (name) => `Lock ${name}?`,
  lockHint: 'All requests to it and to the namespaces below it fail until it is unlocked. Leases still expire.',
  /** @param {string} name */
  lockedTitle: (name) => `${name} is locked`,
  key: 'Unlock key',
  keyHint: 'Save this key now. Without it, only a root token can unlock the namespace.',
  unlock: 'Unlock',
  /** @param {string} name */
  unlockTitle: (name) => `Unlock ${name}`,
  unlockHint: 'A root token needs none.',
  delete: 'Delete',
  /** @param {string} name */
  deleteTitle: (name) => `Delete ${name}?`,
  deleteHint: 'This revokes its tokens and leases, and deletes its secrets, policies and people. It cannot be undone.',
  rootOnly: {
    title: 'Only the root namespace has this page',
    text: 'It is about the whole server.',
    forTenants: 'It is about the whole server, and needs a login to the root namespace.',
    open: 'Open it in the root namespace',
  },
};
