// Makes somebody an administrator of the page's namespace.

import { create } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href, namespace } from '../../lib/paths.js';
import { people } from '../../texts/people.js';
import { ADMINISTRATOR, ADMINISTRATORS, administratorPolicy, differences, stored } from '../guides/items.js';
import { everybody, loadDirectory, withEntity } from '../identity/directory.js';
import { nameOf } from '../identity/identity.js';
import { copyable } from '../identity/lists.js';
import { confirmSurprises } from '../policies/consequences.js';
import { holdersPath, readReview } from '../policies/review.js';
import { message } from '../states.js';
import { addColleague } from './add-colleague.js';
import { applyEdit, membersOf, previewEdits, requireLasting, requireRights } from './edits.js';
import { personPicker } from './recipients.js';
import { allOrNothing, creation } from './steps.js';
import { resultDialog, taskDialog } from './task-dialog.js';

const t = people.appoint;

/** @param {{ isOwn?: boolean }} [options] `isOwn` if the holder of a root token appoints themselves */
export async function appoint({ isOwn = false } = {}) {
  const directory = await loadDirectory();
  const known = [...(everybody(directory) ?? []), ...directory.above];
  const words = isOwn ? { ...t, ...people.own } : t;
  const newcomer = { id: '', name: words.newColleague };
  const add = () => addColleague(words.next, isOwn ? people.own.add : {});
  if (isOwn && known.length === 0) {
    await inspect();
    const someone = await add();
    const outcome = someone && (await promote(someone, isOwn));
    return outcome && resultDialog(words.title, outcome);
  }
  await taskDialog(words.title, () => {
    const picker = personPicker([newcomer, ...known], people.give.person);
    return {
      label: t.action,
      fields: [
        h('p', null, t.about(namespace)),
        picker.element,
        h('p', { class: 'muted' }, words.how(ADMINISTRATORS, ADMINISTRATOR)),
      ],
      async perform() {
        await inspect();
        const someone = picker.value() === newcomer ? await add() : await withEntity(picker.value());
        return someone && promote(someone, isOwn);
      },
    };
  });
}

/**
 * @param {import('../identity/identity.js').Entity} someone
 * @param {boolean} isOwn
 * @returns {Promise<(() => import('../../lib/dom.js').Child) | undefined>} what draws the result, if there is one
 */
async function promote(someone, isOwn) {
  const isUndone = await admit(someone);
  if (isUndone === null) return undefined;
  /** @type {import('../policies/policy-holders.js').Holders | null} */
  const answer = await readReview(holdersPath(ADMINISTRATOR));
  const loginPage = () => copyable(location.origin + href('login'), people.add.page);
  return () => [
    answer?.holders.some(({ id }) => id === someone.id)
      ? message('good', t.done(nameOf(someone), namespace))
      : message('warning', people.give.unchecked),
    isUndone && message('warning', people.undone),
    h('p', null, isOwn ? people.own.after(ADMINISTRATORS, ADMINISTRATOR) : someone.isAbove ? t.fromAbove : loginPage()),
  ];
}

/** A policy or group that only has the same name stays as it is, because a change would promote its other holders. */
async function inspect() {
  const [{ state }, group] = await Promise.all([
    administratorPolicy().inspect(new Map()),
    stored(`identity/group/name/${ADMINISTRATORS}`),
  ]);
  if (state === 'different') throw new Error(t.otherPolicy(ADMINISTRATOR));
  if (group && (group.type !== 'internal' || !group.policies?.includes(ADMINISTRATOR)))
    throw new Error(t.otherGroup(ADMINISTRATORS));
  return { lacksPolicy: state === 'missing', groupId: group?.id };
}

/**
 * @param {import('../identity/identity.js').Entity} someone
 * @returns {Promise<boolean | null>} whether configuration as code will undo it; null if nothing was changed
 */
async function admit({ id, isAbove }) {
  const [{ lacksPolicy, groupId }, policy] = [await inspect(), administratorPolicy()];
  const body = { policies: [ADMINISTRATOR], member_entity_ids: [id] };
  const edits = groupId ? [{ ...membersOf(groupId), add: [id] }] : [];
  const creations = [
    ...(lacksPolicy ? [await policy.change()] : []),
    ...(groupId ? [] : [{ path: `identity/group/name/${ADMINISTRATORS}`, body }]),
  ];
  await requireRights(
    edits,
    creations.map(({ path }) => path),
  );
  // The server cannot compare the rights of people from above. They are meant to get all rights here, and no others.
  if (!isAbove && !(await confirmSurprises(await previewEdits(id, edits, creations), 'give'))) return null;
  const isUndone = await requireLasting(edits, creations);
  await allOrNothing([
    ...creations.map(({ path, body: fields }) =>
      creation(
        path,
        () => create(path, fields ?? {}),
        (found) => differences(fields ?? {}, found).length === 0,
      ),
    ),
    ...edits.map((edit) => () => applyEdit(edit)),
  ]);
  return isUndone;
}
