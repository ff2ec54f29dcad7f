// Which page stands for an address of Vault's web interface.

import { href } from '../../lib/paths.js';
import { locate } from '../mounts/mounts.js';

/** @typedef {import('../mounts/mounts.js').Mount} Mount */
/** A pattern for the beginning of a path, and the page. @typedef {[RegExp, string]} Rule */

/** @type {Rule[]} */
const PAGES = [
  [/^(settings\/mount-secret-backend|secrets\/mounts|secrets-engines\/enable)/, 'setup/engines'],
  [/^secrets/, 'secrets/'],
  [/^policy\/acl\/(.+?)(\/edit)?$/, 'access/policies/$1'],
  [/^policies/, 'access/policies'],
  [/^access\/identity\/entities\/([\da-f-]{36})/, 'access/people/$1'],
  [/^access\/identity\/groups\/([\da-f-]{36})/, 'access/people/group/$1'],
  [/^access\/identity/, 'access/people'],
  [/^access\/namespaces/, 'setup/namespaces'],
  [/^access\/control-groups(\/.+)?/, 'approvals$1'],
  [/^access\/leases(\/|$)/, 'inventory/leases'],
  [/^access\/mfa(\/|$)/, 'access/mfa'],
  [/^access\/oidc($|\/(clients|keys|assignments|providers|scopes))/, 'access/oidc'],
  [/^access\/(.+)\/item\/(user|group|cert)\/(?:show|edit)\/(.+)/, 'access/logins/$1/$2s/$3'],
  [/^access\/(.+)\/item\/role\/(?:show|edit)\/(.+)/, 'access/logins/$1/role/$2'],
  [/^access\/(.+)\/(item\/|configuration)/, 'access/logins/$1/'],
  [/^settings\/auth\/configure\/(.+?)(\/options|\/configuration)?$/, 'access/logins/$1/'],
  [/^(access\/reset-password|mfa-setup)/, 'account'],
  [/^(access|settings\/auth)/, 'access/logins'],
  [/^storage\/raft\/restore/, 'operations/snapshots'],
  [/^storage/, 'operations/health'],
  [/^settings\/seal/, 'operations/seals'],
  [/^tools\/(wrap|lookup)/, 'inventory/shares'],
  [/^(tools|api-explorer)/, 'tools/console'],
];

/** Below a mount with static secrets, to a path in it. @type {Rule[]} */
const SECRETS = [
  [/^(?:kv\/)?list\/(.+?)\/?$/, '$1/'],
  [/^kv\/(?:list|create|configuration)\/?$/, ''],
  [/^kv\/(.+?)\/?\/directory$/, '$1/'],
  [/^(?:show|edit|versions|metadata|diff)\/(.+)/, '$1'],
];

/** @param {Rule[]} rules @param {string} path */
function rewrite(rules, path) {
  for (const [pattern, page] of rules) {
    const found = pattern.exec(path);
    if (found) return found[0].replace(pattern, page);
  }
  return undefined;
}

/** @param {Mount} mount @param {string} path below the mount @param {string[]} segments of that path */
function enginePage(mount, path, segments) {
  if (mount.plugin) return `setup/engines/${mount.path}`;
  if (['kv', 'generic', 'cubbyhole'].includes(mount.type)) {
    // In version 2, the whole name is one segment. Others follow it, such as `details`.
    return `secrets/${mount.path}${rewrite(SECRETS, path) ?? (segments[0] === 'kv' ? (segments[1] ?? '') : '')}`;
  }
  const name = /^(?:show\/role|show|edit|actions|credentials|sign|\w+\/roles)\/([^/]+)/.exec(path)?.[1];
  if (mount.type === 'transit') return name ? `tools/transit/${mount.path}${name}` : 'tools/transit';
  if (path.startsWith('pki/certificates')) return 'inventory/certificates';
  const isConnection = mount.type === 'database' && /^(show|edit)\/[^/]+$/.test(path);
  if (isConnection) return `setup/engines/${mount.path}config/${name}`;
  return name ? `credentials/${mount.path}${name}` : `setup/engines/${mount.path}`;
}

/**
 * @param {import('../../lib/paths.js').Place} place below `/ui/vault/`
 * @param {Mount[]} engines
 */
export function bookmarkedAddress({ segments, query }, engines) {
  const [, area, name = '', ...rest] = segments;
  const mount = /^secrets(-engines)?$/.test(area) && locate(engines, name)?.mount;
  if (mount) return href(enginePage(mount, rest.join('/'), rest), { version: query.get('version') || undefined });
  return href(rewrite(PAGES, segments.slice(1).join('/')) ?? 'home');
}
