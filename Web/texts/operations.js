// The texts of the area Operations.

export const operations = {
  health: {
    title: 'Health',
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
    highest: (value) => `peak ${value}`,
    ago: '60 min ago',
    now: 'now',
  },

  acceptance: {
    accept: 'Accept',
    title: 'Accept this warning',
    about: 'It stays in the list, marked, and counts again when the time is over.',
    reason: 'Reason',
    reasonHint: 'Other administrators and the audit log see it.',
    time: 'For',
    badge: 'accepted',
    /** @param {string} name @param {string} reason */
    by: (name, reason) => `By ${name}: “${reason}”. It returns `,
    reopen: 'Reopen',
    done: 'Accepted the warning',
  },

  attention: {
    title: 'Needs attention',
    checking: 'The server is checking itself…',
    fine: 'The server has passed all checks.',
    quickFine: 'The server has passed its quick checks, and is running the others.',
    partly: 'No problem is known, but not everything was checked.',
    gaps: 'Some checks were left out',
    /** @param {string[]} paths */
    forbidden: (paths) => `Your policies do not allow ${paths.join(', ')}.`,
    urgent: 'urgent',
    /** @param {number} count */
    more: (count) => `${count} more`,
    began: 'Began',
    causes: 'What the server reports',
    checkAgain: 'Check again',
    dealtWith: 'It is dealt with',
    lasts: 'The problem lasts',
    ended: 'The problem has ended',
    allAccepted: 'Nothing needs attention now.',
    /** @param {number} count */
    accepted: (count) => `Accepted warnings: ${count}`,
    /** @param {string} name */
    unlock: (name) => `Unlock ${name}`,
    /** @param {string} name */
    unlocked: (name) => `Unlocked ${name}`,
    command: 'the command',
  },

  nodes: {
    title: 'Nodes',
    node: 'Node',
    role: 'Role',
    roles: { leader: 'Leader', follower: 'Follower', observer: 'Follower without a vote', single: 'Only node' },
    state: 'State',
    states: {
      healthy: 'healthy',
      sealed: 'sealed',
      unreachable: 'unreachable',
      failing: 'failing',
      behind: 'behind',
      unhealthy: 'unhealthy',
      unknown: 'unknown',
    },
    since: 'Since',
    version: 'Version',
    address: 'API address',
    actions: 'Actions',
    partly: 'Sealed nodes are missing here, because your policies do not allow sys/storage/raft/autopilot/state.',
    add: 'Add a node',
    addSteps: [
      'Start Coffer on the new machine with empty Raft storage, a node_id of its own, and the same seal.',
      'Open its web UI, choose “Join a cluster”, and enter the address below.',
      'Unseal it with the keys of this cluster, unless it unseals itself.',
    ],
    clusterAddress: 'the address',
    /** @param {string} name */
    remove: (name) => `Remove ${name}`,
    removeText: 'The node leaves the cluster for good. It can join again only with empty storage.',
    losesQuorum: 'Too few of the other nodes are healthy: without this one, the cluster may lose its quorum and stop.',
    removeAction: 'Remove',
    /** @param {string} name */
    removed: (name) => `Removed ${name}`,
    stepDown: 'Step down',
    /** @param {string} name */
    stepDownText: (name) => `${name} hands the leadership to another node. Requests wait for a moment.`,
    /** @param {string} name */
    steppedDown: (name) => `${name} is no longer the leader`,
  },

  kubernetes: {
    title: 'Kubernetes',
    about: 'The resources and pods that get secrets.',
    hidden: 'You may not see the cluster',
    hiddenHint: 'This needs read and sudo on sys/kubernetes/status.',
    unknown: 'The state of Kubernetes is unknown',
    reasons: {
      no_cluster: 'The server does not run in a pod, and its variable COFFER_STATUS_KUBECONFIG names no cluster.',
      forbidden: 'The server may not list pods. The Helm value server.workloadStatus=true allows it.',
      failed: 'The server could not read the cluster.',
    },
    /** @param {string[]} kinds */
    partial: (kinds) => `This list is incomplete, because the server may not list ${kinds.join(', ')}.`,
    none: 'No resource and no pod with an agent was found',
    noneHint: 'VaultStaticSecrets, ExternalSecrets and pods with the injector’s annotations appear here.',
    filter: 'Filter resources',
    noMatch: 'Nothing fits the filter',
    resource: 'Resource',
    namespace: 'Namespace',
    state: 'State',
    states: { Ready: 'ready', NotReady: 'out of sync', Unknown: 'unknown', NoAgent: 'no agent' },
    paths: 'Secrets',
    morePaths: 'some paths are unknown',
    workloads: 'Workloads',
    workload: 'Workload',
    through: 'Through',
    noWorkload: 'None refers to its Secret',
    possibly: 'possibly: some of its paths are unknown',
    noUses: 'No resource or agent was found that requests this secret.',
    usesHint: 'Programs that ask the server themselves appear only in the audit log.',
  },

  problems: {
    subjects: /** @type {Record<string, string>} */ ({
      cluster: 'Cluster',
      policies: 'Policy',
      'seal key': 'Seal key',
      server: 'Server',
      snapshots: 'Snapshots',
      token: 'Your login',
      tokens: 'Tokens',
    }),
    node: 'Node',
    headlines: {
      /** For the checks whose messages do not name their subject. */
      checks: /** @type {Record<string, string>} */ ({
        token: 'You are logged in with a root token, which is meant for emergencies',
        tokens: 'Some tokens have more rights than they were given',
        policies: 'A policy needs attention',
        cluster: 'The cluster needs attention',
        snapshots: 'The snapshots need attention',
        'seal key': 'Nobody has checked a copy of the seal key',
      }),
      /** @param {string} name */
      policy: (name) => `The policy ${name} needs attention`,
      /** @param {string} mount @param {boolean} isFailing */
      login: (mount, isFailing) => (isFailing ? `Logins at ${mount} fail` : `The auth method ${mount} needs attention`),
      /** @param {string} mount @param {boolean} isFailing */
      engine: (mount, isFailing) => `The secrets engine ${mount} ${isFailing ? 'does not work' : 'needs attention'}`,
    },
    remedies: /** @type {Record<string, string>} */ ({
      'inventory/leases': 'Review leases',
      'access/logins': 'Set up a login',
      'access/policies': 'Review policies',
      'access/tokens': 'Review tokens',
      'inventory/certificates': 'Review certificates',
      'operations/audit': 'Manage audit devices',
      'operations/health': 'Review nodes',
      'inventory/old-secrets': 'Review secrets',
      'operations/seals': 'Review seals',
      'operations/snapshots': 'Manage snapshots',
    }),
    /** @param {string} mount @param {boolean} isCritical */
    authority: (mount, isCritical) =>
      `The certificate authority ${mount} has ${isCritical ? 'critical problems' : 'warnings'}`,
    /** @param {string} mount */
    open: (mount) => `Open ${mount}`,
    /** @param {string} name */
    policy: (name) => `the policy ${name}`,
    /** By the kind of a listed problem: what has happened to its subject, and what to do. */
    kinds: /** @type {Record<string, ((subject: string) => [string, string]) | undefined>} */ ({
      connection_failed: (subject) => [
        `The connection ${subject} does not work`,
        'Its logins or credentials fail. Start the other system, or correct the address and password that Coffer uses.',
      ],
      probe_failed: (subject) => [
        `The regular check of ${subject} fails`,
        'No real request has failed yet. Make sure that the other system runs and accepts Coffer’s login.',
      ],
      role_failing: (subject) => [
        `The role ${subject} cannot issue credentials`,
        'Correct the role, or give Coffer’s user the rights that it needs in the other system.',
      ],
      rotation_failed: (subject) => [
        `The rotation of ${subject} fails`,
        'Start the other system, correct the account there, or trim the transit key.',
      ],
      credential_refused: (subject) => [
        `The stored password or key of ${subject} no longer works`,
        'Rotate it, or set it again in the other system.',
      ],
      credential_outdated: (subject) => [
        `The restored password or key of ${subject} is dead, and is not served`,
        'Make sure that the server from before the restore is gone. Then rotate it.',
      ],
      credential_unverified: (subject) => [
        `The restored password or key of ${subject} is not verified, and is not served`,
        'Start the other system, or correct the login that Coffer uses there.',
      ],
      check_inconclusive: (subject) => [
        `It is unknown whether the password or key of ${subject} works`,
        'Let the account log in from the server’s address.',
      ],
      request_interrupted: (subject) => [
        `A request to ${subject} was interrupted`,
        'Look in the other system for a credential from that time. Delete one without a lease, and rotate a changed one again.',
      ],
    }),
    /** @returns {[string, string]} */
    newerSnapshot: () => [
      'There is a newer snapshot than the one that was restored',
      'It may have changes that the server lacks. Save what you need from it, and move it out of the schedule’s folder.',
    ],
    /** @param {string} title */
    also: (title) => `Also: ${title}`,
    withoutCause: 'The server reports a problem',
    noRecoveryKeys: 'There are no recovery keys',
    noRecoveryKeysText:
      'Nobody could make a root token or change the seal. If the administrators’ logins stop working, all data is out of reach.',
    devServer: 'This server keeps everything in memory',
    devServerText: 'All data is lost when it stops. Use a server with a configuration file for real secrets.',
    /** @param {string} name @param {string} state */
    nodeIs: (name, state) => `The node ${name} is ${state}`,
    nodeAdvice: {
      sealed: 'It runs, but serves no requests and cannot take over until it is unsealed.',
      unreachable: 'Check whether the program runs there, and whether it can reach the leader.',
      behind: 'It has not yet got all changes. If this lasts, check its disk and its network.',
    },
    /** @param {string} name */
    unseal: (name) => `Unseal ${name}`,
    /** @param {string} name */
    seal: (name) => `The seal ${name} does not answer`,
    sealText: 'Without it, the server cannot unseal itself after the next start.',
    /** @param {number} count */
    locked: (count) => (count === 1 ? 'One person is locked out' : `${count} people are locked out`),
    lockedText: 'They failed to log in several times. They can try again after a while.',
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
    keepHint: 'Keep snapshots away from the server. To read one, you need the unseal keys or the seal key of its time.',
    /** @param {string} size */
    done: (size) => `Downloaded ${size}`,
    none: 'This server has no storage to save',
    noneHint: 'Snapshots need integrated storage. A development server keeps its data in memory.',
    restore: 'Restore a snapshot',
    restoreText:
      'This replaces all data on all nodes. What was stored since the snapshot is lost. Tokens that were revoked ' +
      'since then work again, and people who were offboarded or lost access get it back. You may have to log in again.',
    recoverHint: 'To bring back only some secrets, and leave all other data alone, use',
    savesFirst: 'Each snapshot schedule saves the present data first. Without a schedule, download a snapshot now.',
    file: 'Snapshot file',
    /** @param {string} schedule */
    storedBy: (schedule) => `In the folder of ${schedule}`,
    noFiles: 'The folder has no snapshots.',
    taken: 'Taken',
    cluster: 'Cluster',
    place: 'the place of the file',
    copyPlace: 'Copy its address',
    downloadStored: 'Download',
    actions: 'Actions',
    /** @param {string} name */
    actionsFor: (name) => `Actions for ${name}`,
    thisCluster: 'This one',
    /** @param {string} tag */
    otherCluster: (tag) => (tag ? `Another: ${tag}` : 'Not named'),
    noSnapshot: 'This file is no snapshot.',
    noTime: 'The file does not say when it was taken.',
    /** @param {string} time @param {string} age */
    goesBack: (time, age) => `The data goes back to ${time}, ${age}.`,
    /** @param {boolean} isOwn @param {string} [id] */
    origin: (isOwn, id) =>
      isOwn
        ? 'It is a snapshot of this cluster.'
        : id
          ? `It is a snapshot of another cluster: ${id}`
          : 'It does not name its cluster.',
    rotated: {
      own_logins:
        'The server has rotated these logins of its own since the snapshot, so the restore locks it out. Afterwards, ' +
        'set a new password in each system, and write it to:',
      accounts: 'These accounts were rotated since the snapshot, so their restored passwords are dead:',
      unknown: 'It is unknown whether these were rotated since the snapshot:',
    },
    /** @param {number} count */
    moreRotated: (count) => `and ${count} more`,
    rotationsUnknown:
      'It is unknown whether passwords were rotated since the snapshot. If so, the restore brings back dead ones.',
    force: 'Force: accept a snapshot with other keys',
    forceHint: 'The server is sealed afterwards, and only the keys of that snapshot open it.',
    restoreWord: 'restore',
    restoreAction: 'Restore',
    /** @param {string} name */
    restored: (name) => `Restored ${name}`,
  },

  schedules: {
    title: 'Schedules',
    add: 'New schedule',
    none: 'No snapshots are scheduled',
    noneHint: 'The leader can store them regularly in a folder, or in a bucket of S3, Google Cloud or Azure.',
    hidden: 'Your policies hide the schedules.',
    name: 'Name',
    when: 'When',
    /** @param {string} interval */
    every: (interval) => `every ${interval}`,
    storage: 'Storage',
    storages: /** @type {Record<string, string>} */ ({
      local: 'Folder on the server',
      'aws-s3': 'S3',
      'google-gcs': 'Google Cloud Storage',
      'azure-blob': 'Azure Blob Storage',
    }),
    last: 'Last snapshot',
    next: 'Next',
    never: 'none yet',
    fails: 'fails',
    unknown: 'unknown',
    actions: 'Actions',
    /** @param {string} name */
    edit: (name) => `Edit ${name}`,
    saved: 'Saved the schedule',
    /** @param {string} name */
    remove: (name) => `Delete ${name}`,
    removeText: 'The server takes no more snapshots for this schedule. The existing files stay.',
    removeAction: 'Delete',
    removed: 'Deleted the schedule',
  },

  join: {
    title: 'Join a cluster',
    text: 'This node gets the data of a cluster that runs already. The keys of that cluster will unseal it.',
    address: 'Address of a node of the cluster',
    addressHint: 'As this node reaches its API, for example https://coffer-1.example.com:8200',
    wrongAddress: 'The address has to begin with https:// or http://.',
    initialised: 'Somebody has set up this server in the meantime.',
    /** @param {string} reason */
    failed: (reason) => `Check that an unsealed node answers there, and that its certificate is trusted (${reason}).`,
    tls: 'TLS settings',
    authority: 'CA certificate (PEM)',
    serverName: 'Name in the node’s certificate',
    certificate: 'Client certificate (PEM)',
    key: 'Client key (PEM)',
    action: 'Join',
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
    recoveryThreshold: 'Needed to confirm',
    /** @param {number} all @param {number} needed */
    numbersHint: (all, needed) =>
      all === 1
        ? 'One person holds the whole key, and must not lose it.'
        : `With ${all} shares of which ${needed} are needed, ${all - needed || 'none'} may be lost.`,
    newCluster: 'Create a cluster',
    pgp: 'Encrypt the keys with PGP',
    shareKeys: 'Public keys for the shares',
    shareKeysHint: 'One file for each share. Then only its holder can read a share.',
    tokenKey: 'Public key for the root token',
    /** @param {string} file */
    noPublicKey: (file) => `${file} is not a single public PGP key of at most 256 kB.`,
    /** @param {number} shares @param {number} files */
    wrongKeyCount: (shares, files) => `Choose one public key for each share: ${shares}, not ${files}.`,
    /** @param {string} name @param {string} file */
    encryptedFor: (name, file) => `${name} for ${file}`,
    decryptHint: 'Holders decrypt their value with: base64 --decode | gpg --decrypt',
    download: 'Download all',
    downloadHint: 'Delete the file when everybody has their share.',
    removed: 'This node was removed from its cluster',
    removedText: 'To let it join again, stop it, empty its data folder, and start it.',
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
    readyText: 'Log in with the root token. The home page then guides you through the next steps.',
  },
};
