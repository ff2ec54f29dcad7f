// What needs attention, each with the page of its remedy. The server judges; this module only words and sorts.

import { href } from '../../lib/paths.js';
import { operations } from '../../texts/operations.js';
import { capitalised } from '../fields.js';
import { pageAt } from './cluster.js';

const t = operations.problems;

/**
 * @typedef {{ check: string, result: string, message: string, advice: string, mount?: string, details?: string[],
 *   id?: string, since?: string, policy?: string, accepted?: Acceptance,
 *   acceptable?: boolean }} Finding of `sys/doctor`
 * @typedef {{ by: string, reason: string, until: string }} Acceptance
 * @typedef {{ mount_accessor: string, alias_identifiers: string[] }} LockedUsers
 */
/**
 * @typedef {object} Problem
 * @property {'error' | 'warning' | 'info'} kind
 * @property {string} title
 * @property {string} [headline] a sentence without the cause, which can be the raw error of another system
 * @property {string} [id] in the server's list
 * @property {Acceptance} [accepted]
 * @property {boolean} [acceptable]
 * @property {string[]} lines
 * @property {string[]} [causes] the server's own words, where `title` has plainer ones
 * @property {string} [mount] whose own check has found it
 * @property {boolean} [canCheck] `sys/problems/check` can end it
 * @property {string | null} [since]
 * @property {string} [command] only where no page helps
 * @property {{ label: string, href: string }} [remedy]
 * @property {LockedUsers[]} [locked]
 */

/** The worst first. @type {Record<string, Problem['kind']>} */
const KINDS = { failure: 'error', warning: 'warning', info: 'info' };

/** @type {Record<string, string>} */
const PAGES_OF_CHECKS = {
  audit: 'operations/audit',
  leases: 'inventory/leases',
  policies: 'access/policies',
  snapshots: 'operations/snapshots',
  token: 'access/logins',
  tokens: 'access/tokens',
};

/** @type {Record<string, string>} */
const PAGES_OF_COMMANDS = {
  'coffer kv stale': 'inventory/old-secrets',
  'coffer read MOUNT/issuers/expiring': 'inventory/certificates',
};

/** By the kind of a listed problem, with which its ID begins. @type {Record<string, string>} */
const PAGES_OF_KINDS = {
  issuer_expiring: 'inventory/certificates',
  secrets_expiring: 'inventory/old-secrets',
  secrets_overdue: 'inventory/old-secrets',
};

const CHECKED_KINDS = [
  'check_inconclusive',
  'connection_failed',
  'credential_outdated',
  'credential_refused',
  'probe_failed',
  'request_interrupted',
];
/** A failed connection also causes these in its mount. */
const CONSEQUENCES = ['credential_refused', 'credential_unverified', 'role_failing', 'rotation_failed'];

/** @param {string} [id] */
function partsOf(id = '') {
  const [, kind = '', subject = ''] = /^(\w+):(.*)$/s.exec(id) ?? [];
  return { kind, subject };
}

/** @param {string} mount */
const pageOfMount = (mount) =>
  mount.startsWith('auth/') ? `access/logins/${mount.slice('auth/'.length)}` : `setup/engines/${mount}`;

/**
 * The server's remedies are for the API, so these kinds have their own words.
 * @param {Finding} finding
 * @param {string[]} engines
 * @returns {Problem | undefined}
 */
function ofKind({ id, result, message }, engines) {
  const { kind, subject } = partsOf(id);
  const isAfterRestore = kind === 'snapshot_folder' && subject.endsWith('/newer-snapshot');
  const [title, advice] = (isAfterRestore ? t.newerSnapshot : t.kinds[kind])?.(subject) ?? [];
  if (!title || !advice) return undefined;
  const mount = /^auth\/[^/]+\//.exec(subject)?.[0] ?? engines.find((path) => subject.startsWith(path));
  const page = mount ? { label: t.open(mount), href: href(pageOfMount(mount)) } : undefined;
  return {
    kind: KINDS[result],
    title,
    lines: [advice],
    causes: [message],
    canCheck: CHECKED_KINDS.includes(kind),
    remedy: isAfterRestore ? remedyAt('operations/snapshots') : page,
  };
}

/** One cause makes one entry. @param {Problem[]} problems */
function withoutConsequences(problems) {
  const mountOfProblem = (/** @type {Problem} */ { id }) => partsOf(id).subject.replace(/[^/]*$/, '');
  const connections = problems.filter(({ id }) => partsOf(id).kind === 'connection_failed');
  return problems.filter((problem) => {
    const mount = CONSEQUENCES.includes(partsOf(problem.id).kind) ? mountOfProblem(problem) : problem.mount;
    const cause = mount && connections.find((one) => mountOfProblem(one) === mount);
    if (!cause || problem.accepted) return true;
    if (problem.causes) cause.lines.push(t.also(problem.title));
    cause.causes?.push(...(problem.causes ?? [problem.title, ...problem.lines]));
    return false;
  });
}

/** @param {string} path */
const remedyAt = (path) => ({ label: t.remedies[path], href: href(path) });

/**
 * A warning of the server is a sentence, and may end with the command that helps. Sentences get reworded, but commands
 * keep working, so the command says what a warning without an ID is about.
 * @param {string} warning
 * @param {string} [id]
 * @returns {Problem}
 */
