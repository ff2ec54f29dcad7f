// The tables and facts that the pages about people share.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { identity } from '../../texts/identity.js';
import { copyButton } from '../clipboard.js';
import { badges, facts } from '../page.js';
import { filteredTable } from '../policies/holders.js';
import { time } from '../time.js';
import { entityLink, groupLink, resolved } from './directory.js';
import { aliasText, isProgram, methodOf, nameOf } from './identity.js';

/** @typedef {import('../../lib/dom.js').Child} Child */
/** @typedef {import('./identity.js').Entity} Entity */

const t = identity.people;

/** @param {Node} picture @param {...Child} children */
export const withTile = (picture, ...children) =>
  h('span', { class: 'with-tile' }, h('span', { class: 'tile' }, picture), h('span', null, children));

/** @param {string} text @param {string} name */
export const copyable = (text, name) =>
  h(
    'span',
    { class: 'copyable' },
    h('code', null, text),
    copyButton(() => text, name),
  );

/**
 * A part of a page with buttons beside its title.
 * @param {string} title
 * @param {Child} actions
 * @param {...Child} children
 */
export const sectionWith = (title, actions, ...children) =>
  h(
    'section',
    { class: 'stack tight', 'aria-label': title },
    h('div', { class: 'toolbar' }, h('h2', { class: 'grow' }, title), actions),
    children,
  );

/** @param {Entity} entity */
const stateOf = ({ id, disabled }) =>
  disabled ? h('span', { class: 'badge warning' }, t.disabled) : !id && h('span', { class: 'badge' }, t.neverLoggedIn);

/** @param {Entity[]} rows @param {Child} none @param {import('../table.js').Column<Entity>[]} [more] */
export const entityTable = (rows, none, more = []) =>
  rows.length === 0
    ? none
    : filteredTable(
        rows,
        [
          {
            label: t.name,
            sort: nameOf,
            content: (entity) =>
              withTile(icon(isProgram(entity) ? 'cube' : 'person'), entityLink(entity), ' ', stateOf(entity)),
          },
          {
            label: identity.aliases.title,
            content: (entity) =>
              badges(
                (entity.aliases ?? []).map((alias) => (alias.name === nameOf(entity) ? methodOf : aliasText)(alias)),
              ),
          },
          ...more,
        ],
        {
          label: t.filter,
          textsOf: ({ id, name, person, aliases = [] }) => [id, name, person, ...aliases.map(aliasText)],
        },
      );

/**
 * The columns with a person's groups and last login.
 * @param {import('./directory.js').Directory} directory
 * @returns {import('../table.js').Column<Entity>[]}
 */
export const overview = (directory) => [
  ...(directory.groups
    ? [
        {
          label: t.groups,
          content: (/** @type {Entity} */ one) => groupBadges(one.direct_group_ids ?? null, directory),
        },
      ]
    : []),
  {
    label: t.lastLogin,
    sort: ({ last_login: since }) => Date.parse(since ?? '') || 0,
    content: ({ id, last_login: since }) => id && h('span', { class: 'muted' }, t.loggedIn(since)),
  },
];

/** @param {string[] | null} ids @param {import('./directory.js').Directory} directory */
export const groupBadges = (ids, { groups }) => (ids?.length ? badges(resolved(ids, groups).map(groupLink)) : null);

/** @param {import('./identity.js').Details} details @param {[string, Child][]} first */
export function detailsOf({ id, metadata, creation_time: created, last_update_time: updated }, first) {
  const pairs = Object.entries(metadata ?? {}).map(([key, value]) => `${key}: ${value}`);
  return facts([
    ...first,
    [t.metadata, pairs.length > 0 && badges(pairs)],
    [t.created, time(created)],
    [t.updated, time(updated)],
    [t.id, copyable(id, t.id)],
  ]);
}
