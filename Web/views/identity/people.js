// People, their groups, and the roles with which they log in.

import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { go, refresh } from '../../lib/router.js';
import { signal } from '../../lib/signals.js';
import { roleTable } from '../../parts/applications/role-table.js';
import { isForPeople, loadRoles } from '../../parts/applications/roles.js';
import { attempt, button } from '../../parts/fields.js';
import { loaded } from '../../parts/forms/loaded.js';
import { everybody, groupLink, loadDirectory } from '../../parts/identity/directory.js';
import { newEntity, newGroup } from '../../parts/identity/editing.js';
import { aliasText, isProgram, nameOf } from '../../parts/identity/identity.js';
import { entityTable, overview, withTile } from '../../parts/identity/lists.js';
import { SELF_SERVICE_NEEDS, selfServiceItems } from '../../parts/identity/self-service.js';
import { menu } from '../../parts/menu.js';
import { badges, page } from '../../parts/page.js';
import { PEOPLE_NEEDS, actionsFor } from '../../parts/people/actions.js';
import { addColleague } from '../../parts/people/add-colleague.js';
import { filteredTable } from '../../parts/policies/holders.js';
import { empty, message } from '../../parts/states.js';
import { tabs } from '../../parts/tabs.js';
import { applications } from '../../texts/applications.js';
import { identity } from '../../texts/identity.js';
import { people } from '../../texts/people.js';

export const path = 'access/people';

const t = identity.people;
export const title = () => t.title;

/** Stays when somebody comes back from a group. */
const selected = signal('entities');

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({
  addEntity: ['identity/entity', 'update'],
  addGroup: ['identity/group', 'update'],
  ...PEOPLE_NEEDS,
  ...SELF_SERVICE_NEEDS,
});

/** @param {unknown} _place @param {AbortSignal} signal */
export const load = (_place, signal) => loadDirectory(signal);

/** @param {{ place: import('../../lib/paths.js').Place, data: import('../../parts/identity/directory.js').Directory, can: Record<string, boolean> }} shown */
export function render({ place, data: directory, can }) {
  const [entities, { groups }] = [everybody(directory)?.filter((one) => !isProgram(one)), directory];
  const primary = () => ({ kind: 'primary', icon: icon('plus') });
  const add = () => addColleague().then(refresh);
  if (can.addEntity && place.query.has('add')) {
    selected.value = 'entities';
    void attempt(() => go(href(path), { replace: true }).then(add));
  }
  const rare = [
    ...(entities && can.addEntity ? [{ label: t.newEntity, action: newEntity }] : []),
    ...selfServiceItems(directory, can),
  ];
  const actions = () =>
    selected.value === 'entities'
      ? [
          entities && can.addEntity && button(people.add.title, add, primary()),
          rare.length > 0 && menu({ name: t.more, items: () => rare }),
        ]
      : selected.value === 'groups' &&
        groups &&
        can.addGroup && [
          button(t.newGroup.external, () => newGroup('external', directory)),
          button(t.newGroup.internal, () => newGroup('internal', directory), primary()),
        ];
  /** @type {import('../../parts/table.js').Column<import('../../parts/identity/identity.js').Entity>} */
  const menuColumn = {
    label: t.actions,
    isActions: true,
    content: (one) =>
      menu({
        name: people.actionsFor(nameOf(one)),
        kind: 'quiet',
        items: () => actionsFor(one, can).map((item) => ({ ...item, kind: item.kind.replace('primary', '') })),
      }),
  };
  const nobody = empty({ icon: 'person', title: t.noEntities, text: t.noEntitiesHint });
  const forbidden = message('info', t.forbidden);
  return page(
    { title: t.title, about: t.about, actions: [actions] },
    tabs(
      t.title,
      [
        {
          id: 'entities',
          label: t.entities,
          content: () =>
            entities
              ? entityTable(entities, nobody, [...overview(directory), ...(can.change ? [menuColumn] : [])])
              : forbidden,
        },
        { id: 'groups', label: t.groups, content: () => (groups ? groupTable(groups) : forbidden) },
        { id: 'roles', label: applications.forPeople.tab, content: () => loaded(loadRoles, rolesForPeople) },
      ],
      { selected },
    ),
  );
}

/** @param {import('../../parts/applications/roles.js').Listing} listing */
const rolesForPeople = (listing) =>
  roleTable(listing, {
    shows: isForPeople,
    doubt: applications.maybePrograms,
    none: empty({ icon: 'people', title: applications.forPeople.none, text: applications.forPeople.noneHint }),
  });

/** @param {import('../../parts/identity/identity.js').Group[]} rows */
const groupTable = (rows) =>
  rows.length === 0
    ? empty({ icon: 'people', title: t.noGroups, text: t.noGroupsHint })
    : filteredTable(
        rows,
        [
          { label: t.name, sort: ({ name }) => name, content: (group) => withTile(icon('people'), groupLink(group)) },
          {
            label: t.directMembers,
            sort: (group) => group.num_member_entities,
            content: (group) => group.num_member_entities,
          },
          { label: t.externalAlias, content: ({ alias }) => badges(alias ? [aliasText(alias)] : []) },
        ],
        { label: t.filter, textsOf: ({ id, name, alias }) => [id, name, alias && aliasText(alias)] },
      );
