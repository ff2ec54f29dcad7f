// The texts of applications, which are the roles of auth methods.

/** @param {number} count */
const tokens = (count) => (count === 1 ? '1 live token' : `${count} live tokens`);
/** @param {string[]} names */
const policies = (names) => `${names.length === 1 ? 'the policy' : 'the policies'} ${names.join(', ')}`;

export const applications = {
  title: 'Applications',
  about: 'The roles with which pods, pipelines and other programs log in.',
  tabs: { roles: 'Applications', identities: 'Identities' },
  connect: 'Connect Kubernetes',
  methods: 'Auth methods',
  none: 'No application can log in yet',
  noneHint: 'An application is a role of an auth method, such as Kubernetes, JWT or AppRole.',
  noneVisible: 'You see no application',
  name: 'Name',
  policies: 'Policies',
  filter: 'Filter roles',
  maybePeople: 'perhaps people',
  maybePrograms: 'perhaps programs',
  refused: 'Refused',
  /** @param {number} count */
  hidden: (count) => `Your policies hide ${count === 1 ? '1 more role' : `${count} more roles`}.`,
  /** @param {string} mount */
  plugin: (mount) => `${mount} is a plugin, so only it knows its roles.`,
  /** @param {string} mount */
  unlisted: (mount) => `You may not list the roles of ${mount}.`,
  /** @param {string} path */
  withoutReport: (path) =>
    `You may not see logins and refusals, nor which roles are for people. That needs list and sudo on ${path}/.`,
  since: 'Logins and refusals are known since this node became active',
  otherRefusals: 'Activity also has the logins that name no existing role.',
  identities: {
    about:
      'A program gets an identity at its first login, and often a new one when it is installed again. So give access ' +
      'to its application.',
    none: 'No program has logged in yet',
    one: 'This is one identity of a program. A new ServiceAccount or role can get another one, so give access to its',
    link: 'application',
  },
  forPeople: {
    tab: 'Roles',
    none: 'There is no role for people',
    noneHint: 'Single sign-on has roles. Users with a password need none.',
  },

  page: {
    kinds: { programs: 'An application', people: 'A role for people', unknown: 'A role for programs or people' },
    /** @param {string} kind @param {string} mount */
    about: (kind, mount) => `${kind} that logs in at ${mount}`,
    edit: 'Edit the role',
    absent: 'There is no such role',
    /** @param {number} count */
    survivors: (count) => `A deleted role of this name has left ${tokens(count)}.`,
    unseen: 'This role does not exist, or you may not see it',
    /** @param {string} path */
    needs: (path) => `That needs read and sudo on ${path}.`,
    access: 'What it can read',
    accessForbidden: 'You may not see what its policies allow.',
    noPolicies: 'You may not see its policies.',
  },

  admitted: {
    title: 'Who may log in',
    /** @param {string} name */
    gets: (name) => `Everybody who can log in as ${name} gets this access`,
    wildcard: 'wildcard',
    any: 'any',
    partial: 'You may not read the role, so it can have further conditions.',
    forbidden: 'You may not read the role.',
    labels: /** @type {Record<string, string>} */ ({
      audience: 'Audience',
      token_bound_cidrs: 'From addresses',
      secret_id_bound_cidrs: 'Secret IDs from addresses',
      allowed_common_names: 'Common names',
      allowed_dns_sans: 'DNS names',
      allowed_email_sans: 'Mail addresses',
      allowed_uri_sans: 'URIs',
      bound_iam_principal_arn: 'IAM principals',
    }),
    kubernetes: 'Pods with these ServiceAccounts, and whoever may create such a pod or a token for it.',
    sharedAccount: 'Everybody who has a token of these ServiceAccounts.',
    jwt: 'Whoever has a token of the method’s issuer with these values.',
    anySubject: 'The role names no subject and no claim. It admits everybody who gets such a token from the issuer.',
    approle: 'Whoever has its role ID and one of its secret IDs.',
    withoutSecretId: 'The role needs no secret ID. It admits everybody who has its role ID.',
    cert: 'Whoever has the role’s certificate or one that it has signed, with these values.',
    anyCertificate: 'The role limits no names. It admits its own certificate, and every one that this has signed.',
    cloud: 'Every machine or account that fits these values.',
  },

  logins: {
    title: 'Logins',
    last: 'Last login',
    lastRefusal: 'Last refusal',
    tokens: 'Live tokens',
    forbidden: 'You may not see its logins, refusals and leases.',
    refusalsForbidden: 'You may not see refusals. That needs list and sudo on sys/policies/explain/.',
    noneSince: 'None since this node became active',
    newestToken: 'Its newest live token was issued',
    /** @param {string} address */
    from: (address) => `from ${address}`,
    explain: 'Explain this refusal',
    revoke: 'Revoke its tokens',
    /** @param {number} count @param {string} name */
    revokeQuestion: (count, name) => ({
      title: `Revoke ${tokens(count)} of ${name}`,
      text:
        'These include the children and orphans that it has created. Their leases end with them, such as the ' +
        'database logins that running pods use. Coffer’s operator and agent log in again by themselves. Other ' +
        'programs may need a restart.',
      action: 'Revoke',
    }),
    revoked: 'Checked: the tokens are revoked.',
  },

  sources: {
    /** @param {string} path */
    forbidden: (path) => `You may not see its identities and tokens. That needs read and sudo on ${path}.`,
    defaultPolicy: 'Every login gets it. Edit that policy, or the role.',
    /** @param {string} name @param {boolean} isPossible */
    identity: (name, isPossible) =>
      isPossible ? `the identity ${name}, which may log in with this role` : `its identity ${name}`,
    /** @param {string} name @param {string} who */
    direct: (name, who) => ({ text: `The policy ${name} of ${who}`, note: 'It is assigned directly.' }),
    /** @param {string} name @param {string} who @param {string[]} names */
    group: (name, who, names) => ({
      text: `Membership in ${name} of ${who}`,
      note: `It gives ${policies(names)}. Leaving the group also ends all other access that it gives.`,
    }),
    /** @param {string} name @param {string} who @param {string[]} names */
    external: (name, who, names) => ({
      text: `Membership in the external group ${name} of ${who}`,
      note: `It gives ${policies(names)}. End it at the provider, or take the policy from the group.`,
    }),
    /** @param {string} holder @param {string} who @param {string[]} names */
    other: (holder, who, names) => ({
      text: `${holder}, which ${who} can use, too`,
      note: `It gives ${policies(names)}. Others may depend on it, so change it on its own page.`,
    }),
    /** @param {string} name */
    below: (name) => ({ text: `The policy ${name}`, note: 'Edit its group in that namespace.' }),
    /** @param {number} count */
    otherTokens: (count) => ({
      text: `${tokens(count)} of its identities from other logins`,
      note: 'Another application may depend on them. Their leases end with them.',
    }),
  },

  remainder: {
    /** @param {string} name */
    title: (name) => `Tokens of ${name}`,
    /** @param {string} name @param {string} what */
    ended: (name, what) => `Checked: new logins of ${name} no longer have ${what}, and neither has a live token.`,
    /** @param {string} name */
    allEnded: (name) => `Checked: ${name} has no live token, and gets no policy but the default one.`,
    /** @param {string[]} names */
    kept: (names) => `Each new login still gets ${policies(names)}.`,
    /** @param {number} count @param {boolean} areAll whether nothing else is left */
    tokens: (count, areAll) => ({
      text: areAll ? `${tokens(count)} ${count === 1 ? 'is' : 'are'} from before this change` : tokens(count),
      note: 'A token keeps the policies that it was issued with.',
    }),
    removeMore: 'Remove what is left',
    incomplete: 'There may be more:',
    unknown: 'The access may not have ended:',
  },

  deletion: {
    about: 'This cannot be undone. Tokens that are not revoked stay valid until they expire.',
    /** @param {number} count */
    revoke: (count) => `Revoke its ${tokens(count)}, with their leases`,
  },

  leases: {
    title: 'Live leases',
    none: 'No lease of its tokens was found.',
    forbidden: 'You may not see its leases. That needs list and sudo on sys/leases/detailed/.',
  },

  missing: {
    title: 'The application declares these values, and its secrets lack them:',
    /** @param {string} key @param {string} secret */
    value: (key, secret) => `${key} in ${secret}`,
  },

  cluster: {
    title: 'Secrets and pods in Kubernetes',
    forbidden: 'You may not see the state of the cluster. That needs read and sudo on sys/kubernetes/status.',
    none: 'No resource of the operator and no pod with an agent names this role.',
    /** @param {number} count */
    unattributed: (count) =>
      `${count === 1 ? '1 more resource does' : `${count} more resources do`} not name a role, and may use this one.`,
    all: 'Show all resources',
  },

  timing: {
    give: 'Running pods and programs get the access at their next login.',
    remove: 'Running pods and programs keep the access until their tokens end.',
    periodic: 'Their tokens can be renewed without end.',
    /** @param {string} length */
    limited: (length) => `Their tokens last up to ${length}.`,
    unlimited: 'Their tokens last up to the auth method’s maximum TTL.',
    atOnce: 'A restarted pod logs in at once. The operator keeps its token until that ends or is revoked.',
    renewalsWork: 'Renewals keep working.',
    renewalsFail: 'Their renewals will fail, because the policies have changed. They have to log in again.',
    /** @param {number} count */
    earlier: (count) => `${tokens(count)} ${count === 1 ? 'is' : 'are'} from before this change.`,
  },

  files: {
    summary: 'If files or Terraform manage this role, they will undo this. Show the lines to add',
    about: 'No files have announced that they manage it. For those of coffer config apply, the blocks are now:',
  },
};
