// Merges a duplicate into an entity, after showing what moves and what is lost.

import { write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { isEqual } from '../../lib/json.js';
import { signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { identity } from '../../texts/identity.js';
import { openDialog } from '../dialog.js';
import { button, check, field, form, select } from '../fields.js';
import { loaded } from '../forms/loaded.js';
import { badges, facts } from '../page.js';
import { message } from '../states.js';
import { changed } from './editing.js';
import { readExisting } from './existing.js';
import { aliasText, choicesOf, isProgram, methodOf, nameOf } from './identity.js';
import { groupBadges } from './lists.js';

/** @typedef {import('./identity.js').WholeEntity} WholeEntity */
/** @typedef {import('./directory.js').Directory} Directory */

const t = identity.merge;

/** @param {string[]} ids @returns {Promise<WholeEntity[]>} */
const readAll = (ids) => Promise.all(ids.map((id) => readExisting(`identity/entity/id/${id}`, t.one)));

/** @param {WholeEntity} target @param {Directory} directory */
export const mergeInto = (target, directory) =>
  openDialog(
    t.title(nameOf(target)),
    (close) => {
      const chosen = signal('');
      const others = choicesOf(directory.entities?.filter((one) => isProgram(target) || !isProgram(one)) ?? []).filter(
        ([id]) => id !== target.id,
      );
      const onchange = (/** @type {{ target: HTMLSelectElement }} */ event) => (chosen.value = event.target.value);
      return [
        field(t.duplicate, { control: select([['', t.choose], ...others], { onchange }), hint: t.hint }),
        () =>
          chosen.value
            ? loaded(
                () => readAll([chosen.peek(), target.id]),
                (pair, reload) => preview(pair, directory, { reload, close }),
              )
            : h(
                'div',
                null,
                button(texts.cancel, () => close()),
              ),
      ];
    },
    { kind: 'wide' },
  );

/**
 * @param {WholeEntity[]} pair
 * @param {Directory} directory
 * @param {{ reload: () => unknown, close: () => void }} dialog
 */
function preview(pair, directory, { reload, close }) {
  const [source, target] = pair;
  const conflicts = source.aliases.flatMap((alias) =>
    target.aliases.filter((own) => own.mount_accessor === alias.mount_accessor).map((own) => [own, alias]),
  );
  const moved = source.aliases.filter((alias) => !conflicts.flat().includes(alias));
  const lostPolicies = (source.policies ?? []).filter((name) => !target.policies?.includes(name));
  const lostKeys = Object.keys(source.metadata ?? {}).filter(
    (key) => source.metadata?.[key] !== target.metadata?.[key],
  );
  const isOutdated = signal(false);
  const submit = async (/** @type {Record<string, string>} */ { force, ...kept }) => {
    isOutdated.value = !isEqual(await readAll([source.id, target.id]), pair);
    if (isOutdated.peek()) throw new Error(t.outdated);
    await write('identity/entity/merge', {
      from_entity_ids: [source.id],
      to_entity_id: target.id,
      conflicting_alias_ids_to_keep: Object.values(kept),
      force: Boolean(force),
    });
    close();
    await changed(t.done(nameOf(source), nameOf(target)));
  };
  const more = [() => isOutdated.value && button(t.reload, reload), button(texts.cancel, () => close())];
  return form(
    { label: t.action, kind: 'primary danger', submit, more },
    facts([
      [t.movedAliases, badges(moved.map(aliasText))],
      [t.movedGroups, groupBadges(source.direct_group_ids, directory)],
      [t.lostPolicies, lostPolicies.length > 0 && badges(lostPolicies)],
      [t.lostMetadata, lostKeys.length > 0 && badges(lostKeys)],
    ]),
    conflicts.map((both) =>
      field(t.keep(methodOf(both[0])), {
        control: select(
          both.map(({ id, name }) => [id, name]),
          { name: both[0].id },
        ),
        hint: t.keepHint,
      }),
    ),
    check(t.force(nameOf(target)), { name: 'force' }),
    message('warning', t.warning(nameOf(source), nameOf(target))),
  );
}
