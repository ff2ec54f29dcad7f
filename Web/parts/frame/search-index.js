// The names that the server's search of folders does not find: pages, mounts, policies, people and roles.

import { href } from '../../lib/paths.js';
import { may } from '../../lib/rights.js';
import { person } from '../../lib/session.js';
import { texts } from '../../texts.js';
import { applicationPage } from '../applications/address.js';
import { addressOf, roles } from '../credentials/credentials.js';
import { entities, groups, isProgram, nameOf } from '../identity/identity.js';
import { COLLECTIONS, authMethods, rolesIn } from '../mounts/auth-methods.js';
import { isVersioned, locate, mounts } from '../mounts/mounts.js';
import { namesAt } from '../name-picker.js';
import { rules } from '../secrets/secret-tree.js';
import { allowedAreas, nameOfPage } from './areas.js';

/**
 * @typedef {object} Result
 * @property {string} label
 * @property {string} hint what it is
 * @property {import('../../lib/icons.js').IconName} icon
 * @property {string} address
 * @property {string} [keywords] find it, too
 */
/** @typedef {(signal: AbortSignal) => Promise<Result[]>} Source */

const t = texts.finder;

/**
 * The names in a list of the API.
 * @param {string} path @param {string} page their pages are below it @param {Pick<Result, 'hint' | 'icon'>} kind
 * @returns {Promise<Result[]>}
 */
const listed = async (path, page, kind) =>
  ((await namesAt(path)) ?? []).map(([label]) => ({ ...kind, label, address: href(page + label) }));

/** @type {Source} */
export async function pages() {
  const found = (await allowedAreas()).flatMap(({ id, icon, pages }) =>
    pages.map((page) => ({
      label: nameOfPage(page) ?? texts.areas[id],
      hint: t.page,
      icon,
      address: href(page.path),
      keywords: `${texts.areas[id]} ${t.keywords[page.path] ?? ''}`,
    })),
  );
  return [
    ...found,
    {
      label: texts.frame.myAccount,
      hint: t.page,
      icon: 'person',
      address: href('account', {}, person.peek()?.namespace),
      keywords: t.keywords.account,
    },
  ];
}

/** @type {Source} */
const policies = () => listed('sys/policies/acl/', 'access/policies/', { hint: t.policy, icon: 'shield' });

/** @type {Source} */
async function people(signal) {
  if (!(await may('identity/entity/id/', false, 'list'))) return [];
  return (await entities(signal)).map((entity) => ({
    label: nameOf(entity),
    hint: isProgram(entity) ? t.program : t.person,
    icon: isProgram(entity) ? 'cube' : 'person',
    address: href(`access/people/${entity.id}`),
    keywords: entity.aliases?.map(({ name }) => name).join(' '),
  }));
}

/** @type {Source} */
async function identityGroups(signal) {
  if (!(await may('identity/group/id/', false, 'list'))) return [];
  return (await groups(signal)).map(({ id, name }) => ({
    label: name,
    hint: t.group,
    icon: 'people',
    address: href(`access/people/group/${id}`),
  }));
}

/** @type {Source} */
async function engines() {
  if (!(await may('sys/mounts', false, 'read'))) return [];
  return (await mounts())
    .filter(({ type }) => !['system', 'identity', 'cubbyhole'].includes(type))
    .map(({ path, type }) => ({
      label: path,
      hint: t.engine,
      icon: 'settings',
      address: href(`setup/engines/${path}`),
      keywords: type,
    }));
}

/** @type {Source} */
const engineRoles = async (signal) =>
  (await roles(signal)).map((role) => ({
    label: role.name,
    hint: t.roleIn(role.mount.path),
    icon: 'database',
    address: addressOf(role),
  }));

/** @type {Source} */
async function transitKeys() {
  const lists = (await mounts())
    .filter(({ type }) => type === 'transit')
    .map(({ path }) => listed(`${path}keys/`, `tools/transit/${path}`, { hint: t.keyIn(path), icon: 'exchange' }));
  return (await Promise.all(lists)).flat();
}

/** @type {Source} */
async function authMethodsAndRoles(signal) {
  if (!(await may('sys/auth', false, 'read'))) return [];
  const methods = await authMethods(signal);
  const lists = methods.flatMap(({ path, type }) =>
    (COLLECTIONS[type] ?? []).map((name) => {
      const page = name === rolesIn(type) ? applicationPage(path, '') : `access/logins/${path}${name}/`;
      return listed(`auth/${path}${name}/`, page, { hint: `auth/${path}${name}`, icon: 'lock' });
    }),
  );
  /** @type {Result[]} */
  const own = methods.map(({ path, type }) => ({
    label: path,
    hint: t.authMethod,
    icon: 'lock',
    address: href(`access/logins/${path}`),
    keywords: type,
  }));
  return own.concat(...(await Promise.all(lists)));
}

/** Those that the person's rules name. Their folders need not be listable. @type {Source} */
async function namedSecrets() {
  const [all, engines] = await Promise.all([rules(), mounts()]);
  return Object.entries(all).flatMap(([rule, { capabilities }]) => {
    const found = capabilities.includes('read') && !/\*$|\/$|\/\+(\/|$)/.test(rule) && locate(engines, rule);
    if (!found || found.mount.type !== 'kv') return [];
    const prefix = isVersioned(found.mount) ? 'data/' : '';
    const label = found.mount.path + found.path.slice(prefix.length);
    return found.path.startsWith(prefix)
      ? { label, hint: t.secret, icon: 'key', address: href(`secrets/${label}`) }
      : [];
  });
}

/** Each asks only for what the person may list. @type {Source[]} */
export const SOURCES = [
  policies,
  people,
  identityGroups,
  engineRoles,
  transitKeys,
  authMethodsAndRoles,
  engines,
  namedSecrets,
];
