// The texts of the home page.

export const home = {
  title: 'Home',
  guides: 'Get started',
  done: 'Done.',
  safeguards: {
    login: { title: 'Get a login of your own', about: 'Keep the root token for emergencies.' },
    audit: { title: 'Turn on the audit log', about: 'Without it, nobody can tell who has read or changed a secret.' },
    snapshots: { title: 'Schedule snapshots', about: 'They bring the secrets back if the server is lost.' },
  },
  pinned: 'Pinned',
  recent: 'Recent',
  engines: 'Your secrets',
  credentials: 'Your credentials',
  /** @param {number} count */
  all: (count) => `Show all ${count}`,
  /** @param {string} type @param {number} version */
  engine: (type, version) => (type === 'kv' ? `KV version ${version}` : 'Encryption keys'),
  none: 'There is no place for secrets yet',
  noneHint: 'The guide “Store a first secret” creates one.',
  noAccess: 'You cannot see any shared secrets',
  noAccessHint: 'Ask an administrator for access.',
  appoint: 'Appoint an administrator',
  waitingUnknown: 'The server has not said whether requests wait for your approval.',
  review: 'Review',
  /** @param {string} name @param {string} subject */
  asks: (name, subject) => `${name} requests ${subject}`,
  /** @param {string} name @param {string} operation @param {string} path */
  asksTo: (name, operation, path) =>
    `${name} asks to ${['create', 'update', 'patch'].includes(operation) ? 'write to' : operation} ${path}`,

  checking: 'The server is checking itself…',
  healthy: 'No problems are known',
  unchecked: 'The server could not be checked',
  /** @param {string} title @param {number} others */
  problems: (title, others) =>
    `${title.replace(/\.$/, '')}.${others > 0 ? ` There ${others === 1 ? 'is 1 more problem' : `are ${others} more problems`}.` : ''}`,

  openWork: 'Open work',
  noWork: 'Nothing that you can see waits for you.',
  work: {
    secrets: 'Secrets to rotate',
    certificates: 'Expiring certificates',
    kubernetes: 'Not ready in Kubernetes',
  },
  failed: 'The server has not answered.',
  tooMany: 'There are too many to check here. Open the list.',
  /** @param {string[]} names @param {number} others */
  some: (names, others) => names.join(', ') + (others > 0 ? ` and ${others} more` : ''),
};
