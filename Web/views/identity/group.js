// One group with its members.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { forgetRights } from '../../lib/rights.js';
import { refresh } from '../../lib/router.js';
import { button, linkButton } from '../../parts/fields.js';
import { aliasSection } from '../../parts/identity/aliases.js';
import { loadDirectory, possibleMembers, resolved } from '../../parts/identity/directory.js';
import { discard, editGroup } from '../../parts/identity/editing.js';
import { detailsOf, entityTable, groupBadges } from '../../parts/identity/lists.js';
import { HISTORY, withHistory } from '../../parts/inventories/history.js';
import { page, section } from '../../parts/page.js';
import { giveAccessTo } from '../../parts/people/give-access.js';
import { groupRecipient } from '../../parts/people/recipients.js';
import { consequences, previewOf } from '../../parts/policies/consequences.js';
import { policyBadges } from '../../parts/policies/holders.js';
import { empty } from '../../parts/states.js';
import { map } from '../../texts/access-map.js';
import { identity } from '../../texts/identity.js';
import { people } from '../../texts/people.js';

export const path = 'access/people/group/:id';

const t = identity.people;
export const title = () => t.groups;

/** @param {import('../../lib/paths.js').Place} place @returns {import('../../lib/rights.js').Needs} */
export const needs = ({ params: { id } }) => ({
  edit: [`identity/group/id/${id}`, 'update'],
  remove: [`identity/group/id/${id}`, 'delete'],
  addAlias: ['identity/group-alias', 'update'],
  history: HISTORY,
});

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal */
export async function load({ params: { id } }, signal) {
  const [{ data }, directory] = await Promise.all([read(`identity/group/id/${id}`, { signal }), loadDirectory(signal)]);
  return { group: /** @type {import('../../parts/identity/identity.js').WholeGroup} */ (data), directory };
}

/** @param {{ data: Awaited<ReturnType<typeof load>>, can: Record<string, boolean> }} shown */
export function render({ data: { group, directory }, can }) {
  const { id, name, type, alias } = group;
  const remove = async () => {
    const preview = await previewOf({ group_id: id, member_entity_ids: [], member_group_ids: [] });
    const text = h('div', { class: 'stack' }, h('p', null, t.deleteGroupHint), consequences(preview));
    await discard({ path: `identity/group/id/${id}`, name, text, next: 'access/people' });
  };
  const give = () => giveAccessTo(groupRecipient(group)).then(forgetRights).then(refresh);
  const hint = type === 'external' ? t.joinAtLogin : can.edit && t.noMembersHint;
  return page(
    {
      title: name,
      about: t.aboutGroup[type],
      above: [[t.title, 'access/people']],
      actions: [
        linkButton(map.title, href('access/map', { group: id })),
        can.edit && button(people.give.action, give),
        can.edit && button(t.edit, () => editGroup(group, directory), { kind: 'primary', icon: icon('edit') }),
        can.remove && button(null, remove, { icon: icon('trash'), name: t.deleteTitle(name) }),
      ],
    },
    withHistory(name, can.history && [`group:${id}`, `group:${name}`], () => [
      type === 'external' &&
        aliasSection(
          { kind: 'group', id, name, aliases: alias.id === undefined ? [] : [alias] },
          directory,
          can.addAlias,
        ),
      detailsOf(group, [
        [t.policies, policyBadges(group.policies ?? [])],
        [t.parents, groupBadges(group.parent_group_ids, directory)],
        [t.subgroups, groupBadges(group.member_group_ids, directory)],
      ]),
      section(
        t.directMembers,
        entityTable(
          resolved(group.member_entity_ids, possibleMembers(directory)),
          empty({ icon: 'person', title: t.noMembers, text: hint }),
        ),
      ),
    ]),
  );
}
