// What the navigation offers. Entries whose pages the person may not open are not drawn.

import { rights } from '../../lib/rights.js';
import { texts } from '../../texts.js';
import { isVersioned, mounts } from '../mounts/mounts.js';

/** @typedef {import('../mounts/mounts.js').Mount} Mount */
/**
 * @typedef {object} Page
 * @property {string} path below `/ui/`. It is also the key of the page's name in `texts.pages`.
 * @property {string} [tabOf] The page has no entry of its own, but is a tab beside the page with this path.
 * @property {[path: string, ...capabilities: string[]]} [need]
 * @property {[path: string, ...capabilities: string[]][]} [alternatives] Each is enough without `need`.
 * @property {string} [lesserName] Its name for people who have only one of the alternatives.
 * @property {string} [name] instead of that in `texts.pages`
 * @property {(mount: Mount) => boolean} [engine] The person has to see such an engine. `need` is relative to it.
 */
/**
 * @typedef {object} Area
 * @property {string} id The key of its name in `texts.areas`. `/ui/ID/` leads to its first page.
 * @property {import('../../lib/icons.js').IconName} icon
 * @property {string} key after `g`
 * @property {Page[]} pages
 * @property {boolean} [isOnePage] The navigation does not list its pages.
 */

export const CREDENTIAL_ENGINES = ['aws', 'database', 'kubernetes', 'ldap', 'pki', 'rabbitmq', 'ssh', 'totp'];

/** @param {string} tabOf @param {Page[]} pages */
const tabsOf = (tabOf, pages) => pages.map((page) => ({ ...page, tabOf }));

/** @type {Area[]} */
export const AREAS = [
  { id: 'home', icon: 'home', key: 'h', isOnePage: true, pages: [{ path: 'home' }] },
  {
    id: 'secrets',
    icon: 'key',
    key: 's',
    isOnePage: true,
    pages: [
      { path: 'secrets/' },
      { path: 'inventory/old-secrets', engine: isVersioned, need: ['rotation/', 'list'] },
      { path: 'inventory/unused', need: ['sys/unused', 'read'] },
    ],
  },
  {
    id: 'credentials',
    icon: 'database',
    key: 'c',
    isOnePage: true,
    pages: [
      { path: 'credentials/', engine: ({ type }) => CREDENTIAL_ENGINES.includes(type) },
      ...tabsOf('credentials/', [
        { path: 'inventory/certificates', engine: ({ type }) => type === 'pki', need: ['certs/detailed/', 'list'] },
        { path: 'tools/transit', engine: ({ type }) => type === 'transit' },
        { path: 'inventory/leases' },
      ]),
    ],
  },
  { id: 'approvals', icon: 'check', key: 'p', isOnePage: true, pages: [{ path: 'approvals' }] },
  {
    id: 'activity',
    icon: 'list',
    key: 'v',
    isOnePage: true,
    pages: [
      {
        path: 'inventory/audit',
        need: ['sys/audit-entries', 'sudo'],
        alternatives: [['sys/policies/explain/', 'sudo']],
      },
      ...tabsOf('inventory/audit', [{ path: 'operations/audit', need: ['sys/audit', 'sudo'] }]),
    ],
  },
  {
    id: 'access',
    icon: 'shield',
    key: 'a',
    pages: [
      { path: 'access/applications', need: ['sys/auth', 'read'], alternatives: [['sys/policies/roles/', 'sudo']] },
      { path: 'access/people', need: ['identity/entity/id/', 'list'] },
      {
        path: 'access/map',
        need: ['sys/policies/map', 'sudo'],
        alternatives: [
          ['sys/policies/explain-self', 'update'],
          ['sys/policies/explain', 'sudo'],
          ['sys/policies/who-can', 'sudo'],
        ],
        lesserName: texts.explain,
      },
      { path: 'access/policies', need: ['sys/policies/acl/', 'list'] },
      { path: 'access/logins', need: ['sys/auth', 'read'] },
      ...tabsOf('access/logins', [{ path: 'access/mfa', need: ['identity/mfa/method/', 'list'] }]),
      { path: 'access/tokens', need: ['auth/token/accessors/', 'sudo'] },
      ...tabsOf('access/tokens', [{ path: 'inventory/shares', need: ['sys/wrapping/wrap', 'update'] }]),
    ],
  },
  {
    id: 'operations',
    icon: 'pulse',
    key: 'o',
    pages: [
      { path: 'operations/health', need: ['sys/ha-status', 'read'], alternatives: [['sys/doctor', 'read']] },
      ...tabsOf('operations/health', [
        { path: 'operations/seals', need: ['sys/key-status', 'read'] },
        { path: 'inventory/kubernetes', need: ['sys/kubernetes/status', 'sudo'] },
      ]),
      { path: 'operations/snapshots', need: ['sys/storage/raft/snapshot', 'read'] },
    ],
  },
  {
    id: 'setup',
    icon: 'settings',
    key: 'u',
    pages: [
      { path: 'setup/guides', need: ['sys/mounts', 'read'] },
      { path: 'setup/engines', need: ['sys/mounts', 'read'] },
      { path: 'setup/namespaces', need: ['sys/namespaces/', 'list'] },
      {
        path: 'setup/server',
        need: ['sys/quotas/rate-limit/', 'list'],
        alternatives: [['sys/policies/password/', 'list']],
      },
      ...tabsOf('setup/server', [
        { path: 'access/oidc', need: ['identity/oidc/client/', 'list'] },
        { path: 'tools/console' },
      ]),
    ],
  },
];

/** The pages that share one entry of the navigation with this one. @param {Page} page @param {Page[]} pages */
export const siblingsOf = (page, pages) => pages.filter((one) => (one.tabOf ?? one.path) === (page.tabOf ?? page.path));

/** Whether a path is that of the page, or of one below it. @param {string} path @param {Page} page */
export const isAt = (path, page) => `${path}/`.startsWith(page.path.replace(/\/?$/, '/'));

/** @param {Page} page */
export const nameOfPage = ({ name, path }) => name ?? texts.pages[path];

/** @param {Page} page @param {Mount[]} engines @returns {Promise<Page[]>} the page, or nothing */
async function ifAllowed(page, engines) {
  const { need, alternatives = [], engine, lesserName } = page;
  const prefixes = engine ? engines.filter(engine).map(({ path }) => path) : [''];
  if (!need) return prefixes.length > 0 ? [page] : [];
  const needs = [need, ...alternatives].flatMap(([path, ...capabilities]) =>
    prefixes.map((prefix) => /** @type {typeof need} */ ([prefix + path, ...capabilities])),
  );
  const first = Object.values(await rights(Object.fromEntries(needs.entries()))).indexOf(true);
  if (first < 0) return [];
  return [first < prefixes.length ? page : { ...page, name: lesserName }];
}

/** @returns {Promise<Area[]>} the areas that the person may open, with those pages */
export async function allowedAreas() {
  const engines = await mounts().catch((error) => {
    if (error.status !== 403) throw error;
    return [];
  });
  const areas = await Promise.all(
    AREAS.map(async (area) => {
      const allowed = await Promise.all(area.pages.map((page) => ifAllowed(page, engines)));
      return { ...area, pages: allowed.flat() };
    }),
  );
  return areas.filter(({ pages }) => pages.length > 0);
}
