// Creates or changes a group.

import { read, write } from '../../lib/api.js';
import { href } from '../../lib/paths.js';
import { forgetRights } from '../../lib/rights.js';
import { go, refresh } from '../../lib/router.js';
import { texts } from '../../texts.js';
import { identity } from '../../texts/identity.js';
import { changesOf } from '../changes.js';
import { openDialog } from '../dialog.js';
import { button, field, form } from '../fields.js';
import { entities, entityCalled, nameOf, namesIn } from './identity.js';
import { toast } from '../toast.js';

const t = identity.people;

/**
 * @typedef {{ id: string, name: string, policies: string[] | null, members: string[], member_entity_ids: string[] | null,
 *   type: string }} Group `members` has a name for each of the IDs.
 */

/** @param {Group} [group] */
export const editGroup = (group) =>
  openDialog(group ? t.editTitle : t.newGroup, (close) =>
    form(
      {
        label: group ? t.save : t.create,
        more: button(texts.cancel, () => close()),
        submit: async (data) => {
          const name = data.name.trim();
          if (!name) throw new Error(t.needsName);
          if (!group && (await read(`identity/group/name/${name}`, { accept: [403, 404] })).data)
            throw new Error(t.groupExists);
          const isExternal = group?.type === 'external';
          const body = {
            name,
            policies: namesIn(data.policies),
            ...(isExternal ? {} : { member_entity_ids: await idsOf(data.members.split(','), group) }),
          };
          const answer = await (group ? update(group, body) : write('identity/group', body));
          forgetRights();
          close();
          if (group) refresh();
          else await go(href(`access/people/group/${answer?.data.id}`));
          toast(t.saved(name));
        },
      },
      field(t.name, { name: 'name', value: group?.name ?? '', autofocus: true }),
      field(t.policies, { name: 'policies', value: (group?.policies ?? []).join(', '), hint: t.policiesHint }),
      group?.type === 'external'
        ? t.external
        : field(t.members, { name: 'members', value: (group?.members ?? []).join(', '), hint: t.membersHint }),
    ),
  );

/** @param {Group} group @param {Record<string, any>} typed */
async function update(group, typed) {
  const path = `identity/group/id/${group.id}`;
  const shown = {
    name: group.name.trim(),
    policies: namesIn((group.policies ?? []).join()),
    ...(group.type === 'external' ? {} : { member_entity_ids: group.member_entity_ids ?? [] }),
  };
  const body = changesOf(shown, typed, (await read(path)).data);
  return Object.keys(body).length ? write(path, body) : null;
}

/** @param {string[]} texts @param {Group} [group] */
async function idsOf(texts, group) {
  // Unlike names of policies, those of people have spaces.
  const names = texts.map((text) => text.trim()).filter(Boolean);
  if (!names.length) return [];
  // A member stays the same entity, also if somebody has renamed it since.
  const known = new Map(group?.members.map((name, index) => [name.trim(), group.member_entity_ids?.[index]]));
  const all = names.every((name) => known.has(name)) ? [] : await entities();
  return names.map((name) => {
    const id = known.get(name);
    if (id) return id;
    const found = entityCalled(name, all);
    if (found) return found.id;
    throw new Error((all.some((entity) => nameOf(entity) === name) ? t.manyEntities : t.unknownEntity)(name));
  });
}
