// Entities and groups.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { signal } from '../../lib/signals.js';
import { button } from '../../parts/fields.js';
import { filterBox, fits } from '../../parts/filter.js';
import { editGroup } from '../../parts/identity/group-dialog.js';
import { entities, groups, nameOf } from '../../parts/identity/identity.js';
import { badges, page } from '../../parts/page.js';
import { empty } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { tabs } from '../../parts/tabs.js';
import { identity } from '../../texts/identity.js';

/** @typedef {import('../../parts/identity/identity.js').Entity} Entity */
/** @typedef {import('../../parts/identity/identity.js').Group} Group */

export const path = 'access/people';

const t = identity.people;
export const title = () => t.title;

/** Stays when somebody comes back from a group. */
const selected = signal('entities');

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({
  groups: ['identity/group/id/', 'list'],
  create: ['identity/group', 'create', 'update'],
});

/** @param {unknown} _place @param {AbortSignal} signal */
export async function load(_place, signal) {
  const [people, all] = await Promise.all([entities(signal), groups(signal).catch(() => [])]);
  return { people, all };
}

/** @param {{ data: { people: Entity[], all: Group[] }, can: Record<string, boolean> }} shown */
export function render({ data: { people, all }, can }) {
  const filter = signal('');
  const create = () =>
    can.create && button(t.newGroup, () => void editGroup(), { kind: 'primary', icon: icon('plus') });
  return page(
    {
      title: t.title,
      about: t.about,
      actions: [() => selected.value === 'groups' && all.length > 0 && create()],
    },
    tabs(
      t.title,
      [
        { id: 'entities', label: t.entities, content: () => entityTable(people, filter) },
        ...(can.groups ? [{ id: 'groups', label: t.groups, content: () => groupTable(all, create) }] : []),
      ],
      { selected },
    ),
  );
}

/** @param {Entity[]} people @param {import('../../lib/signals.js').Signal<string>} filter */
const entityTable = (people, filter) =>
  h(
    'div',
    { class: 'stack' },
    people.length > 0 && filterBox(filter, t.filter),
    table({
      rows: () =>
        people.filter(({ name, aliases }) => fits(filter.value, [name, ...(aliases ?? []).map((alias) => alias.name)])),
      empty: people.length
        ? empty({ icon: 'search', title: t.noMatch })
        : empty({ icon: 'person', title: t.noEntities, text: t.noEntitiesHint }),
      columns: [
        {
          label: t.name,
          sort: nameOf,
          content: (entity) => h('a', { href: href(`access/people/${entity.id}`) }, nameOf(entity)),
        },
        {
          label: t.logins,
          content: ({ aliases }) =>
            badges((aliases ?? []).map(({ name, mount_path: path }) => `${path.replace(/^auth\/|\/$/g, '')}: ${name}`)),
        },
      ],
    }),
  );

/** @param {Group[]} all @param {() => import('../../lib/dom.js').Child} create */
const groupTable = (all, create) =>
  table({
    rows: all,
    empty: empty({ icon: 'person', title: t.noGroups, text: t.noGroupsHint, action: create() }),
    columns: [
      {
        label: t.name,
        sort: ({ name }) => name,
        content: ({ id, name }) => h('a', { href: href(`access/people/group/${id}`) }, name),
      },
      { label: t.members, sort: (group) => group.num_member_entities, content: (group) => group.num_member_entities },
    ],
  });
