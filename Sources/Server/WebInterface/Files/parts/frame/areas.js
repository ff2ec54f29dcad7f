// What the navigation offers. Entries whose pages the person may not open are not drawn.

import { rights } from '../../lib/rights.js';
import { isVersioned, mounts } from '../mounts/mounts.js';

/**
 * @typedef {object} Page
 * @property {string} id
 * @property {[path: string, ...capabilities: string[]]} need
 * @property {boolean} [isInEngines] The path is in each engine for secrets, and one of them is enough.
 */
/**
 * @typedef {object} Area
 * @property {string} id The first part of its pages' addresses, and its text in `texts.areas`.
 * @property {import('../../lib/icons.js').IconName} icon
 * @property {string} key after `g`
 * @property {Page[]} pages Their texts are in `texts.pages`; an empty list for an area that is one page.
 * @property {string[]} [engines] The person has to see an engine of one of these types.
 */

/** @type {Area[]} */
export const AREAS = [
  { id: 'secrets', icon: 'key', key: 's', pages: [] },
  {
    id: 'credentials',
    icon: 'database',
    key: 'c',
    pages: [],
    engines: ['aws', 'database', 'kubernetes', 'ldap', 'pki', 'rabbitmq', 'ssh', 'totp'],
  },
  {
    id: 'access',
    icon: 'shield',
    key: 'a',
    pages: [
      { id: 'policies', need: ['sys/policies/acl/', 'list'] },
      { id: 'explain', need: ['sys/policies/explain-self', 'update'] },
      { id: 'refusals', need: ['sys/policies/explain/', 'sudo'] },
      { id: 'logins', need: ['sys/auth', 'read'] },
      { id: 'people', need: ['identity/entity/id/', 'list'] },
      { id: 'tokens', need: ['auth/token/accessors/', 'sudo'] },
      { id: 'leases', need: ['sys/leases/lookup/', 'sudo'] },
    ],
  },
  {
    id: 'operations',
    icon: 'pulse',
    key: 'o',
    pages: [
      { id: 'health', need: ['sys/ha-status', 'read'] },
      { id: 'overdue', need: ['rotation/', 'list'], isInEngines: true },
      { id: 'seals', need: ['sys/key-status', 'read'] },
      { id: 'snapshots', need: ['sys/storage/raft/snapshot', 'read'] },
      { id: 'audit', need: ['sys/audit', 'sudo'] },
    ],
  },
];

/** @returns {Promise<Area[]>} the areas that the person may open, with those pages */
export async function allowedAreas() {
  const all = await mounts().catch((error) => {
    if (error.status !== 403) throw error;
    return [];
  });
  const pathsOf = (/** @type {Page} */ { need: [path], isInEngines }) =>
    isInEngines ? all.filter(isVersioned).map((engine) => engine.path + path) : [path];
  /** @type {import('../../lib/rights.js').Needs} */
  const needs = {};
  for (const page of AREAS.flatMap(({ pages }) => pages)) {
    for (const path of pathsOf(page)) needs[path] = [path, ...page.need.slice(1)];
  }
  const can = await rights(needs);
  return AREAS.map((area) => ({
    ...area,
    pages: area.pages.filter((page) => pathsOf(page).some((path) => can[path])),
  })).filter(({ id, pages, engines }) =>
    engines ? all.some(({ type }) => engines.includes(type)) : id === 'secrets' || pages.length > 0,
  );
}
