// The texts of the home page.

export const home = {
  title: 'Home',
  guides: 'Get started',
  noGuides: 'An administrator can set up secrets engines and auth methods.',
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
  waiting: 'Waiting for your approval',
  waitingUnknown: 'The server has not said whether requests wait for your approval.',
  review: 'Review',
  /** @param {string} name @param {string} subject */
  asks: (name, subject) => `${name} requests ${subject}`,

  overview: 'Overview',
  unknown: 'unknown',
  partly: 'Not all could be checked.',
  /** @param {number} part @param {number} all */
  share: (part, all) => `${part} of ${all}`,
  /** @param {number} count */
  atLeast: (count) => `at least ${count}`,
  /** @param {number} count */
  more: (count) => `and ${count} more`,
  nodes: 'Healthy nodes',
  /** @param {string} version */
  version: (version) => `Version ${version}`,
  snapshot: 'Last snapshot',
  noSnapshot: 'none',
  noSchedule: 'There is no schedule. Downloads do not count.',
  /** @param {string} name */
  failingSchedule: (name) => `The schedule ${name} fails.`,
  certificates: 'Expiring certificates',
  noCertificates: 'None ends soon without a successor.',
  secrets: 'Old secrets',
  noSecrets: 'No secret is due for rotation.',
  kubernetes: 'Kubernetes: not ready',
  /** @param {number} count */
  inSync: (count) => `Resources and pods that are ready: ${count}`,
  noCluster: 'The server cannot read the cluster.',
};
