// What each login method has: users, roles and the like.

import { read } from '../../lib/api.js';
import { mountType } from './mounts.js';

/** The lists of each type, as the API names them. @type {Record<string, string[]>} */
export const COLLECTIONS = {
  userpass: ['users'],
  ldap: ['users', 'groups'],
  github: ['map/teams', 'map/users'],
  approle: ['role'],
  aws: ['role'],
  azure: ['role'],
  gcp: ['role'],
  jwt: ['role'],
  oidc: ['role'],
  kubernetes: ['role'],
  cert: ['certs'],
  token: ['roles'],
};

/** The list with the roles that a login can name, if the type has one. @param {string} type */
export const rolesIn = (type) => COLLECTIONS[type]?.find((name) => name === 'role' || name === 'certs');

/**
 * @typedef {{ path: string, type: string, description: string, accessor: string, config: Record<string, any> }} Method
 *   `path` ends with a slash.
 */

/** @param {AbortSignal} [signal] @returns {Promise<Method[]>} */
export async function authMethods(signal) {
  const { data } = await read('sys/auth', { signal });
  return Object.entries(data)
    .map(([path, entry]) => ({ ...entry, ...mountType(entry), path }))
    .sort((one, other) => (one.path < other.path ? -1 : 1));
}
