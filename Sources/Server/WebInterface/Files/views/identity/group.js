// One group with its members.

import { read, remove } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { forgetRights } from '../../lib/rights.js';
import { go } from '../../lib/router.js';
import { confirm } from '../../parts/dialog.js';
import { button } from '../../parts/fields.js';
import { editGroup } from '../../parts/identity/group-dialog.js';
import { entities, nameOf, uniqueName } from '../../parts/identity/identity.js';
import { badges, facts, page, section } from '../../parts/page.js';
import { empty } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { time } from '../../parts/time.js';
import { toast } from '../../parts/toast.js';
import { identity } from '../../texts/identity.js';

/** @typedef {{ id: string, name: string, uniqueName: string }} Member */

export const path = 'access/people/group/:id';

const t = identity.people;
export const title = () => t.groups;

/** @param {import('../../lib/paths.js').Place} place @returns {import('../../lib/rights.js').Needs} */
export const needs = ({ params: { id } }) => ({
  edit: [`identity/group/id/${id}`, 'update'],
  remove: [`identity/group/id/${id}`, 'delete'],
});

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal */
export async function load({ params: { id } }, signal) {
  const [{ data }, all] = await Promise.all([
    read(`identity/group/id/${id}`, { signal }),
    entities(signal).catch(() => []),
  ]);
  const members = (data.member_entity_ids ?? []).map((/** @type {string} */ member) => {
    const entity = all.find((one) => one.id === member);
    return {
      id: member,
      name: entity ? nameOf(entity) : member,
      uniqueName: entity ? uniqueName(entity, all) : member,
    };
  });
  return { group: data, members };
}

/** @param {{ data: { group: any, members: Member[] }, can: Record<string, boolean> }} shown */
export const render = ({ data: { group, members }, can }) =>
  page(
    {
      title: group.name,
      above: [[t.title, 'access/people']],
      actions: [
        can.edit &&
          button(t.edit, () => void editGroup({ ...group, members: members.map((member) => member.uniqueName) }), {
            kind: 'primary',
            icon: icon('edit'),
          }),
        can.remove && button(null, () => discard(group), { icon: icon('trash'), name: t.deleteTitle(group.name) }),
      ],
    },
    section(
      t.members,
      table({
        rows: members,
        empty: empty({
          icon: 'person',
          title: t.noMembers,
          text: group.type === 'external' ? t.external : can.edit && t.noMembersHint,
        }),
        columns: [
          {
            label: t.name,
            sort: ({ name }) => name,
            content: ({ id, name }) => h('a', { href: href(`access/people/${id}`) }, name),
          },
        ],
      }),
    ),
    facts([
      [t.policies, badges(group.policies ?? [])],
      [t.created, time(group.creation_time)],
      [t.updated, time(group.last_update_time)],
      [t.id, h('code', null, group.id)],
    ]),
  );

/** @param {{ id: string, name: string }} group */
async function discard({ id, name }) {
  if (!(await confirm({ title: t.deleteTitle(name), text: t.deleteGroupHint, action: t.delete }))) return;
  await remove(`identity/group/id/${id}`);
  forgetRights();
  await go(href('access/people'), { replace: true });
  toast(t.deleted(name));
}
