// Makes somebody an administrator of the page's namespace.

import { remove, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href, namespace } from '../../lib/paths.js';
import { people } from '../../texts/people.js';
import { ADMINISTRATOR, administratorPolicy, stored } from '../guides/items.js';
import { everybody, loadDirectory, withEntity } from '../identity/directory.js';
import { nameOf } from '../identity/identity.js';
import { copyable } from '../identity/lists.js';
import { confirmSurprises } from '../policies/consequences.js';
import { holdersPath, readReview } from '../policies/review.js';
import { message } from '../states.js';
import { addColleague } from './add-colleague.js';
import { allOrNothing, applyEdit, membersOf, previewEdits, requireLasting, requireRights } from './edits.js';
import { personPicker } from './recipients.js';
import { taskDialog } from './task-dialog.js';

const t = people.appoint;
/** People from above can get the policies of a namespace only through one of its groups. */
const GROUP = 'coffer-admins';
const NEW_COLLEAGUE = { id: '', name: t.newColleague };

export async function appoint() {
  const directory = await loadDirectory();
  await taskDialog(t.title, () => {
    const picker = personPicker(
      [NEW_COLLEAGUE, ...(everybody(directory) ?? []), ...directory.above],
      people.give.person,
    );
    return {
      label: t.action,
      fields: [
        h('p', null, t.about(namespace)),
        picker.element,
        h('p', { class: 'muted' }, t.how(GROUP, ADMINISTRATOR)),
      ],
      async perform() {
        await inspect();
        const someone =
          picker.value() === NEW_COLLEAGUE ? await addColleague(t.next) : await withEntity(picker.value());
        if (!someone) return;
        const isUndone = await admit(someone);
        if (isUndone === null) return;
        /** @type {import('../policies/policy-holders.js').Holders | null} */
        const answer = await readReview(holdersPath(ADMINISTRATOR));
        return () => [
          answer?.holders.some(({ id }) => id === someone.id)
            ? message('good', t.done(nameOf(someone), namespace))
            : message('warning', people.give.unchecked),
          isUndone && message('warning', people.undone),
          h('p', null, someone.isAbove ? t.fromAbove : copyable(location.origin + href('login'), people.add.page)),
        ];
      },
    };
  });
}

/** A policy or group that only has the same name stays as it is, because a change would promote its other holders. */
async function inspect() {
  const [{ state }, group] = await Promise.all([
    administratorPolicy().inspect(new Map()),
    stored(`identity/group/name/${GROUP}`),
  ]);
  if (state === 'different') throw new Error(t.otherPolicy(ADMINISTRATOR));
  if (group && (group.type !== 'internal' || !group.policies?.includes(ADMINISTRATOR)))
    throw new Error(t.otherGroup(GROUP));
  return { lacksPolicy: state === 'missing', groupId: group?.id };
}

/**
 * @param {import('../identity/identity.js').Entity} someone
 * @returns {Promise<boolean | null>} whether configuration as code will undo it; null if nothing was changed
 */
async function admit({ id, isAbove }) {
  const [{ lacksPolicy, groupId }, policy] = [await inspect(), administratorPolicy()];
  const body = { name: GROUP, policies: [ADMINISTRATOR], member_entity_ids: [id] };
  const edits = groupId ? [{ ...membersOf(groupId), add: [id] }] : [];
  const creations = [
    ...(lacksPolicy ? [await policy.change()] : []),
    ...(groupId ? [] : [{ path: `identity/group/name/${GROUP}`, body }]),
  ];
  await requireRights(
    edits,
    creations.map(({ path }) => path),
  );
  if (!(await confirmSurprises(await previewEdits(isAbove ? '' : id, edits, creations), 'give'))) return null;
  const isUndone = await requireLasting(edits, creations);
  await allOrNothing([
    ...creations.map((one) => () => write(one.path, one.body ?? {}).then(() => () => remove(one.path))),
    ...edits.map((edit) => () => applyEdit(edit)),
  ]);
  return isUndone;
}
