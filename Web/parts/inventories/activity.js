// Audit entries as sentences.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { rights } from '../../lib/rights.js';
import { signal } from '../../lib/signals.js';
import { activity as t } from '../../texts/activity.js';
import { isVersioned, locate } from '../mounts/mounts.js';
import { describeChanges, readChanges } from '../secrets/field-changes.js';
import { apiPath, isKeyValue, secretAt } from '../secrets/kv.js';
import { describeIdentityChanges } from './identity-changes.js';

/** @typedef {import('./audit-entries.js').Entry} Entry */
/** @typedef {import('../mounts/mounts.js').Mount} Mount */

/** Each costs a request. */
const MOST_COMPARED = 30;

/** A failed login has no caller, but its path can name one. @param {Entry} entry */
export const claimedUser = ({ kind, path }) =>
  kind === 'session' ? /^(?:.*\/)?auth\/.+?\/login\/([^/]+)$/.exec(path)?.[1] : undefined;

/** @param {string} path @param {import('./audit-entries.js').DecidedRequest} request */
function decision(path, { requester, request_path: wanted }) {
  const role = /^sys\/access\/request\/(.+)/.exec(wanted)?.[1];
  return [t.decided(path.endsWith('/authorize'), requester, Boolean(role)), ' ', h('code', null, role ?? wanted)];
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
  return (entry) => {
    const { operation, path, kind, outcome, version, object_name: objectName } = entry;
    if (entry.changes?.object === 'request') return decision(path, entry.changes);
    if (entry.changes) return describeIdentityChanges(entry.changes);
    const action = ['create', 'patch'].includes(operation) ? 'update' : operation;
    const unfinished = outcome === 'waiting' ? t.asked : outcome === 'begun' ? t.began : t.tried;
    // To wait is all that a request for access can do.
    const isDone = outcome === 'done' || (outcome === 'waiting' && /(^|\/)sys\/access\/request\//.test(path));
    const say = (/** @type {string[]} */ [past, attempt]) => (isDone ? past : unfinished(attempt));
    if (entry.begins_login)
      return [say(t.beginsLogin), ' ', h('code', null, path.replace(/^auth\/|oidc\/auth_url$/g, ''))];
    const found = locate(engines, path);
    if (!found || !isKeyValue(found.mount)) {
      // A user or role can be named `login`, so the server says what is one.
      const known = kind === 'change' ? t.others : [...t.logins, ...t.others];
      const [, pattern, verbs] = known.find(([wanted, shape]) => wanted === action && shape.test(path)) ?? [];
      const name = pattern ? objectName || pattern.exec(path)?.[1] : path;
      return [say(verbs ?? t.plain[action] ?? t.plain.read), name && [' ', h('code', null, name)]];
    }
    const [, area = '', key = ''] = isVersioned(found.mount)
      ? (/^([^/]*)\/?(.*)$/.exec(found.path) ?? [])
      : ['', 'data', found.path];
    const verbs = t.secrets[`${action} ${area}`];
    if (!verbs) return [say(t.plain[action] ?? t.plain.read), ' ', h('code', null, path)];
    const full = found.mount.path + key;
    const link = h('a', { href: href(`secrets/${full}`) }, full);
    if (action !== 'update' || area !== 'data' || !version || outcome !== 'done') return [say(verbs), ' ', link];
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
