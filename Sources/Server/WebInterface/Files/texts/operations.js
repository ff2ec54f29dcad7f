// The texts of the area Operations.

export const operations = {
  health: {
    title: 'Health',
    fine: 'Everything works',
    /** @param {string} version */
    fineText: (version) => `No problems found. Coffer ${version}`,
    partly: 'No problems that you can see',
    partlyText: 'Your policies hide a part of the server’s state.',
    problems: 'Problems',
    open: 'Show details',
    reload: 'Load again',
    /** @param {string} name */
    unlock: (name) => `Unlock ${name}`,
    /** @param {string} name */
    unlocked: (name) => `Unlocked ${name}`,
    command: 'the command',
    nodes: 'Nodes',
    node: 'Node',
    role: 'Role',
    leader: 'Leader',
    follower: 'Follower',
    observer: 'Follower without a vote',
    single: 'Only node',
    state: 'State',
    healthy: 'healthy',
    unhealthy: 'does not answer',
    version: 'Version',
    address: 'Address',
    contact: 'Last contact',
    here: 'now',
    lastHour: 'The last hour',
    noCharts: 'There are no measurements yet',
    noChartsHint: 'The server measures every ten seconds, and forgets values after an hour.',
    charts: /** @type {Record<string, string>} */ ({
      requests_per_second: 'Requests per second',
      milliseconds_per_request: 'Time per request',
      requests_in_flight: 'Requests in progress',
      connections: 'Connections',
      leases: 'Leases',
      memory_bytes: 'Memory',
    }),
    /** @param {string} name @param {string} now @param {string} highest */
    summary: (name, now, highest) => `${name}: ${now} now, at most ${highest} in the last hour`,
    /** @param {string} value */
    highest: (value) => `at most ${value}`,
    ago: '60 min ago',
    now: 'now',
  },

  problems: {
    server: 'The server warns',
    overdueText: 'Replace the values, or ask their owners.',
    noRecoveryKeys: 'There are no recovery keys',
    noRecoveryKeysText:
      'Nobody could make a root token or change the seal. If the administrators’ logins stop working, all data is out of reach.',
    devServer: 'This server keeps everything in memory',
    devServerText: 'All data is lost when it stops. Use a server with a configuration file for real secrets.',
    noAudit: 'No audit device is enabled',
    noAuditText: 'Nobody can find out later who read or changed a secret.',
    /** @param {string[]} names */
    nodes: (names) =>
      names.length === 1 ? `The node ${names[0]} does not answer` : `These nodes do not answer: ${names.join(', ')}`,
    nodesText: 'Check whether the program runs there, and whether the other nodes can reach it.',
    noTolerance: 'The cluster stops if one more node fails',
    noToleranceText: 'Repair a node, or add one.',
    /** @param {number} count */
    leases: (count) => (count === 1 ? 'One lease could not be revoked' : `${count} leases could not be revoked`),
    leasesText: 'Their credentials may still work. Check the system that issued them, then revoke them again.',
    /** @param {string} name @param {string} mount @param {boolean} isOver */
    issuer: (name, mount, isOver) => `The issuer ${name} of ${mount} ${isOver ? 'has expired' : 'expires soon'}`,
    /** @param {string} time */
    issuerText: (time) => `Its certificate ends on ${time}. Create a successor, and let clients trust it before that.`,
    /** @param {string} name */
    seal: (name) => `The seal ${name} does not answer`,
    sealText: 'Without it, the server cannot unseal itself after the next start.',
    /** @param {string} path @param {number} percent */
    disk: (path, percent) => `The disk at ${path} is ${percent} % full`,
    diskText: 'If the disk is full, the server refuses all writes.',
    /** @param {number} count */
    locked: (count) => (count === 1 ? 'One person is locked out' : `${count} people are locked out`),
    lockedText: 'They failed to log in several times. They can try again after a while.',
    /** @param {string} name */
    keys: (name) => `Nobody has approved the new unseal keys “${name}”`,
    keysText: 'They will work after a waiting time. If you do not know who added them, stop them now:',
  },

  seals: {
    title: 'Seals',
    about: 'The seal protects the key that encrypts all data.',
    type: 'Type',
    types: /** @type {Record<string, string>} */ ({
      shamir: 'Shares held by people',
      static: 'Key in the configuration',
    }),
    shares: 'Shares',
    /** @param {number} needed @param {number} all */
    threshold: (needed, all) => `${needed} of ${all} unseal the server`,
    /** @param {number} needed @param {number} all */
    recoveryThreshold: (needed, all) => `${needed} of ${all} confirm important operations`,
    noRecoveryKeys: 'No recovery keys',
    backends: 'Seals',
    name: 'Name',
    state: 'State',
    healthy: 'works',
    unhealthy: 'does not answer',
    disabled: 'disabled',
    none: 'No seal is configured',
    sets: 'Sets of unseal keys',
    set: 'Name',
    waiting: 'waits for approval',
    active: 'active',
    key: 'Encryption key',
    term: 'Version',
    since: 'In use since',
    rotate: 'Rotate the key',
    rotateHint: 'New data gets a new key. Everything stays readable, and unseal keys do not change.',
    rotated: 'The encryption key is rotated',
    seal: 'Seal the server',
    sealTitle: 'Seal the server',
    sealHint: 'The server forgets its keys, and answers nobody until it is unsealed again.',
    sealAction: 'Seal',
    sealName: 'seal',
    change: 'Change the unseal keys',
    changeHint: 'Run this command where the people who hold shares can type them:',
    command: 'the command',
  },

  snapshots: {
    title: 'Snapshots',
    about: 'A snapshot contains all data of the server, encrypted.',
    download: 'Download a snapshot',
    downloadHint: 'Keep it in another place than the server. To read it, you need the present unseal keys or seal key.',
    /** @param {string} size */
    done: (size) => `Downloaded ${size}`,
    none: 'This server has no storage to save',
    noneHint: 'Snapshots need integrated storage. A development server keeps its data in memory.',
    regular: 'Save snapshots regularly',
    regularHint: 'Run this command from a timer on another machine:',
    restore: 'Restore a snapshot',
    restoreHint: 'This replaces all data of the server, so it works only on the command line:',
    command: 'the command',
  },

  start: {
    title: 'Start',
    welcome: 'Welcome to Coffer',
    initialiseTitle: 'Set up this server',
    initialiseText:
      'Coffer splits its key into shares for several people. After each start, some of them unseal the server.',
    initialisesItself: 'This server initialises itself',
    recoveryText: 'This server unseals itself. Recovery keys confirm important operations, such as a new root token.',
    shares: 'Shares',
    threshold: 'Needed to unseal',
    numbersHint: 'With 5 shares of which 3 are needed, two can be lost, and two people alone cannot unseal the server.',
    wrongNumbers: 'At least 2 shares have to be needed, and not more than there are.',
    initialise: 'Set up',
    unsealKeys: 'Hand out the unseal keys',
    recoveryKeys: 'Hand out the recovery keys',
    handOut: 'Give each share to another person. Keep the root token until you have set up logins for people.',
    /** @param {number} number */
    share: (number) => `Share ${number}`,
    rootToken: 'Root token',
    onlyOnce: 'Coffer shows these only once, and nobody can recover them.',
    leaveTitle: 'Leave without the keys',
    leave: 'Leave',
    kept: 'I have stored all of them',
    keepFirst: 'Store the shares and the root token first.',
    continue: 'Continue',
    sealed: 'This server is sealed',
    sealedText: 'People who hold shares of the key unseal it, each on their own computer.',
    automatic: 'It will unseal itself as soon as it reaches its key.',
    key: 'Share of the unseal key',
    unseal: 'Unseal',
    repeated: 'This share was entered before. The server needs a different one.',
    startAgain: 'Start again',
    progressName: 'Shares',
    /** @param {number} given @param {number} needed */
    progress: (given, needed) => `${given} of ${needed} shares`,
    ready: 'The server is ready',
    readyText: 'Log in with the root token, then do this:',
    next: [
      ['Record who does what:', 'coffer audit enable file file_path=/var/log/coffer/audit.log'],
      ['Let people log in:', 'coffer auth enable userpass'],
      ['Add a place for secrets:', 'coffer secrets enable -path=secret -version=2 kv'],
    ],
  },
};
