// Audit entries as sentences, and which of them say nothing.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { rights } from '../../lib/rights.js';
import { signal } from '../../lib/signals.js';
import { activity as t } from '../../texts/activity.js';
import { isVersioned, locate } from '../mounts/mounts.js';
import { describeChanges, readChanges } from '../secrets/field-changes.js';
import { apiPath, isKeyValue, secretAt } from '../secrets/kv.js';

/** @typedef {import('./audit-entries.js').Entry} Entry */
/** @typedef {import('../mounts/mounts.js').Mount} Mount */

/** Renewals, and the questions that these pages ask all the time. The server leaves out what begins like this. */
export const ROUTINE = `sys/audit-entries sys/capabilities-self sys/internal/ sys/doctor sys/policies/check
  sys/policies/preview sys/control-group/requests sys/ha-status sys/kubernetes/ sys/leases/renew sys/leases/lookup
  auth/token/lookup auth/token/renew identity/lookup/`.split(/\s+/);
/** Each costs a request. */
const MOST_COMPARED = 30;

/** Looking at settings, names and details, which reveals no secret. @param {Entry} entry @param {Mount[]} engines */
export function isRoutine({ operation, path, denied }, engines) {
  if (denied || !['read', 'list', 'scan'].includes(operation)) return false;
  if (operation !== 'read') return true;
  const found = locate(engines, path);
  if (found && isVersioned(found.mount)) return !found.path.startsWith('data/');
  return /^(sys\/(?!raw\/|storage\/raft\/snapshot$)|identity\/(?!oidc\/token\/)|auth\/(?!.*\/callback$))/.test(path);
}

/** Joins entries that repeat one of the last few, because several clients take turns. @param {Entry[]} entries */
export function folded(entries) {
  /** @type {import('./audit-entries.js').Folded[]} */
  const rows = [];
  const same = /** @type {const} */ ([
    'entity_id',
    'person',
    'remote_address',
    'operation',
    'path',
    'denied',
    'failed',
    'version',
  ]);
  for (const entry of entries) {
    const first = rows.slice(-5).find((row) => same.every((name) => row[name] === entry[name]));
    if (first) first.count += 1;
    else rows.push({ ...entry, count: 1 });
  }
  return rows;
}

/** @param {Mount[]} engines @returns {(entry: Entry) => import('../../lib/dom.js').Child} all but who has done it */
export function sentences(engines) {
  /** By secret. @type {Map<string, ReturnType<typeof readChanges>>} */
  const changes = new Map();
  const compare = async (/** @type {string} */ full) => {
    const secret = await secretAt(full);
    const can = await rights({
      data: [apiPath(secret, 'data'), 'read'],
      metadata: [apiPath(secret, 'metadata'), 'read'],
    });
    return can.data && can.metadata ? readChanges(secret) : {};
  };
  return ({ operation, path, denied, failed, version }) => {
    const action = ['create', 'patch'].includes(operation) ? 'update' : operation;
    const say = (/** @type {string[]} */ [past, attempt]) => (denied || failed ? t.tried(attempt) : past);
    const found = locate(engines, path);
    if (!found || !isKeyValue(found.mount)) {
      const [, pattern, verbs] = t.others.find(([wanted, known]) => wanted === action && known.test(path)) ?? [];
      const name = pattern ? pattern.exec(path)?.[1] : path;
      return [say(verbs ?? t.plain[action] ?? t.plain.read), name && [' ', h('code', null, name)]];
    }
    const [, area = '', key = ''] = isVersioned(found.mount)
      ? (/^([^/]*)\/?(.*)$/.exec(found.path) ?? [])
      : ['', 'data', found.path];
    const verbs = t.secrets[`${action} ${area}`];
    if (!verbs) return [say(t.plain[action] ?? t.plain.read), ' ', h('code', null, path)];
    const full = found.mount.path + key;
    const link = h('a', { href: href(`secrets/${full}`) }, full);
    if (action !== 'update' || area !== 'data' || !version) return [say(verbs), ' ', link];
    if (version === 1) return [t.created, ' ', link];
    if (!changes.has(full) && changes.size < MOST_COMPARED)
      changes.set(
        full,
        compare(full).catch(() => ({})),
      );
    const fields = signal(/** @type {import('../secrets/field-changes.js').FieldChanges | undefined} */ (undefined));
    void changes.get(full)?.then((all) => (fields.value = all[version]));
    return [() => describeChanges(fields.value)?.concat([[t.in]]) ?? say(verbs), ' ', link];
  };
}
