// The texts of the tools for secrets, which the first view does not need.

/** @param {number} count */
const secretCount = (count) => (count === 1 ? '1 secret' : `${count.toLocaleString('en')} secrets`);

/** @param {string[]} names @param {string} separator */
const some = (names, separator) =>
  [...names.slice(0, 8), ...(names.length > 8 ? [`and ${names.length - 8} more`] : [])].join(separator);

const WITHOUT_HISTORY = 'Untick “Include versions and metadata” to take only the current values.';

export const tools = {
  long: {
    /** @param {number} count */
    size: (count) => `A long text of ${count.toLocaleString('en')} characters`,
    edit: 'Edit in parts',
    clear: 'Clear',
    endsInSpace: 'This value begins or ends with a space or a line break, which is saved with it.',
    trim: 'Remove it',
    lineBreaks: 'This value has carriage returns. If you edit it, all its line breaks become line feeds.',
    pastedReturns:
      'The pasted text had carriage returns (CRLF). Its line breaks are now line feeds. To keep them, upload the file under “Edit”.',
  },

  password: {
    title: 'Generate a password',
    /** @param {string} name */
    action: (name) => (name ? `Generate a password for ${name}` : 'Generate a password'),
    generate: 'Generate',
    policy: 'Password policy',
    noPolicy: 'None: choose length and characters',
    length: 'Length',
    sets: { lower: 'Lowercase letters', upper: 'Uppercase letters', digits: 'Digits', symbols: 'Symbols' },
    /** @param {number} least @param {number} most */
    wrongLength: (least, most) => `Type a whole number from ${least} to ${most}.`,
    noCharacters: 'Tick at least one kind of characters.',
    done: 'Generated a password. It is stored when you save.',
  },

  upload: {
    import: 'Import .env or JSON',
    /** @param {string} name */
    action: (name) => (name ? `Upload a file as ${name}` : 'Upload a file as the value'),
    refused: 'Nothing was taken from the file.',
    /** @param {number} size */
    tooLarge: (size) => `The file is larger than ${size} MiB.`,
    noText: 'The file is not text in UTF-8. To store it as one value, use the upload button of a field.',
    /** @param {string} file */
    done: (file) => `The value is now the content of ${file}.`,
    base64: 'The file is binary, so the value is its base64. Programs that read it have to decode it.',
    /** @param {number} count */
    imported: (count) => `Imported ${count === 1 ? '1 field' : `${count} fields`}. Check the values before you save.`,
  },

  bulk: {
    some,
    /** @param {string[]} paths @param {number} count */
    subject: (paths, count) =>
      paths.length > 1 ? secretCount(count) : paths[0] + (paths[0].endsWith('/') ? ` (${secretCount(count)})` : ''),
    rename: 'Move or rename',
    move: 'Move to',
    /** @param {boolean} isVersioned */
    noMove: (isVersioned) =>
      `To move or rename, you need delete on the secret${isVersioned ? '’s metadata/ path' : ''}.`,
    copy: 'Copy to',
    compare: 'Compare',
    compareWith: 'Compare with its neighbours',
    access: 'Access',
    nothingAllowed: 'Your policies allow no action here.',
    delete: 'Delete current version',
    /** @param {string} subject */
    deleteTitle: (subject) => `Delete ${subject}`,
    deleteHint: 'Programs can no longer read these secrets. Each can be restored on its page.',
    deleted: 'Deleted the current version',
    purge: 'Delete permanently',
    purgeHint: 'This deletes these secrets with all their versions and metadata. It cannot be undone.',
    purgeWord: 'delete',
    purged: 'Deleted permanently',
    mayNotDelete: 'You may not delete it.',
    setOwner: 'Set owner',
    /** @param {string} subject */
    ownerTitle: (subject) => `Set the owner of ${subject}`,
    owner: 'Owner',
    ownerHint: 'A person or a team. It replaces the present owner, and grants no access.',
    /** @param {string} owner @param {string} [before] */
    ownerSet: (owner, before) => `The owner is ${owner}${before && before !== owner ? ` instead of ${before}` : ''}`,
    /** @param {string[]} folders */
    partly: (folders) => `Secrets may be left out, because you may not list ${some(folders, ', ')}`,
    stop: 'Stop',
    /** @param {number} done @param {number} all */
    progress: (done, all) => `${done} of ${secretCount(all)}`,
    /** @param {number} done @param {number} failed */
    summary: (done, failed) => `${done} done${failed ? `, ${failed} not done` : ''}`,
    secret: 'Secret',
    result: 'Result',
    details: 'Details',
    done: 'done',
    notDone: 'not done',
    noList: 'You may not list this folder.',
    stopped: 'Stopped before its turn.',
  },

  losses: {
    title: 'These lose access',
    /** @param {string[]} names */
    names: (names) =>
      [...names.slice(0, 50), ...(names.length > 50 ? [`and ${names.length - 50} more`] : [])].join(', '),
    unknown: 'Not everybody who loses access is known',
    forbidden: 'You may not see who has access. That needs read and sudo on sys/policies/who-can.',
    /** @param {number} count @param {number} all */
    partly: (count, all) => `There was only time to examine ${count} of ${secretCount(all)}.`,
    /** @param {number} count */
    staying: (count) => `Not possible for ${secretCount(count)}`,
  },

  transfer: {
    anyway: 'Move anyway',
    /** @param {string} action @param {number} count */
    others: (action, count) => `${action} ${count === 1 ? 'the other one' : `the other ${count}`}`,
    move: 'Move',
    copy: 'Copy',
    path: 'New path',
    folder: 'Destination folder',
    pathHint: 'It can be in another engine. Secrets that exist there are not overwritten.',
    samePlace: 'Choose a path outside of what you selected.',
    history: 'Include versions and metadata',
    historyKept:
      'Versions are numbered from 1 again, with today’s date and you as their author. A rotation interval starts anew.',
    currentOnly: 'The copy has only the current values.',
    historyLost: 'Only the current values move. Older versions and the metadata are deleted permanently.',
    cubbyhole: 'The cubbyhole is deleted when your token ends, for example when you log out.',
    moveHint: 'Policies and programs that name the old path do not follow. The policies of the new path apply.',
    copyHint: 'The policies of the new path decide who can read the copy.',
    /** @param {string} path */
    moved: (path) => `Moved to ${path}`,
    /** @param {string} path */
    copied: (path) => `Copied to ${path}`,
    mayNotRead: 'You may not read it.',
    mayNotReadHistory: `You may not read its history. ${WITHOUT_HISTORY}`,
    mayNotWriteHistory: `You may not write versions or metadata at the new path. ${WITHOUT_HISTORY}`,
    noHistoryThere: `The other engine stores no versions and no metadata. ${WITHOUT_HISTORY}`,
    mayNotRemove: 'You may not delete it, so you cannot move it.',
    /** @param {string} path */
    mayNotCreate: (path) => `You may not create ${path}.`,
    /** @param {string} path */
    mayNotCheck: (path) => `You may not read ${path}, which is needed to check that nothing gets lost.`,
    /** @param {string} path */
    exists: (path) => `${path} already exists.`,
    noValue: 'It has no current version, or that is deleted.',
    /** @param {number[]} versions */
    deletedVersions: (versions) =>
      `Deleted versions would be lost (v${versions.join(', v')}). Undelete or destroy them.`,
    /** @param {number[]} versions */
    leftOut: (versions) => `Deleted versions were left out (v${versions.join(', v')}).`,
    expires: 'The copy will be deleted after a time, as “Delete versions after” says.',
    expiresNoMore: 'Unlike the original, the current version of the copy is not deleted after a time.',
    unchecked: 'You may not read the copy, so it was not checked.',
    differs: 'The copy differs from the original.',
    wouldExpire: 'At the new path it will be deleted after a time, as “Delete versions after” says.',
    /** @param {number} count */
    keepsFewer: (count) => `The new path keeps fewer versions than it has: only ${count}. ${WITHOUT_HISTORY}`,
    fewerVersions: 'The new path keeps fewer versions, so the copy lacks the oldest ones.',
    changed: 'Somebody has changed the original meanwhile.',
    /** @param {string} path @param {string} reason */
    unfinished: (path, reason) => `${path} was created, but check it and the original before you delete one. ${reason}`,
  },

  grid: {
    list: 'List',
    compare: 'Compare values',
    hint: '= equal, ≠ different, × missing. A warning marks a value that production shares with another stage. Values are read only when you ask for them. Each read appears in the audit log.',
    /**
     * @param {number} fields @param {number} missing @param {number | null} different null before a comparison
     * @param {number} shared
     */
    summary: (fields, missing, different, shared) =>
      [
        fields > 0 && `${fields} ${fields === 1 ? 'field' : 'fields'}`,
        missing > 0 && `${missing} missing somewhere`,
        shared > 0 && `${shared} shared with production`,
        different !== null && `${different} different`,
      ]
        .filter(Boolean)
        .join(' · '),
    field: 'Field',
    wholeSecret: 'All fields',
    states: {
      missing: 'missing',
      set: 'set',
      equal: 'equal',
      different: 'different',
      unread: 'not read',
      denied: 'no access',
      held: 'needs approval',
      deleted: 'deleted',
    },
    /** @param {string} column */
    equalTo: (column) => `same as ${column}`,
    /** @param {number} count */
    lacks: (count) => `${count} missing`,
    /** @param {string} field @param {string} secret @param {string} column @param {string} state */
    cell: (field, secret, column, state) => `${[field, secret].filter(Boolean).join(' of ')} in ${column}: ${state}`,
    /** @param {string} field @param {string} path */
    where: (field, path) => `${field} in ${path}`,
    show: 'Show the value',
    copy: 'Copy the value',
    edit: 'Edit the value',
    set: 'Set a value',
    /** @param {string} column */
    fill: (column) => `Fill from ${column}`,
    open: 'Open the secret',
    /** @param {string} place @param {string} column */
    replace: (place, column) => ({
      title: `Replace ${place}`,
      text: `It gets the value from ${column}.`,
      action: 'Replace',
    }),
    /** @param {string} field @param {string} column */
    saved: (field, column) => `Saved ${field} in ${column}`,
    /** @param {string} field @param {string} path */
    gone: (field, path) => `${path} has no field ${field}.`,
    filter: 'Filter secrets and fields',
    choose: 'Choose columns',
    showColumns: 'Show',
    /** @param {number} most */
    columnCount: (most) => `Choose between 2 and ${most} columns.`,
    mixed: 'Choose either folders or secrets.',
    moreChoices: 'The folder has more entries. To compare those, select them in its list.',
    noStages: 'No two names here look like stages',
    noStagesHint: 'Folders or secrets with names such as dev, staging and prod become columns by themselves.',
    onlyAttention: 'Only what needs attention',
    onlyDifferences: 'Only differences',
    /** @param {number} count */
    leftOut: (count) => `Not compared: the last ${secretCount(count)}. Choose smaller folders.`,
    /** @param {number} count */
    moreColumns: (count) => `Not compared: ${count} more. “Choose columns” has all of them.`,
    /** @param {number} count */
    obstacles: (count) =>
      `Not compared: ${secretCount(count)} that you may not read now, or whose newest version is deleted.`,
    noMatch: 'No field matches',
    nothing: 'No secrets were found at these paths',
  },
};
