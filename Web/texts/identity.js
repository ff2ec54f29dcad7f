// The texts of people, groups, second factors, the OIDC provider and tokens.

/** @param {number} count */
const entities = (count) => (count === 1 ? '1 person' : `${count} people`);

export const identity = {
  people: {
    title: 'People and groups',
    about: 'Everybody who can log in, apart from applications. Groups give their policies to all members.',
    entities: 'People',
    neverLoggedIn: 'never logged in',
    lastLogin: 'Last login',
    /** The server records one login a week. @param {string | null} [recorded] */
    loggedIn: (recorded) => {
      if (!recorded) return 'None recorded';
      if (Date.now() - Date.parse(recorded) < 7 * 86_400_000) return 'In the last 7 days';
      return `In the week from ${new Date(recorded).toLocaleDateString('en', { dateStyle: 'medium' })}`;
    },
    more: 'More actions',
    groups: 'Groups',
    name: 'Name',
    entityName: 'Entity name',
    policies: 'Policies',
    ownPolicies: 'Policies assigned directly',
    metadata: 'Metadata',
    created: 'Created',
    updated: 'Changed',
    id: 'ID',
    overview: 'Overview',
    activity: 'Activity',
    details: 'Details',
    actions: 'Actions',
    directMembers: 'Direct members',
    externalAlias: 'External alias',
    inheritedGroups: 'Inherited groups',
    parents: 'Inherits policies from',
    subgroups: 'Subgroups',
    filter: 'Filter names and aliases',
    forbidden: 'Your policies do not allow this list.',
    noEntities: 'Nobody has logged in yet',
    noEntitiesHint: 'Add a colleague with a password. People with single sign-on appear at their first login.',
    noGroups: 'There are no groups',
    noGroupsHint: 'A group gives its policies to all members. An external group gets them from single sign-on or LDAP.',
    noMembers: 'Nobody is a direct member',
    noMembersHint: 'Edit the group to add some.',
    joinAtLogin: 'People join at their next login.',
    newEntity: 'New entity',
    aboutEntity: 'An entity without a login. It prepares policies, groups and MFA for somebody from LDAP or SSO.',
    newGroup: { internal: 'New group', external: 'New external group' },
    aboutGroup: {
      internal: 'An internal group: you choose its members.',
      external: 'An external group: its alias names a group in single sign-on or LDAP, whose members join at login.',
    },
    entityExists: 'There is an entity with this name. Open it to change it.',
    groupExists: 'There is a group with this name. Open it to change it.',
    create: 'Create',
    edit: 'Edit',
    /** @param {string} name */
    editTitle: (name) => `Edit ${name}`,
    /** @param {string} name */
    saved: (name) => `Saved ${name}`,
    disabled: 'Disabled',
    disabledHint: 'This person cannot log in, and their tokens are refused.',
    disable: 'Disable',
    enable: 'Enable',
    /** @param {string} name */
    wasDisabled: (name) => `Disabled ${name}`,
    /** @param {string} name */
    wasEnabled: (name) => `Enabled ${name}`,
    delete: 'Delete',
    /** @param {string} name */
    deleteTitle: (name) => `Delete ${name}`,
    deleteEntityHint:
      'Its tokens stop working, and its aliases, memberships and MFA keys are deleted. The person can still log in, ' +
      'and then gets a new entity. To keep somebody out, disable the entity instead.',
    deleteGroupHint: 'Its members lose the policies of the group at once.',
    /** @param {string} name */
    deleted: (name) => `Deleted ${name}`,
    /** @param {string} name */
    gone: (name) => `Somebody has deleted ${name} in the meantime.`,
  },

  aliases: {
    title: 'Logins',
    method: 'Auth method',
    name: 'Alias name',
    add: 'Add alias',
    added: 'Added the alias',
    /** @param {string} name */
    taken: (name) => `This alias belongs to the entity ${name}. If that is the same person, merge the two entities.`,
    entity: {
      none: 'Nobody can log in as this entity until it has an alias.',
      methodHelp: 'An entity has at most one alias for each.',
      name: { help: 'The username for userpass and LDAP, the user claim’s value for OIDC, the role ID for AppRole.' },
      deleteHint:
        'The user can still log in, and then gets a new entity. Policies, groups and MFA enforcements of this entity ' +
        'do not apply to that one.',
    },
    group: {
      none: 'Nobody joins or leaves this group until it has an alias.',
      methodHelp: 'One that reports groups, such as OIDC, LDAP or GitHub. Enable it under “Auth methods” first.',
      name: { help: 'As the auth method reports it: a value of the groups claim for OIDC, the group’s name for LDAP.' },
      deleteHint: 'The present members stay in the group and keep its policies. To end that, delete the group.',
    },
  },

  merge: {
    action: 'Merge',
    /** @param {string} name */
    title: (name) => `Merge a duplicate into ${name}`,
    duplicate: 'Duplicate',
    choose: 'Choose an entity',
    hint: 'A person who logs in with two auth methods gets two entities.',
    movedAliases: 'Aliases that move',
    movedGroups: 'Memberships that move',
    lostPolicies: 'Policies that are lost',
    lostMetadata: 'Metadata that is lost',
    /** @param {string} method */
    keep: (method) => `Alias to keep for ${method}`,
    keepHint: 'Both entities have one. The other is deleted.',
    /** @param {string} name */
    force: (name) => `If both have a key for the same MFA method, keep that of ${name}`,
    /** @param {string} source @param {string} target */
    warning: (source, target) => `${source} is deleted, and its tokens get the access of ${target}. There is no undo.`,
    one: 'one of the entities',
    outdated: 'One of the entities has changed meanwhile. Nothing was merged.',
    reload: 'Show the newest',
    /** @param {string} source @param {string} target */
    done: (source, target) => `Merged ${source} into ${target}`,
  },

  selfService: {
    /** @param {string} mount */
    password: (mount) => `Let users of ${mount} change their password`,
    totp: 'Let people enrol in TOTP themselves',
  },

  mfa: {
    title: 'MFA',
    longTitle: 'Multi-factor authentication',
    about: 'Ask for a code from an authenticator app at the login.',
    steps: ['Create a method', 'Enrol people', 'Enforce it'],
    methods: 'Methods',
    type: 'Type',
    totp: 'TOTP',
    /** @param {string} type */
    unusable: (type) => `${type}: Coffer cannot verify it`,
    noMethods: 'There is no MFA method',
    noMethodsHint: 'Logins do not change until you add an enforcement.',
    newMethod: 'New TOTP method',
    methodExists: 'There is a method with this name.',
    methodAdded: 'Created the method',
    editHint: 'People who are enrolled keep their period, digits, algorithm and skew.',
    deleteHint: 'The keys of all enrolled people are deleted with it.',
    enrolments: 'Enrolments',
    enrolled: 'Enrolled',
    notEnrolled: 'Not enrolled',
    unknown: 'Unknown',
    enrol: 'Enrol',
    alreadyEnrolled: 'There is a key for this method already. An administrator has to reset it first.',
    /** @param {string} name */
    keyOf: (name) => `TOTP key of ${name}`,
    ownKey: 'Your TOTP key',
    scan: 'Scan this with an authenticator app.',
    enter: 'Enter the key or the URL in an authenticator app.',
    qrCode: 'QR code with the key',
    key: 'Key',
    url: 'URL',
    once: 'The key is valid from now on, and is not shown again.',
    done: 'The key is saved',
    reset: 'Reset',
    /** @param {string} name */
    resetTitle: (name) => `Reset the TOTP key of ${name}`,
    resetHint:
      'Its codes stop working. Where this method is enforced, the person cannot log in until you enrol them again.',
    /** @param {string} name */
    wasReset: (name) => `Deleted the TOTP key of ${name}`,
  },

  enforcements: {
    title: 'Login enforcements',
    add: 'New enforcement',
    about: 'A login needs the second factor if any of the ticked choices applies to it.',
    filter: 'Filter enforcements',
    none: 'No login needs a second factor yet.',
    subjects: 'Applies to',
    lockedOut: 'Locked out',
    /** @param {string} name */
    ofMount: (name) => `auth method: ${name}`,
    /** @param {string} name */
    ofType: (name) => `type: ${name}`,
    /** @param {string} name */
    ofGroup: (name) => `group: ${name}`,
    /** @param {number} count */
    count: (count) => (count ? entities(count) : 'Nobody'),
    needsSubject: 'Choose at least one auth method, group or person.',
    /** @param {number} count */
    lockTitle: (count) => (count ? `This locks out ${entities(count)}` : 'New people have to be enrolled first'),
    mayLockTitle: 'This may lock people out',
    lockHint: 'They have no key for any of these methods, so the enforcement refuses their logins:',
    /** @param {number} count */
    andMore: (count) => `And ${count} more.`,
    yourself: 'You are one of them. Enrol yourself first.',
    cannotTell: 'You may not read all entities, groups and enrolments. Whoever is not enrolled cannot log in.',
    newcomers: 'People who join later are refused, too, until an administrator enrols them.',
    enforce: 'Enforce',
    enforceAnyway: 'Enforce anyway',
    deleteHint: 'These logins then need no second factor, unless another enforcement applies.',
  },

  oidc: {
    title: 'OIDC provider',
    about: 'Let people log in to other applications with Coffer. Single sign-on to Coffer is under “Auth methods”.',
    lists: {
      client: {
        title: 'Clients',
        newLabel: 'New client',
        about: 'One for each application. Its page has what to paste there.',
      },
      assignment: {
        title: 'Assignments',
        newLabel: 'New assignment',
        about: 'The groups and entities that may log in to a client.',
      },
      scope: {
        title: 'Scopes',
        newLabel: 'New scope',
        about: 'What applications learn about a person. A provider has to list the scope.',
      },
      provider: { title: 'Providers', newLabel: 'New provider', about: 'An issuer URL with its clients and scopes.' },
      key: { title: 'Keys', newLabel: 'New key', about: 'They sign the ID tokens, and rotate by themselves.' },
      role: {
        title: 'Roles',
        newLabel: 'New role',
        about: 'Programs get signed identity tokens from a role, without a browser.',
      },
    },
    clientFields: {
      assignments: { help: 'Who may log in. `allow_all` admits every entity. Without any, nobody can.' },
    },
    help: {
      entities: 'These people may log in.',
      groups: 'Their members may log in, also those of subgroups.',
      clients: 'The clients that may use it, or “All clients”.',
    },
    allClients: 'All clients',
    rotate: 'Rotate',
    /** @param {string} name */
    rotateTitle: (name) => `Rotate the key ${name}`,
    rotateHint: 'A new key signs from now on. The old one stays published for its verification TTL.',
    /** @param {string} name */
    rotated: (name) => `Rotated ${name}`,
    types: {
      confidential: 'A confidential client: it logs in with its secret.',
      public: 'A public client: it has no secret, and has to use PKCE.',
    },
    paste: 'Paste this into the application',
    provider: 'Provider',
    clientId: 'Client ID',
    clientSecret: 'Client secret',
    endpoints: {
      issuer: 'Issuer URL',
      scopes: 'Scopes',
      discovery: 'Discovery URL',
      authorization_endpoint: 'Authorization URL',
      token_endpoint: 'Token URL',
      userinfo_endpoint: 'User info URL',
      jwks_uri: 'JWKS URL',
    },
    otherAddress:
      'The issuer has another address than this page. If browsers or the application cannot reach it, change it ' +
      'under “Providers”.',
    settings: 'Settings',
    redirects: 'Redirect URIs',
    key: 'Signing key',
    idTokenTTL: 'ID token TTL',
    accessTokenTTL: 'Access token TTL',
    noRedirect: 'Logins fail, because the client has no redirect URI. Edit it to add the application’s callback.',
    noAssignment: 'Nobody can log in, because the client has no assignment. Edit it to add one.',
    /** @param {string} name */
    keyRefuses: (name) => `Logins fail, because the key ${name} does not allow this client. Add it under “Keys”.`,
    noProvider: 'Logins fail, because no provider allows this client. Add it under “Providers”.',
    unknownProviders: 'You may not list the providers. These addresses are those of the provider “default”.',
    deleteHint: 'Nobody can log in to the application with Coffer. A new client gets another ID and secret.',
  },

  tokens: {
    title: 'Tokens',
    about: 'Everybody who is logged in holds a token. Batch tokens are not stored, so they are not listed.',
    valid: 'Valid tokens',
    roles: 'Token roles',
    newRole: 'New role',
    useRole: 'Create a token',
    aboutRoles: 'A role sets the policies and limits of the tokens that are created with it.',
    filter: 'Filter tokens',
    token: 'Token',
    policies: 'Policies',
    ownPolicies: 'Token policies',
    identityPolicies: 'From entity and groups',
    ends: 'Expires',
    never: 'never',
    accessor: 'Accessor',
    yours: 'you',
    add: 'New token',
    /** @param {string} name */
    fromRole: (name) => `New token with the role ${name}`,
    policiesHelp: 'The token gets no other policy of your entity and groups.',
    rolePoliciesHelp: 'Without any, the token gets the role’s allowed policies, or yours if the role lists none.',
    orphanHelp: 'The token stays valid when yours expires or you log out.',
    issued: 'The new token',
    once: 'Copy it now. It is not shown again.',
    child: 'It is a child of your token: it ends when yours expires or is revoked, for example by logging out.',
    /** @param {string[]} names */
    inherits: (names) => `It belongs to an entity, so it also has these policies: ${names.join(', ')}.`,
    ttl: 'TTL',
    renew: 'Renew',
    renewTitle: 'Renew this token',
    increment: { label: 'New TTL', help: 'Counted from now. Leave it empty for the token’s usual TTL.' },
    /** @param {string} ttl */
    renewed: (ttl) => `The token is valid for ${ttl}`,
    revoke: 'Revoke',
    revokeTitle: 'Revoke this token',
    /** @param {string} name */
    revokeHint: (name) => `${name} is logged out at once. The token’s child tokens and leases are revoked with it.`,
    /** @param {string} name */
    revoked: (name) => `Revoked the token of ${name}`,
    unnamed: 'a token without a name',
    /** @param {number} count */
    count: (count) => (count === 1 ? '1 token' : `${count} tokens`),
    cut: 'There are more tokens. The filter and the order cover only those that are loaded.',
    more: 'Load more',
    /** @param {number} count */
    hidden: (count) => `Tokens that are missing here because you may not look them up: ${count}`,
    noMatch: 'No token fits the filter',
    explain: 'Explain a request',
    details: 'Details',
    path: 'Issued by',
    period: 'Period',
    maxTTL: 'Explicit max TTL',
    parent: 'Parent',
    isOrphan: 'None: it is an orphan',
    isChild: 'It ends with the token that created it',
    uses: 'Uses left',
    unlimited: 'unlimited',
    addresses: 'Bound CIDRs',
    entity: 'Entity',
  },

  account: {
    title: 'My account',
    session: 'This session',
    login: 'Logged in with',
    ends: 'Token expires',
    commandLine: 'Command line',
    commandHint: 'Run this, and paste your token when it asks.',
    command: 'the command',
    token: 'my token',
    copyToken: 'Copy my token',
    tokenWarning: 'Whoever has the token acts as you.',
    endsWithLogout: 'Logging out here revokes it.',
    secondFactor: 'Authenticator app (TOTP)',
    noMethods: 'You have none. An administrator can enrol you under “MFA”, or let you do it here.',
    noEntity: 'Only a person who has logged in with an auth method can have one.',
    setUp: 'Set up',
    setUpTitle: 'Have your authenticator app ready',
    setUpHint: 'The QR code is shown once. After that, only an administrator can give you a new one.',
    showCode: 'Show the QR code',
    lostDevice: 'If you lose your device, ask an administrator to reset your key.',
  },

  password: {
    title: 'Password',
    current: 'Current password',
    next: 'New password',
    repeat: 'Repeat the new password',
    change: 'Change password',
    changed: 'Changed your password. Your other sessions stay logged in.',
    notAllowed: 'You may not change it yourself. An administrator can allow that in the menu of “People and groups”.',
    wrong: 'This is not your current password. Too many wrong ones lock you out.',
    differs: 'The two new passwords differ.',
    /** @param {number} count */
    short: (count) => ({
      title: 'Use a short password?',
      text: `A password with fewer than ${count} characters is easy to guess.`,
      action: 'Use it anyway',
    }),
    /** @param {number} count */
    tooLong: (count) => `A password has at most ${count} bytes.`,
    refused: 'The server refused. You are locked out after wrong passwords, or may not change it from here.',
  },
};
