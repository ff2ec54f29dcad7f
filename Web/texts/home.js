// The texts of the home page.

export const home = {
  title: 'Home',
  guides: 'Get started',
  done: 'Done.',
  safeguards: {
    audit: { title: 'Turn on the audit log', about: 'Without it, nobody can tell who has read or changed a secret.' },
    snapshots: { title: 'Schedule snapshots', about: 'They bring the secrets back if the server is lost.' },
  },
  rootSteps: {
    title: 'Replace the root token',
    login: { title: 'Get a login of your own', about: 'You become an administrator, and need no root token.' },
    emergency: { title: 'Set up emergency access', about: 'A code for the day when nobody can log in.' },
    keys: {
      title: 'Create recovery keys',
      about: 'Without them, nobody can make another root token. Run: coffer operator recovery-keys create',
    },
    change: {
      title: 'Log in as the administrator',
      about: 'This logs you out, so get your login first. The root token stays valid until that login has worked.',
    },
    revoke: { title: 'Revoke the root token', about: 'Whoever finds it can do everything.' },
    revokeLater: { title: 'Revoke the root token', about: 'This is offered when the steps above are done.' },
  },
  emergency: {
    title: 'Set up emergency access',
    action: 'Create the code',
    /** @param {string[]} policies */
    about: (policies) =>
      `You get a code that works once, within 90 days. It gives a token for one hour, with the policies ${policies.join(', ')}.`,
    name: 'Name',
    code: 'Code',
    /** @param {string} name */
    noPolicy: (name) =>
      `The code needs the policy ${name}. Take the step “Get a login of your own” first, or log in as an administrator.`,
    /** @param {string} name */
    taken: (name) => `The emergency access ${name} exists already. Choose another name.`,
    /** @param {string} time */
    done: (time) => `Checked: the emergency access is ready. This code works until ${time}.`,
    unchecked: 'The code is created, but it is not certain that its token has an administrator’s rights.',
    keep: 'Keep the code outside of Coffer, for example in a safe. It is not shown again.',
    use: 'In an emergency, run this command and enter the code:',
    command: 'the command',
  },
  revocation: {
    title: 'Revoke the root token',
    action: 'Revoke',
    about: 'This revokes the root token with which the checklist was begun. It has no child tokens and no leases.',
    created: 'Created',
    accessor: 'Accessor',
    limits:
      'Scripts that use it stop working, and its cubbyhole and batch tokens end with it. Make sure that you still ' +
      'have the unseal or recovery keys: you need them to generate another root token.',
    kept: 'The root token was not revoked.',
    missing: /** @type {Record<string, string>} */ ({
      login: 'You are not logged in as an administrator with a login of your own.',
      emergency: 'No emergency access with an administrator’s rights is ready.',
      keys: 'There are no unseal or recovery keys.',
    }),
    dependents:
      'These would end with it. Give their users other credentials, and revoke them or wait until they expire. Then ' +
      'take this step again.',
    children: 'Child tokens',
    command: 'the command',
    leases: 'Leases',
    /** @param {string} name @param {string[]} policies */
    child: (name, policies) => `${name}, with the policies ${policies.join(', ')}`,
    /** @param {string} path */
    inNamespace: (path) => `in the namespace ${path}`,
    more: 'There are more than these.',
    gone: 'The root token has ended already.',
    done: 'Checked: the root token no longer works.',
    stillValid: 'The server has accepted the revocation, but still knows the token. Try again.',
  },
  /** @param {string} role */
  temporary: (role) => `You are using the temporary access ${role}.`,
  /** @param {string} time */
  ends: (time) => `It ends on ${time} at the latest, and you then log in again.`,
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
