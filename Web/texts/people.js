// The texts of the tasks about people: adding them, and giving and removing access.

/** @param {string[]} names */
const policies = (names) => `the ${names.length === 1 ? 'policy' : 'policies'} ${names.join(', ')}`;
const ALL_OF_IT = 'Removing this also ends all other access that it gives.';

export const people = {
  title: 'People',
  /** @param {string} name */
  actionsFor: (name) => `Actions for ${name}`,
  noDirectory: 'This needs the right to list entities, auth methods and their users.',
  undone: 'Configuration as code will undo this at its next run, unless you change the files.',

  edits: {
    /** @param {string} path */
    needs: (path) => `Your policies do not let you change ${path}`,
    /** @param {string} path */
    deleted: (path) => `${path} does not exist any more.`,
    /** @param {string} path @param {string[][]} fields with their earlier values */
    sideEffects: (path, fields) =>
      `More than the policies of ${path} changed while it was saved, so they were put back. Check these fields: ` +
      `${fields.map(([name, value]) => `${name} (it was ${value})`).join(', ')}.`,
    ownEntry:
      'You cannot change your own entry: the default policy lets you only read it, and its rule is more specific than ' +
      'your others. Join a group, or ask another administrator. Nothing was changed.',
    unsettled:
      'The server has stopped answering, so it is unknown whether the change is complete. Nothing was undone. Try ' +
      'again when the server is back.',
    /** @param {string} path */
    stays: (path) => `${path} was created for this, and stays for the next attempt.`,
    /** @param {string} reason */
    undone: (reason) => `${reason} The steps before were undone.`,
    /** @param {string} reason */
    halfDone: (reason) => `${reason} Not all steps before could be undone. Look at their policies and groups.`,
  },

  add: {
    title: 'Add a colleague',
    action: 'Add',
    about: 'They get a password. People with single sign-on or LDAP need none, and appear at their first login.',
    enables: 'This also turns on logins with passwords.',
    name: 'Username',
    nameHint: 'In lower case, such as ann or ann.lee.',
    invalidName: 'Use up to 64 letters from a to z and digits, with dots or hyphens between them.',
    method: 'Auth method',
    groups: 'Groups',
    page: 'Login page',
    password: 'Password',
    handOver: 'Pass these on now. The password is not shown again.',
    /** @param {string} name */
    taken: (name) => `${name} exists already. Choose another name, or give that person access.`,
    /** @param {string} name */
    offboarded: (name) => `${name} is disabled. Choose another name, or delete that person first.`,
    /** @param {string} name */
    done: (name) => `${name} is added, and a login with the password works.`,
    /** @param {string} name */
    needsEnrolment: (name) => `${name} is added, but needs a second factor to log in. Enrol them under “MFA”.`,
    /** @param {string} reason */
    cannotLogIn: (reason) => `The colleague is added, but a trial login failed: ${reason}`,
    /** @param {string} name */
    unsettled: (name) =>
      `The server has stopped answering, so ${name} may be added in part. If the list has ${name} when the server is ` +
      'back, delete that entry and its user before you try again.',
    /** @param {string} reason @param {string} name */
    leftOver: (reason, name) => `${reason} The unfinished entry for ${name} remains. Delete it before you try again.`,
  },

  give: {
    action: 'Give access',
    /** @param {string} name */
    title: (name) => `Give ${name} access`,
    person: 'Person',
    group: 'Group',
    application: 'Application',
    who: 'Give it to',
    kinds: { application: 'An application', group: 'A group', person: 'A person' },
    choose: { application: 'Choose an application', group: 'Choose a group', person: 'Choose a person' },
    /** @param {string} name */
    theGroup: (name) => `the group ${name}`,
    members: {
      give: 'Its members have this without a new login, unless a policy of their own restricts it.',
      remove: 'This applies to its members at once. They can still have the access in other ways.',
    },
    admitsOthers: 'The role does not admit the same logins as were shown. Look at them again. Nothing was changed.',
    olderTokens: 'A token from an earlier login can have other policies.',
    what: 'Access to',
    ways: { secrets: 'A secret or folder', existing: 'Groups and policies' },
    path: 'Secret or folder',
    pathHint: 'A folder ends with a slash, such as secret/billing/.',
    level: 'They may',
    levels: /** @type {Record<string, string>} */ ({ read: 'Read', write: 'Read and write' }),
    groups: 'Groups',
    policies: 'Policies',
    allows: 'What this allows',
    nothingChosen: 'Tick at least one group or policy.',
    /** @param {string[]} paths */
    noEngine: (paths) =>
      paths.length
        ? `Begin with ${paths.join(' or ')}`
        : 'You see no key-value engine. Either there is none yet, or your own policies do not mention it.',
    noWildcards: 'Name one secret or folder, without wildcards, quotes, braces or empty names.',
    /** @param {string} path @param {boolean} isFolder */
    absent: (path, isFolder) => ({
      title: isFolder ? `There is nothing in ${path}` : `There is no secret ${path}`,
      text: `Check the spelling, and leave out the API’s data/.${isFolder ? '' : ' If you mean a folder, add a slash at the end.'}`,
      action: 'Give access anyway',
      isDangerous: false,
      isDoubt: true,
    }),
    /** @param {string} level @param {string} path */
    access: (level, path) => `${level.toLowerCase()} ${path}`,
    /** @param {string} name @param {string} access */
    works: (name, access) => `Checked: ${name} can now ${access}`,
    /** @param {string} name @param {string} access */
    worksAfterLogin: (name, access) => `Checked: from its next login, ${name} can ${access}`,
    /** @param {string} name @param {string} access */
    already: (name, access) => `Checked: ${name} can already ${access}`,
    unchanged: 'Nothing was changed, because another rule would add nothing.',
    repeated: 'The policy repeats these restrictions, which it would lift otherwise. They stay if their source ends:',
    newcomer: 'Somebody without other access',
    /** @param {string} name */
    assigned: (name) => `${name} has these groups and policies now, without a new login.`,
    /** @param {string} name */
    attached: (name) => `Checked: ${name} has these policies now.`,
    /** @param {string} name */
    through: (name) => `The access comes from the policy ${name}.`,
    except: /** @type {Record<string, (name: string) => string>} */ ({
      denied: (name) => `${name} still lacks the access here, because a policy denies it:`,
      missing: (name) => `${name} still lacks the access here, because a more specific rule leaves it out:`,
      approval: (name) => `${name} still needs an approval here:`,
      limited: (name) => `Conditions on parameters or wrapping still restrict ${name} here:`,
    }),
    unchecked: 'It is not certain that they have this access.',
    /** @param {string} name */
    ineffective: (name) =>
      `It is saved, but ${name} still lacks the access. The map can explain which policy restricts it.`,
  },

  sources: {
    /** @param {string} name */
    direct: (name) => ({ text: `The policy ${name}, assigned directly`, note: ALL_OF_IT }),
    /** @param {string} name @param {string} mount */
    user: (name, mount) => ({ text: `The policy ${name}, of their user in ${mount}`, note: ALL_OF_IT }),
    /** @param {string} name @param {string[]} names of policies @param {string[]} roles */
    group: (name, names, roles) => ({
      text: `Membership in ${name}`,
      note:
        (names.length ? `It gives ${policies(names)}.` : 'It gives no policy.') +
        (roles.length ? ` Members can request temporary access: ${roles.join(', ')}.` : '') +
        ' Leaving the group also ends all other access that it gives.',
    }),
    /** @param {string} name */
    external: (name) => ({
      text: `Membership in the external group ${name}`,
      note: 'Remove them from it at the provider. Coffer learns that at their next login, so revoke their tokens, too.',
    }),
    /** @param {string} name @param {string} holder */
    shared: (name, holder) => ({
      text: `The policy ${name}, from ${holder}`,
      note: 'Others may depend on it. Change it under “Auth methods”, or offboard the person.',
    }),
    /** @param {string} name @param {string} holder */
    possible: (name, holder) => ({
      text: `Perhaps the policy ${name}, from ${holder}`,
      note: 'Only if the provider admits them there, which Coffer cannot know.',
    }),
    /** @param {string} name */
    below: (name) => ({
      text: `The policy ${name}`,
      note: 'Edit its group in that namespace, or offboard the person.',
    }),
    /** @param {number} count */
    tokens: (count) => ({
      text: count === 1 ? '1 live token' : `${count} live tokens`,
      note: 'A token keeps the policies of its login. Revoking it ends its leases, and logs them out.',
    }),
    /** @param {number} count */
    temporary: (count) => ({
      text: `Temporary access${count > 1 ? ` (${count})` : ''}`,
      note: 'Its leases end with it.',
    }),
    /** @param {number} count */
    createdTokens: (count) => ({
      text: `${count === 1 ? '1 token' : `${count} tokens`} that they have created`,
      note: 'Such a token does not end with their own. A program may depend on it.',
    }),
    /** @param {string[]} descriptions */
    shares: (descriptions) => ({
      text: `${descriptions.length === 1 ? '1 share link' : `${descriptions.length} share links`} that nobody has opened`,
      note: descriptions.join('; '),
    }),
    unknownShares: 'You may not list their share links. That needs read and sudo on sys/wrapping/shares/entity/.',
    /** @param {number} count */
    unknownOrphans: (count) => `Older orphan tokens (${count}) do not name their creator. Review them under “Tokens”.`,
    unknown: { text: 'A source that cannot be named here', note: 'The map can explain which rule decides.' },
  },

  remove: {
    action: 'Remove access',
    /** @param {string} name */
    title: (name) => `Remove access of ${name}`,
    /** @param {{ path?: string, policies?: string[] }} scope */
    what: ({ path, policies: names }) => (path ? `access to ${path}` : names ? policies(names) : 'access'),
    /** @param {string} name @param {string} what */
    about: (name, what) => `${name} has ${what} in these ways. The ticked ones will end.`,
    /** @param {string} name @param {string} what */
    savedBut: (name, what) => `Your change is saved, but ${name} still has ${what}. The ticked sources will end.`,
    /** @param {string[]} names */
    mayRemain: (names) => `Access has not ended: tokens that were issued keep ${policies(names)}. See its “Holders”.`,
    /** @param {string} name */
    aboutPolicies: (name) =>
      `The ticked policies are taken from ${name}, with all that they give. Their other holders keep them.`,
    /** @param {string} name */
    policy: (name) => `The policy ${name}`,
    /** @param {string} name */
    otherPolicy: (name) => `The policy ${name}, which comes from a parent group`,
    elsewhere: 'These cannot be ended here:',
    nothingChosen: 'Tick what should end.',
    /** @param {string} name @param {string} what */
    remains: (name, what) => `${name} still has ${what}:`,
    unknown: 'No access was found, but the check is incomplete:',
    /** @param {string} name @param {string} what */
    ended: (name, what) => `Checked: ${name} no longer has ${what}.`,
    /** @param {string} name */
    canLogIn: (name) => `${name} can still log in, with the default policy. “Offboard” ends that.`,
    yourself:
      'Ask another administrator, here or in a parent namespace, to remove your own access. You have it in these ways:',
    limits: 'Batch tokens last until they expire. Rotate the secrets that the person knows.',
  },

  offboard: {
    action: 'Offboard',
    /** @param {string} name */
    title: (name) => `Offboard ${name}`,
    /** @param {string} name */
    about: (name) => `All of this ends for ${name}. Afterwards, you see which secrets to rotate.`,
    mark: 'Mark the secrets that they know as due for rotation',
    unmarked: 'These could not be marked as due, so Home does not list them:',
    nothingLeft: 'Nothing is left to end. Continue to see which secrets to rotate.',
    disable: { text: 'Logging in', note: 'The person stays in the list, disabled. All their tokens stop working.' },
    /** @param {string} method */
    deleteUser: (method) => ({ text: `Their user in ${method}`, note: 'It is deleted with its password.' }),
    /** @param {string[]} methods */
    external: (methods) => `Also close their account at the provider of ${methods.join(' and ')}.`,
    /** @param {string[]} logins */
    namesakes: (logins) =>
      `Another entry logs in as ${logins.join(', ')}. If that is the same person, offboard it, too.`,
    /** @param {boolean} [isDisabled] */
    unfinished: (isDisabled) =>
      `The offboarding is not finished${isDisabled ? ', but the person is locked out' : ''}. This remains:`,
    /** @param {string} name */
    done: (name) => `Checked: ${name} cannot log in, and their service tokens and share links are revoked.`,
    unexamined: 'These could not be examined, and may still work:',
    /** @param {string} name */
    undone: (name) =>
      `${name} stays disabled, but configuration as code restores the rest unless you change the files.`,
  },

  secrets: {
    tab: 'Known secrets',
    title: 'Secrets to rotate',
    secret: 'Secret',
    last: 'Last read or written',
    step: 'What is left',
    rotate: 'Rotate it',
    /** @param {string[]} changed @param {string[]} known */
    partly: (changed, known) => `Changed since: ${changed.join(', ')}. They still know: ${known.join(', ')}`,
    /** @param {number} count */
    rotated: (count) => `${count === 1 ? '1 secret has' : `${count} secrets have`} only new values since.`,
    revoke: 'Check what was issued there',
    none: 'This part of the audit log shows no secret that they have read or written.',
    list: 'the list',
    copy: 'Copy the list',
    command: 'the command',
    /** @param {string} node @param {string} since @param {boolean} isFiltered */
    coverage: (node, since, isFiltered) =>
      `This covers the ${isFiltered ? 'filtered ' : ''}audit log of ${node} since ${since}. ` +
      'Search older entries and those of other nodes with:',
    noLog: 'Unknown, because no audit device writes to a file. Rotate all that they could read, or search other logs:',
    forbidden: 'Unknown, because you may not search the audit log. Ask an operator of the server to run:',
  },

  own: {
    title: 'Get a login of your own',
    newColleague: 'A new login with a password…',
    /** @param {string} group @param {string} policy */
    how: (group, policy) =>
      `Choose yourself, or a new login. You join the group ${group}, which has the policy ${policy}.`,
    next: 'You become an administrator when you close this.',
    /** @param {string} group @param {string} policy */
    after: (group, policy) =>
      `The rights come from the group ${group}, which has the policy ${policy}. Next, set up emergency access.`,
    add: {
      title: 'Get a login of your own',
      about: 'You get a password, and become an administrator.',
      handOver: 'Save these now, for example in your password manager. The password is not shown again.',
    },
  },

  appoint: {
    title: 'Appoint an administrator',
    action: 'Appoint',
    newColleague: 'A new colleague…',
    /** @param {string} path */
    about: (path) =>
      path
        ? `An administrator may do everything in ${path} and below it, and gains nothing elsewhere.`
        : 'An administrator may do everything on this server.',
    /** @param {string} group @param {string} policy */
    how: (group, policy) =>
      `They join the group ${group}, which has the policy ${policy}. You name a new colleague in the next step.`,
    next: 'They become an administrator when you close this.',
    fromAbove: 'They log in as usual, and then choose this namespace in the top bar.',
    /** @param {string} name @param {string} path */
    done: (name, path) => `Checked: ${name} administers ${path || 'this server'}`,
    /** @param {string} name */
    otherPolicy: (name) => `The policy ${name} exists with other rules. Assign a policy with “Give access” instead.`,
    /** @param {string} name */
    otherGroup: (name) => `The group ${name} exists for another purpose. Rename it first.`,
  },
};
