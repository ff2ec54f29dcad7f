// What the server says about itself and its nodes, and which problems follow from that.

import { operations } from '../../texts/operations.js';

const t = operations.problems;

/**
 * @typedef {object} Node
 * @property {string} name
 * @property {string} address
 * @property {'leader' | 'follower' | 'observer' | 'single'} role
 * @property {boolean} isHealthy
 * @property {string} version
 * @property {string | null} contact when the leader heard of it; null for the leader itself
 */
/**
 * @typedef {object} Problem
 * @property {'error' | 'warning' | 'info'} kind
 * @property {string} title
 * @property {string} text
 * @property {string} [command]
 * @property {{ path: string, query?: Record<string, string> }} [page] where to go next
 * @property {{ accessor: string, names: string[] }[]} [locked]
 */
/**
 * Answers of the server; each is null if the person may not see it, or if the server has no such thing.
 * @typedef {object} Facts
 * @property {any} seal `sys/seal-status`
 * @property {any} ha `sys/ha-status`
 * @property {any} raft `sys/storage/raft/configuration`
 * @property {any} autopilot `sys/storage/raft/autopilot/state`
 * @property {any} audit `sys/audit`
 * @property {any} backends `sys/seal-backend-status`
 * @property {any} host `sys/host-info`
 * @property {any} irrevocable `sys/leases/count?type=irrevocable`
 * @property {any} locked `sys/locked-users`
 * @property {any} keys `sys/unseal-keys`
 * @property {{ mount: string, issuer_id: string, issuer_name: string, expiration: string }[]} [issuers] Certificate
 *   authorities that need a successor.
 * @property {boolean} [seesAllIssuers] The person may ask each engine for them.
 */

/** @param {string} address */
const hostOf = (address) => address.replace(/^https?:\/\//, '').replace(/\/$/, '');

/**
 * The members of the cluster with what each has last reported. They have the cluster address in common.
 * @param {Facts} facts
 * @returns {Node[]}
 */
export function nodesOf({ ha, raft, autopilot }) {
  const reports = /** @type {any[]} */ (ha?.nodes ?? []);
  const servers = /** @type {any[]} */ (raft?.config?.servers ?? []);
  if (!servers.length) {
    return reports.map((report) => ({
      name: report.hostname,
      address: report.api_address,
      role: reports.length === 1 ? 'single' : report.active_node ? 'leader' : 'follower',
      isHealthy: true,
      version: report.version,
      contact: report.last_echo,
    }));
  }
  return servers.map((server) => {
    const report = reports.find((one) => hostOf(one.cluster_address) === hostOf(server.address));
    const health = autopilot?.servers?.[server.node_id];
    return {
      name: server.node_id,
      address: report?.api_address ?? server.address,
      role: servers.length === 1 ? 'single' : server.leader ? 'leader' : server.voter ? 'follower' : 'observer',
      isHealthy: health?.healthy ?? Boolean(report),
      version: report?.version ?? health?.version ?? '',
      contact: server.leader ? null : (report?.last_echo ?? null),
    };
  });
}

/**
 * A warning of the server is a sentence, and may end with the command that helps. Sentences get reworded, but commands
 * keep working, so the command says what the warning is about.
 * @param {string} warning
 * @param {Facts} facts
 * @returns {Problem[]}
 */
function problemsIn(warning, { issuers, seesAllIssuers }) {
  const [, text = warning, command] = /^(.*): (coffer .*)$/s.exec(warning) ?? [];
  // These issuers are listed by their names.
  if (command?.endsWith('/issuers/expiring') && issuers?.length && seesAllIssuers) return [];
  if (command === 'coffer kv stale')
    return [{ kind: 'warning', title: text, text: t.overdueText, page: { path: 'operations/overdue' } }];
  if (command === 'coffer operator recovery-keys create')
    return [{ kind: 'warning', title: t.noRecoveryKeys, text: t.noRecoveryKeysText, command }];
  return [{ kind: 'warning', title: t.server, text, command }];
}

/** The worst first. @param {Facts} facts @returns {Problem[]} */
export function problemsOf(facts) {
  const { seal, autopilot, audit, backends, host, irrevocable, locked, keys, issuers } = facts;
  /** @type {Problem[]} */
  const found = [];
  const silent = nodesOf(facts).filter(({ isHealthy }) => !isHealthy);
  if (silent.length) {
    found.push({
      kind: 'error',
      title: t.nodes(silent.map(({ name }) => name)),
      text: t.nodesText,
      command: 'coffer operator raft autopilot state',
    });
  }
  if (autopilot && Object.keys(autopilot.servers ?? {}).length > 2 && autopilot.failure_tolerance === 0)
    found.push({ kind: 'error', title: t.noTolerance, text: t.noToleranceText });
  for (const backend of backends?.backends ?? []) {
    if (!backend.healthy && !backend.disabled)
      found.push({ kind: 'error', title: t.seal(backend.name), text: t.sealText, page: { path: 'operations/seals' } });
  }
  for (const disk of host?.disk ?? []) {
    const percent = Math.round(disk.usedPercent);
    if (percent >= 90)
      found.push({ kind: percent >= 97 ? 'error' : 'warning', title: t.disk(disk.path, percent), text: t.diskText });
  }
  if (irrevocable?.lease_count) {
    found.push({
      kind: 'error',
      title: t.leases(irrevocable.lease_count),
      text: t.leasesText,
      command: 'coffer read sys/leases type=irrevocable',
    });
  }
  for (const issuer of issuers ?? []) {
    const isOver = Date.parse(issuer.expiration) < Date.now();
    found.push({
      kind: isOver ? 'error' : 'warning',
      title: t.issuer(issuer.issuer_name || issuer.issuer_id, issuer.mount, isOver),
      text: t.issuerText(issuer.expiration.slice(0, 10)),
      command: `coffer pki health-check ${issuer.mount}`,
    });
  }
  if (audit && !Object.keys(audit).length) {
    found.push({
      kind: 'warning',
      title: t.noAudit,
      text: t.noAuditText,
      command: 'coffer audit enable file file_path=/var/log/coffer/audit.log',
    });
  }
  found.push(...(seal?.warnings ?? []).flatMap((/** @type {string} */ warning) => problemsIn(warning, facts)));
  if (seal?.storage_type === 'inmem') found.push({ kind: 'warning', title: t.devServer, text: t.devServerText });
  for (const [name, { counts_from: start }] of Object.entries(
    /** @type {Record<string, any>} */ (keys?.key_info ?? {}),
  )) {
    if (start)
      found.push({
        kind: 'warning',
        title: t.keys(name),
        text: t.keysText,
        command: `coffer operator unseal-keys stop ${name}`,
      });
  }
  if (locked?.total) {
    found.push({
      kind: 'info',
      title: t.locked(locked.total),
      text: t.lockedText,
      locked: locked.by_namespace.flatMap((/** @type {any} */ space) =>
        space.mount_accessors.map((/** @type {any} */ mount) => ({
          accessor: mount.mount_accessor,
          names: mount.alias_identifiers,
        })),
      ),
    });
  }
  return found;
}