function ofWarning(warning, id = '') {
  const [, text = warning, command] = /^(.*): (coffer .*)$/s.exec(warning) ?? [];
  if (command === 'coffer operator recovery-keys create')
    return { kind: 'warning', title: t.noRecoveryKeys, lines: [t.noRecoveryKeysText], command };
  const path = PAGES_OF_KINDS[id.split(':')[0]] ?? PAGES_OF_COMMANDS[command ?? ''];
  return { kind: 'warning', title: capitalised(text), lines: [], ...(path ? { remedy: remedyAt(path) } : { command }) };
}

/** @param {Finding} finding @returns {Problem} */
function ofFinding({ id, check, result, message, advice, mount, policy, details = [] }) {
  const kind = KINDS[result];
  if (mount) {
    const title = details.length ? t.authority(check, kind === 'error') : `${check}: ${message}`;
    const remedy = {
      label: t.open(policy ? t.policy(policy) : check),
      href: href(policy ? `access/policies/${policy}` : pageOfMount(mount)),
    };
    return { kind, title, lines: [...new Set(details)], remedy, ...(!policy && kind === 'error' && { mount }) };
  }
  if (check === 'status') return { ...ofWarning(message, id), kind };
  const path = PAGES_OF_CHECKS[check];
  const isReplacedByPage = path && check !== 'tokens' && /^(coffer |docs\/)/.test(advice);
  const isLiteral = /^(coffer |journalctl |systemctl |ch(mod|own) |\S*[/_=.])/.test(advice);
  return {
    kind,
    title:
      check === 'audit' || check === 'leases' ? capitalised(message) : `${t.subjects[check] ?? t.node}: ${message}`,
    lines: advice && !isReplacedByPage ? [isLiteral ? advice : capitalised(advice)] : [],
    remedy: remedyAt(path ?? 'operations/health'),
  };
}

/** @param {Finding} finding */
function headlineOf({ check, result, message, mount, policy, details = [] }) {
  if (policy) return t.headlines.policy(policy);
  if (mount && details.length) return undefined;
  if (mount) return (mount.startsWith('auth/') ? t.headlines.login : t.headlines.engine)(mount, result === 'failure');
  const known = t.headlines.checks[check];
  if (known) return known;
  // Messages name the problem first, and their cause or list after a colon.
  return capitalised(message.split(/: |\n/)[0]);
}

/** @param {import('./cluster.js').ClusterNode} node @returns {Problem[]} */
function ofNode({ name, state, since, address }) {
  if (state !== 'sealed' && state !== 'unreachable' && state !== 'behind') return [];
  const unsealing = state === 'sealed' && pageAt(address, 'start');
  const remedy = unsealing ? { label: t.unseal(name), href: unsealing } : remedyAt('operations/health');
  return [{ kind: 'error', title: t.nodeIs(name, state), lines: [t.nodeAdvice[state]], since, remedy }];
}

/**
 * @param {import('./cluster.js').Cluster} cluster
 * @param {{ findings?: Finding[], failingSeals?: string[], locked?: LockedUsers[], engines?: string[] }} facts that
 *   the person may see
 * @returns {Problem[]} the worst first
 */
export function problemsOf({ seal, nodes }, { findings, failingSeals = [], locked = [], engines = [] }) {
  const found = nodes.flatMap(ofNode);
  const ill = nodes.filter((node) => ofNode(node).length > 0);
  // The rows for nodes and seals say the same, with a better remedy.
  const covered = [
    ...ill.flatMap(({ name, state }) => [
      `node_unhealthy:${name}`,
      state === 'unreachable' ? `peer_unreachable:${name}` : state,
    ]),
    // The ID names the seal only if there are several.
    ...failingSeals.flatMap((name) => ['seal_failing', `seal_failing:${name}`]),
  ];
  for (const finding of findings ?? []) {
    const { id, since, accepted, acceptable, check, result, mount } = finding;
    const isKnown = id ? covered.includes(id) : ill.length > 0 && check === 'cluster' && result === 'failure' && !mount;
    if (!KINDS[result] || isKnown) continue;
    const plain = ofKind(finding, engines);
    const headline = plain?.title ?? headlineOf(finding);
    const problem = { ...(plain ?? ofFinding(finding)), headline, id, since, accepted, acceptable };
    // Several nodes can have the same problem.
    const same = id && found.find((one) => one.id === id && one.kind === problem.kind);
    if (same) same.lines.push(problem.title);
    else found.push(problem);
  }
  if (!findings) {
    found.push(...(seal.warnings ?? []).map((warning) => ofWarning(warning)));
    for (const id of seal.problems ?? []) found.push({ kind: 'error', title: t.withoutCause, lines: [], id });
  }
  for (const name of failingSeals)
    found.push({ kind: 'error', title: t.seal(name), lines: [t.sealText], remedy: remedyAt('operations/seals') });
  if (seal.storage_type === 'inmem') found.push({ kind: 'info', title: t.devServer, lines: [t.devServerText] });
  const lockedCount = locked.flatMap((mount) => mount.alias_identifiers).length;
  if (lockedCount) found.push({ kind: 'info', title: t.locked(lockedCount), lines: [t.lockedText], locked });
  const listed = withoutConsequences(found);
  return Object.values(KINDS).flatMap((kind) => listed.filter((problem) => problem.kind === kind));
}
