// The texts of folders and secrets.

/** @param {number} count */
const grouped = (count) => (count < 1000 ? String(count) : count.toLocaleString('en'));

/** @param {string[]} names */
const allFields = (names) =>
  `all fields that you had (${names.length > 20 ? grouped(names.length) : names.join(', ')})`;

export const secrets = {
  browse: {
    tree: 'Secrets',
    empty: 'Empty',
    noList: 'You may not list this folder',
    failed: 'The list could not be loaded',
  },

  engines: {
    about: 'Select a secrets engine.',
    filter: 'Filter engines',
    stored: 'Stored secrets',
    others: 'Credentials and encryption',
    /** @param {number} version */
    keyValue: (version) => `KV version ${version}`,
    cubbyhole: 'Private to your token, and deleted when the token ends',
    enable: 'Enable an engine',
    none: 'There is no place for secrets yet',
    noneHint: 'Secrets that a team shares are kept in a key-value engine. The guide enables one.',
    guide: 'Store a first secret',
    noneVisible: 'You cannot see any shared secrets',
    noneVisibleHint: 'Your policies mention no key-value engine. If you know a path, paste it into the search.',
  },

  folder: {
    create: 'New secret',
    name: 'Name',
    version: 'Version',
    /** @param {number} version */
    versionNumber: (version) => `v${version}`,
    updated: 'Updated',
    author: 'Author',
    owner: 'Owner',
    noAccess: 'no access',
    filter: 'Filter names',
    noMatch: 'Nothing matches the filter',
    /** @param {number} shown @param {number} all */
    count: (shown, all) =>
      `${shown < all ? `${grouped(shown)} of ` : ''}${grouped(all)} ${all === 1 ? 'entry' : 'entries'}`,
    /** @param {number} count */
    sorting: (count) => `Sorting: ${grouped(count)} read …`,
    /** @param {string} name */
    select: (name) => `Select ${name}`,
    selectAll: 'Select all',
    /** @param {number} count */
    selected: (count) => `Actions for ${grouped(count)} selected`,
    actions: 'Actions for this folder',
    /** @param {string} name */
    actionsFor: (name) => `Actions for ${name}`,
    empty: 'This folder is empty',
    emptyHint: 'With “New secret” you can type values, or import a .env or JSON file.',
    noList: 'You may not list this folder, so you see only what your policies name.',
    known: 'Name of a secret in this folder',
    open: 'Open',
    grid: 'Environments',
    noEngine: 'You can see no key-value engine at this path',
    allEngines: 'Show all engines',
  },

  secret: {
    path: 'the path',
    folders: 'Folders',
    edit: 'Edit',
    write: 'Write values',
    share: 'Share',
    more: 'More actions',
    values: 'Values',
    versions: 'Versions',
    details: 'Details',
    access: 'Access',
    pin: 'Pin to Home',
    /** @param {string} name */
    editField: (name) => `Edit ${name}`,
    activity: 'Activity',
    filter: 'Filter fields',
    /** @param {number} version */
    version: (version) => `Version ${version}`,
    /** @param {string} name */
    by: (name) => `by ${name}`,
    /** @param {number} version */
    older: (version) => `You see version ${version}, which is not the newest one.`,
    /** @param {number} version */
    newest: (version) => `Go to version ${version}`,
    denied: 'You may not read this secret',
    deniedHint: 'Your policies do not allow it, or the secret does not exist.',
    deniedWriter: 'Your policies allow you to write it, but not to see its values.',
    absent: 'There is no secret at this path',
    absentHint: 'It may have been moved or deleted.',
    deleted: 'This version is deleted',
    deletedHint: 'Its values are kept until somebody destroys them.',
    destroyed: 'This version is destroyed',
    destroyedHint: 'Its values are gone for good.',
    undelete: 'Undelete',
    noFields: 'This secret has no fields',
  },

  panels: {
    readers: 'Who can read it',
    workloads: 'Workloads',
    age: 'Age and rotation',
    changes: 'Changes',
    nobody: 'Nobody',
    afterApproval: 'after an approval',
    perhaps: 'perhaps',
    /** @param {string[]} groups @param {string[]} policies */
    why: (groups, policies) =>
      [groups.length > 0 && `group ${groups.join(', ')}`, policies.length > 0 && `policy ${policies.join(', ')}`]
        .filter(Boolean)
        .join(' → '),
    /** @param {number} others @param {number} tokens */
    otherReaders: (others, tokens) =>
      [others > 0 && `${others} more`, tokens > 0 && `${tokens} ${tokens === 1 ? 'token' : 'tokens'}`]
        .filter(Boolean)
        .join(', ') || 'Manage access',
    map: 'Show the map',
    everyWay: 'The map shows every group and policy that leads here, and the denials',
    written: 'Written',
    due: 'Rotation is due',
    /** @param {string[]} fields */
    known: (fields) => `Somebody may still know: ${fields.join(', ')}.`,
    markDone: 'Mark as done',
    doneTitle: 'Mark the rotation as done?',
    /** @param {string[]} fields */
    doneText: (fields) =>
      `These fields have not changed: ${fields.join(', ')}. Continue only if they are not secret, like a host name.`,
    rotationFails: 'The last rotation failed. “Details” says why.',
    /** @param {string} name */
    owner: (name) => `Owned by ${name}`,
    somebody: 'Somebody',
    created: 'created it',
    saved: 'saved it',
    gone: ' · deleted',
    destroyed: ' · destroyed',
    /** @param {number} count */
    olderVersions: (count) => `${count} older ${count === 1 ? 'version' : 'versions'}`,
  },

  changes: {
    changed: 'changed',
    added: 'added',
    removed: 'removed',
    and: ', and ',
    /** @param {number} count */
    more: (count) => ` and ${count} more`,
  },

  actions: {
    json: 'all values as JSON',
    env: 'all values as .env lines',
    copyJSON: 'Copy as JSON',
    copyEnv: 'Copy as .env',
    /** @param {string} name */
    notForEnv: (name) => `A .env file cannot hold the field “${name}”. Copy the secret as JSON.`,
    commands: 'Commands for this page',
    /** @param {number} version */
    deleteVersion: (version) => `Delete version ${version}`,
    deleteAll: 'Delete the secret',
    /** @param {string} path */
    deleteAllHint: (path) => `This deletes ${path} with all its versions and details. It cannot be undone.`,
    /** @param {number} version */
    versionDeleted: (version) => `Deleted version ${version}`,
    /** @param {string} name */
    deleted: (name) => `Deleted ${name}`,
    /** @param {number} version */
    restored: (version) => `Restored version ${version}`,
    /** @param {number} version */
    notRestored: (version) => `Version ${version} cannot be restored: it was destroyed or removed meanwhile.`,
    /** @param {number} version */
    restoredUnchecked: (version) => `Version ${version} is back, unless it was destroyed. You may not check that.`,
  },

  history: {
    version: 'Version',
    created: 'Created',
    updated: 'Updated',
    by: 'By',
    state: 'State',
    current: 'current',
    deleted: 'deleted',
    destroyed: 'destroyed',
    /** @param {number} version */
    actions: (version) => `Actions for version ${version}`,
    restore: 'Restore',
    editVersion: 'Edit as a new version',
    compare: 'Compare with the newest',
    comparePrevious: 'Compare with the one before',
    delete: 'Delete',
    destroy: 'Destroy',
    /** @param {number} version */
    destroyTitle: (version) => `Destroy version ${version}`,
    destroyHint: 'The values of this version are removed for good.',
    /** @param {number} version */
    destroyedVersion: (version) => `Destroyed version ${version}`,
    maxVersions: 'Versions to keep',
    engineUnknown: 'You may not read the settings of the engine, which can override the last three.',
    owner: 'Owner',
    ownerHint: 'The person or team to ask about this secret. It grants no access.',
    interval: 'Rotation interval',
    intervalHint: 'For example 90d. The secret is overdue when its value is older.',
    rotated: 'Last rotated',
    lastAttempt: 'Last attempt',
    rotating: 'A rotation has begun, and is not finished yet.',
    rotationFailed: (/** @type {string} */ reason) => `The last rotation failed. ${reason}`,
    leftover: (/** @type {string} */ reason) => `A key that is not in use may still be valid: ${reason}`,
    due: 'Rotation due',
    overdue: 'overdue',
    wrongTime: 'Write a time such as 90d, 12h or 1h30m.',
    wrongNumber: 'Type a whole number.',
    deleteAfter: 'Delete versions after',
    never: 'Never',
    needsCas: 'Check-and-set required',
    casLabel: 'Require check-and-set: writes must name the version that they replace',
    yes: 'Yes',
    no: 'No',
    edit: 'Edit details',
    save: 'Save',
    /** @param {number | undefined} engine @param {number} usual */
    maxHint: (engine, usual) =>
      engine
        ? `The engine keeps ${engine}. Only a larger number has an effect.`
        : `Empty means ${usual}${engine === 0 ? '' : ', unless the engine has another setting'}.`,
    afterHint: 'For example 30d. If the engine sets a shorter time, that applies.',
    custom: 'Custom metadata',
    customHint: 'One per line, as name=value. Everybody who may read the secret or its metadata can see them.',
    /** @param {string} line */
    wrongLine: (line) => `This line has no “=”: ${line}`,
  },

  diff: {
    /** @param {number} count */
    summary: (count) => (count === 0 ? 'No differences' : count === 1 ? '1 field differs' : `${count} fields differ`),
    kinds: /** @type {Record<string, string>} */ ({ added: 'added', removed: 'removed', changed: 'changed' }),
    /** @param {string[]} names */
    same: (names) => `Unchanged: ${names.length > 100 ? `${grouped(names.length)} fields` : names.join(', ')}`,
    /** @param {number} count */
    equal: (count) => `… ${grouped(count)} equal characters …`,
    /** @param {string} before @param {string} after */
    type: (before, after) => `The type differs: “${before}” and “${after}”`,
  },

  compare: {
    /** @param {number} from @param {number} to @param {Record<number, string>} authors */
    versions: (from, to, authors) =>
      `From ${[from, to].map((one) => `version ${one}${authors[one] ? ` by ${authors[one]}` : ''}`).join(' to ')}`,
    /** @param {number} version */
    restore: (version) => `Restore version ${version}`,
    /** @param {number} version */
    restoreHint: (version) => `This writes the old values as version ${version}.`,
    /** @param {number} version */
    restored: (version) => `Restored the values of version ${version}`,
    /** @param {number} version */
    unreadable: (version) => `Version ${version} is deleted, or you may not read it.`,
    incomplete: 'These versions cannot be compared',
    incompleteHint: 'One of them is deleted, or you may not read it.',
  },

  copies: {
    /** @param {string} field */
    copyOf: (field) => `${field} is a copy of `,
    changeThere: '. Change it there: a change here is undone.',
    /** @param {string} field */
    copiedTo: (field) => `${field} is copied to `,
  },

  edit: {
    new: 'New secret',
    /** @param {number} version */
    basedOn: (version) => `Editing version ${version}`,
    /** @param {number} old @param {number} newest */
    fromOld: (old, newest) =>
      `These are the values of version ${old}. Saving puts them in the place of version ${newest}, as a new version.`,
    denied: 'You may not change this secret',
    blind: 'You may write this secret, but not read it. Saving replaces all fields that it has now.',
    replacesDeleted: 'The newest version is deleted. Saving writes the next one.',
    fields: 'Fields',
    json: 'JSON',
    name: 'Name',
    value: 'Value',
    /** @param {string} name */
    valueOf: (name) => (name ? `Value of ${name}` : 'Value'),
    add: 'Add field',
    /** @param {string} name */
    remove: (name) => (name ? `Remove ${name}` : 'Remove this field'),
    save: 'Save',
    review: 'Review changes',
    reviewShort: 'Review',
    kept: 'What you typed is still here.',
    noName: 'A field has a value, but no name.',
    /** @param {string} name */
    twice: (name) => `There are two fields called ${name}.`,
    /** @param {string} name @param {string} type */
    noJSON: (name, type) => `${name} was of the type “${type}”, and the new value is no JSON.`,
    noObject: 'This is no JSON object. It needs the form {"name": "value"}.',
    conflict: 'The server refused to replace this version. Open the secret again.',
    goneMeanwhile: 'This secret was moved or deleted meanwhile',
    /** @param {number} version */
    deletedMeanwhile: (version) => `Version ${version}, the newest one, was deleted meanwhile`,
    /** @param {number} version */
    destroyedMeanwhile: (version) => `Version ${version}, the newest one, was destroyed meanwhile`,
    hiddenMeanwhile: 'You may no longer read this secret',
    /** @param {string[]} names */
    createsAgain: (names) =>
      `Saving creates it again at this path, with ${allFields(names)}. If it was moved, your change does not reach the new path.`,
    /** @param {string[]} names */
    writesNext: (names) => `Saving writes ${allFields(names)} as the next version, which programs can read again.`,
    /** @param {string[]} names */
    replacesUnseen: (names) => `Saving writes ${allFields(names)}, and replaces whatever others have saved meanwhile.`,
    saveAll: 'Save all fields',
    mayNotWriteAnew: 'Your policies do not allow writing it anew, so nothing was saved.',
    noFields: 'Type at least one field. Saving this empty form would leave the secret without any.',
    notSaved: 'Nothing was saved.',
    /** @param {number} version @param {string} by */
    merged: (version, by) => `Merged with version ${version}, which ${by || 'somebody'} saved meanwhile`,
    mergedUnversioned: 'Merged with what somebody saved meanwhile',
    secretName: 'Name of the secret',
    secretNameHint: 'A slash creates a folder: app/database',
    noSecretName: 'The secret needs a name.',
    wrongPath: 'A path cannot contain two slashes in a row, or a part that is “.” or “..”.',
    noMount: 'Begin the path with one of your key-value engines, such as secret/.',
    exists: 'There is a secret with this name. Open it to change it.',
  },

  paste: {
    refused: 'Nothing was pasted.',
    text: 'The text',
    empty: 'The text has no line with NAME=value.',
    longName: 'A name in the text is so long that it is probably a value.',
    notHere: 'This is not the name of a secret. Paste a .env file into “Name” below.',
    /** @param {number} line @param {string} reason */
    malformed: (line, reason) => `This is not a .env file that can be read safely. In line ${line}, ${reason}.`,
    reasons: {
      noAssignment: 'NAME=value is expected',
      unclosedQuote: 'the closing quote is missing',
      afterQuote: 'there is text after the closing quote',
      continuation: 'a backslash ends the line. Join the lines, or put the value in single quotes',
      wrapped: "this looks like the end of base64 from the line above. Join the lines, or write NAME=''",
      substitution:
        'the value needs a command, or a variable that no earlier line sets. Single quotes keep it as it is',
      control: 'there is a control character, such as a CR without LF',
      tooLarge: 'variables make the values too large',
    },
    /** @param {string} name @param {string} program */
    encrypted: (name, program) => `${name} is encrypted by ${program}. Paste its plain text.`,
    /** @param {string} name */
    reference: (name) => `${name} is a reference to a secret in another store. Paste the secret itself.`,
    /** @param {number} count */
    done: (count) => `Pasted ${count === 1 ? '1 field' : `${count} fields`}. Check the values before you save.`,
    /** @param {string} name */
    replaced: (name) => `${name} had another value, which was replaced.`,
    doubts: {
      expanded: 'refers to other variables, whose values were inserted. Single quotes prevent that.',
      asWritten: 'was taken as it is written. A shell would read it differently.',
      comment: 'ends before a #, which begins a comment. Quotes make it a part of the value.',
      repeated: 'has several values, and the last one counts.',
      doubledDollar:
        'keeps each $$, which Docker Compose reads as one $. If that is meant, write one $, in single quotes.',
    },
  },

  merge: {
    title: 'You both changed these fields',
    /** @param {string} by */
    text: (by) => `${by || 'Somebody'} saved another version while you were editing. All other changes are merged.`,
    mine: 'Yours',
    theirs: 'Theirs',
    removed: 'removed',
    save: 'Save',
  },
};
