// Entities, groups, roles, users and tokens in the answers about access.

import { h } from '../../lib/dom.js';
import { icon, mountIcon } from '../../lib/icons.js';
import { href, namespace as present } from '../../lib/paths.js';
import { rights } from '../../lib/rights.js';
import { signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { access } from '../../texts/access.js';
import { applicationPage } from '../applications/address.js';
import { filterBox, fits } from '../filter.js';
import { badges } from '../page.js';
import { table } from '../table.js';

/** @typedef {keyof typeof access.review.kinds} Kind */
/**
 * @typedef {object} Holder One that the person's policies hide has only its kind.
 * @property {Kind} kind
 * @property {boolean} [hidden]
 * @property {boolean} [inherited] of a group among the sources: the entity is only in one of its subgroups
 * @property {boolean} [represented] by the row of its entity
 * @property {string} [name]
 * @property {string} [person] what people call an entity
 * @property {string} [id]
 * @property {string} [path]
 * @property {string} [namespace] if it is above the page's
 * @property {string} [mount]
 * @property {string} [mount_type]
 * @property {import('../identity/identity.js').UsedBy} [used_by] of a role or an entity
 * @property {{ type?: string, disabled?: boolean, issue_time?: string, expire_time?: string | null,
 *   entity_id?: string, created_by?: string, requester_groups?: string[] }} [details] Roles have their bounds here.
 */
/** @typedef {{ sources: Holder[], more_sources: number, direct?: boolean, namespace?: string }} Sourced */

const t = access.review;
const KINDS = Object.keys(t.kinds);
/** Shorter lists are read at a glance. */
const FILTERED_FROM = 6;
/** @type {Partial<Record<Kind, import('../../lib/icons.js').IconName>>} */
const ICONS = { entity: 'person', group: 'people', token: 'key', emergency_access: 'warning' };

/**
 * Text that becomes a link if the person may read the object.
 * @param {string} name
 * @param {string} path
 * @param {string} page
 */
export function linkIfReadable(name, path, page) {
  const link = h('a', null, name);
  rights({ read: [path, 'read'] }).then(
    ({ read }) => read && link.setAttribute('href', href(page)),
    // The name says enough.
    () => {},
  );
  return link;
}

/** @param {string} name */
export const policyLink = (name) => linkIfReadable(name, `sys/policies/acl/${name}`, `access/policies/${name}`);

/** @param {string[]} names */
export const policyBadges = (names) => badges(names.map(policyLink));

/** A link would lead to the page's own object with this name. @param {string} name @param {string} namespace */
export const foreignName = (name, namespace) => `${name} (${namespace || texts.namespace.root})`;

/** @typedef {{ name: string, namespace: string }} QualifiedPolicy */

/** @param {QualifiedPolicy[]} policies */
export const qualifiedBadges = (policies) =>
  badges(
    policies.map(({ name, namespace }) => (namespace === present ? policyLink(name) : foreignName(name, namespace))),
  );

/** @param {Holder} holder */
function nameOf({ kind, hidden, name: own = '', person: name = own, id, path = '', mount, namespace = present }) {
  if (hidden) return h('i', null, t.hidden);
  if (namespace !== present) return foreignName(name, namespace);
  if (kind === 'entity') return linkIfReadable(name, path, `access/people/${id}`);
  if (kind === 'group') return linkIfReadable(name, path, `access/people/group/${id}`);
  if (kind === 'role' && mount) return linkIfReadable(name, path, applicationPage(mount, name));
  return mount ? linkIfReadable(name, path, `access/logins/${path.slice('auth/'.length)}`) : name;
}

/** @param {Holder} holder */
const isApplication = ({ kind, used_by: users }) => kind === 'role' && users === 'programs';

/** @param {Holder} holder */
const kindOf = (holder) =>
  holder.details?.type === 'external' ? t.externalGroup : isApplication(holder) ? t.application : t.kinds[holder.kind];

/** @param {Holder} holder */
const placeOf = ({ kind, mount }) => (mount && kind !== 'auth_method' && kind !== 'token_role' ? t.in(mount) : '');

/** For sentences: "ann", or "Application shop in kubernetes/". @param {Holder} holder */
export const holderName = (holder) => holder.person ?? `${kindOf(holder)} ${holder.name ?? t.hidden}${placeOf(holder)}`;

/** Without the users and tokens that the row of their entity stands for. @template {Holder} T @param {T[]} rows */
export const oneRowForEachPerson = (rows) => rows.filter(({ represented }) => !represented);

/**
 * Without the entities of programs that have nothing but what the row of their role shows.
 * @template {Holder & Sourced & { allowed?: string[] }} T
 * @param {T[]} rows
 */
export function oneRowForEachApplication(rows) {
  const roles = rows.filter(({ kind }) => kind === 'role');
  const isCovered = (/** @type {T} */ { namespace, sources, allowed = [] }) =>
    sources.every(({ kind }) => kind === 'role' || kind === 'token') &&
    roles.some(
      (role) =>
        role.namespace === namespace &&
        sources.some(({ path }) => path && path === role.path) &&
        allowed.every((action) => role.allowed?.includes(action)),
    );
  return rows.filter((row) => row.kind !== 'entity' || row.used_by !== 'programs' || row.direct || !isCovered(row));
}

/** Who can log in with a role, such as its ServiceAccounts and namespaces. @param {Holder} holder */
export const boundsOf = ({ details = {} }) =>
  Object.entries(details)
    .filter(([name]) => /^(bound|allowed)_/.test(name))
    .map(([name, value]) => {
      const shown = [value].flat().map((one) => (typeof one === 'string' ? one : JSON.stringify(one)));
      return `${t.bounds[name] ?? name.replaceAll('_', ' ')}: ${shown.join(', ')}`;
    });

/** @param {Holder} holder @param {{ isLinked?: boolean }} [options] */
export function holderCell(holder, { isLinked = true } = {}) {
  const { kind, id, mount_type: type = '', details } = holder;
  const isProgram = kind === 'entity' && holder.used_by === 'programs';
  const about =
    kind === 'token' && id ? id : isProgram ? t.program : !holder.person && kindOf(holder) + placeOf(holder);
  return h(
    'div',
    { class: 'holder' },
    h('span', { class: 'tile' }, ICONS[kind] ? icon(isProgram ? 'cube' : ICONS[kind]) : mountIcon(type)),
    h(
      'div',
      null,
      h(
        'div',
        null,
        isLinked ? nameOf(holder) : (holder.person ?? holder.name ?? t.hidden),
        details?.disabled && [' ', h('span', { class: 'badge warning' }, t.disabled)],
      ),
      ...[about, ...boundsOf(holder)].map((line) => h('div', { class: 'small muted' }, line)),
    ),
  );
}

/**
 * Where a policy comes from.
 * @param {Sourced} row
 * @param {string[]} [inherited] the IDs of groups that count only through other groups
 */
export function sourceList({ sources, more_sources: more, direct, namespace }, inherited = []) {
  const named = sources.filter(({ kind }) => kind !== 'token');
  const tokens = sources.length - named.length;
  const lines = [
    direct && t.direct,
    ...named.map((source) =>
      source.kind === 'entity'
        ? t.direct
        : [
            `${kindOf(source)} `,
            nameOf({ namespace, ...source }),
            h(
              'span',
              { class: 'muted' },
              placeOf(source),
              (source.inherited || inherited.includes(source.id ?? '')) && t.nested,
            ),
          ],
    ),
    // Tokens come last, so everything after the first one is a token, too.
    tokens > 0 ? t.tokens(tokens + more) : more > 0 && t.more(more),
  ];
  return h('ul', { class: 'sources' }, ...lines.filter(Boolean).map((line) => h('li', null, line)));
}

/**
 * A table with a filter if it is long.
 * @template T
 * @param {T[]} rows
 * @param {import('../table.js').Column<T>[]} columns
 * @param {{ label: string, textsOf: (row: T) => (string | undefined)[] }} search
 */
export function filteredTable(rows, columns, { label, textsOf }) {
  const filter = signal('');
  return h(
    'div',
    { class: 'stack tight' },
    rows.length >= FILTERED_FROM && h('div', { class: 'toolbar' }, filterBox(filter, label)),
    table({
      columns,
      rows: () => rows.filter((row) => fits(filter.value, textsOf(row))),
      empty: h('p', { class: 'muted' }, t.noMatch),
    }),
  );
}

/** Applications first, and then people. @template {Holder} T @param {T[]} holders */
export const inOrder = (holders) =>
  [...holders].sort(
    (one, other) =>
      Number(isApplication(other)) - Number(isApplication(one)) ||
      KINDS.indexOf(one.kind) - KINDS.indexOf(other.kind) ||
      (one.person ?? one.name ?? '').localeCompare(other.person ?? other.name ?? '', texts.language),
  );

/**
 * The holders, and the tokens folded below them.
 * @template {Holder & Sourced & { policies?: string[], allowed?: string[] }} T
 * @param {T[]} all
 * @param {import('../table.js').Column<T>[]} columns those between the name and the sources
 * @param {import('../table.js').Column<T>[]} [last]
 */
export function holderTables(all, columns, last = []) {
  const holders = oneRowForEachApplication(oneRowForEachPerson(all));
  const textsOf = (/** @type {T} */ row) =>
    [row.person, row.name, row.id, placeOf(row), kindOf(row), boundsOf(row), row.policies, row.allowed]
      .flat()
      .concat(row.sources.map(({ name }) => name));
  const draw = (/** @type {T[]} */ rows, /** @type {string} */ label) =>
    filteredTable(
      inOrder(rows),
      [
        { label: t.holder, content: holderCell, sort: ({ person, name }) => person ?? name ?? '' },
        ...columns,
        { label: t.from, content: sourceList },
        ...last,
      ],
      { label, textsOf },
    );
  const tokens = holders.filter(({ kind }) => kind === 'token');
  const others = holders.filter(({ kind }) => kind !== 'token');
  return [
    holders.length === 0 && h('p', { class: 'muted' }, t.nobody),
    others.length > 0 && draw(others, t.filter),
    tokens.length > 0 &&
      h(
        'details',
        { class: 'fold', open: others.length === 0 },
        h('summary', null, t.tokens(tokens.length)),
        draw(tokens, t.filterTokens),
      ),
  ];
}
