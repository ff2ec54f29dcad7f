// What the server knows about a login that it has refused.

import { h } from '../../lib/dom.js';
import { href, namespace as present, namespacePath } from '../../lib/paths.js';
import { activity } from '../../texts/activity.js';
import { applicationPage } from '../applications/address.js';
import { linkIfReadable } from '../policies/holders.js';

/**
 * @typedef {Record<'reason' | 'mount' | 'role' | 'role_path' | 'subject' | 'subject_kind', string> &
 *   { subject_verified: boolean }} RefusedLogin Anybody can choose a `subject` that is not verified.
 */

const t = activity.refusedLogin;

/**
 * The role, or the user of a method with passwords.
 * @param {RefusedLogin} login
 * @param {string} [namespace] of its method
 */
export function roleLink({ mount, role, role_path: path }, namespace = present) {
  if (!role) return null;
  const isUser = path === `auth/${mount}users/${role}`;
  const page = isUser ? `access/logins/${mount}users/${role}` : applicationPage(mount, role);
  const within = namespacePath(namespace);
  const link = within === present ? linkIfReadable(role, path, page) : h('a', { href: href(page, {}, within) }, role);
  return h('span', { class: 'sentence' }, isUser ? t.user : t.role, ' ', link);
}

/** @param {RefusedLogin} login */
export const claimedSubject = ({ subject, subject_kind: kind, subject_verified: isVerified }) =>
  subject &&
  h(
    'span',
    null,
    t.kind(kind),
    ' ',
    h('code', null, subject),
    !isVerified && [' ', h('span', { class: 'badge warning' }, t.notVerified)],
  );
