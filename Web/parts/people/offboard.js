// Locks a person out for good, and lists the secrets to rotate.

import { read, remove, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { may } from '../../lib/rights.js';
import { people } from '../../texts/people.js';
import { check } from '../fields.js';
import { everybody, loadDirectory, userPath, withEntity } from '../identity/directory.js';
import { aliasText, methodOf, nameOf } from '../identity/identity.js';
import { bullets } from '../page.js';
import { message } from '../states.js';
import { requireLasting, requireRights } from './edits.js';
import { knownSecrets, markAsDue } from './known-secrets.js';
import { sourceList } from './remove-access.js';
import { endAll, sourcesOf } from './sources.js';
import { taskDialog } from './task-dialog.js';

/** @typedef {import('../identity/identity.js').Alias} Alias */

const t = people.offboard;

/**
 * What is still to do. The entity stays, disabled: without it, the next single sign-on would create a new one.
 * @param {string} id
 */
async function planFor(id) {
  const path = `identity/entity/id/${id}`;
  /** @type {import('../identity/identity.js').WholeEntity} */
  const { disabled, aliases } = (await read(path)).data;
  const { sources, gaps, unexamined } = await sourcesOf(id, {});
  /** @type {Alias[]} */
  const users = [];
  for (const alias of aliases.filter(({ mount_type: type }) => type === 'userpass'))
    if ((await read(userPath(alias), { accept: [403, 404] })).status !== 404) users.push(alias);
  const mayDelete = await Promise.all(users.map((alias) => may(userPath(alias), false, 'delete')));
  const deleted = users.filter((_, index) => mayDelete[index]).map(userPath);
  const deletions = users.map((alias, index) =>
    mayDelete[index]
      ? { ...t.deleteUser(methodOf(alias)), end: () => remove(userPath(alias)) }
      : { text: t.deleteUser(methodOf(alias)).text, note: people.edits.needs(userPath(alias)), isRefused: true },
  );
  /** @type {import('./sources.js').Source[]} */
  const steps = [
    ...(disabled ? [] : [{ ...t.disable, end: () => write(path, { disabled: true }) }]),
    ...sources.filter(({ end, edit, isRefused }) => (end || isRefused) && !deleted.includes(edit?.path ?? '')),
    ...deletions,
  ];
  return { steps, gaps, unexamined, disabled, deleted, aliases };
}

/** Somebody who has used two auth methods has two entities. @param {string} id @param {Alias[]} own */
async function namesakes(id, own) {
  const names = own.map(({ name }) => name.toLowerCase());
  return (everybody(await loadDirectory()) ?? [])
    .filter((other) => other.id !== id && !other.disabled)
    .flatMap(({ aliases = [] }) => aliases.filter(({ name }) => names.includes(name.toLowerCase())));
}

/** @param {import('../identity/identity.js').Entity} someone */
export async function offboard(someone) {
  const [{ id }, name] = [await withEntity(someone), nameOf(someone)];
  const { steps, deleted, aliases } = await planFor(id);
  await requireRights([{ path: `identity/entity/id/${id}`, field: 'disabled' }]);
  const others = await namesakes(id, aliases);
  let marksSecrets = true;
  const external = aliases.filter(({ mount_type: type }) => type !== 'userpass').map(methodOf);
  const reminders = () => [
    others.length > 0 && message('warning', t.namesakes(others.map(aliasText))),
    external.length > 0 && message('info', t.external(external)),
  ];
  return taskDialog(t.title(name), () => ({
    label: t.action,
    kind: 'primary danger',
    // The text has the focus, so that a second Enter destroys nothing.
    fields: [
      h('p', { class: 'outcome', tabindex: -1, autofocus: true }, steps.length ? t.about(name) : t.nothingLeft),
      sourceList(steps.filter(({ end }) => end)),
      steps.some(({ isRefused }) => isRefused) &&
        message('warning', h('b', null, people.remove.elsewhere), sourceList(steps.filter(({ end }) => !end))),
      check(t.mark, { checked: true, onchange: () => (marksSecrets = !marksSecrets) }),
      reminders(),
    ],
    async perform() {
      const deletions = deleted.map((path) => ({ path, body: null }));
      const isUndone = await requireLasting(
        steps.flatMap(({ edit }) => edit ?? []),
        deletions,
      );
      // The person may have logged in since the dialog opened.
      const failures = await endAll((await planFor(id)).steps);
      const left = await planFor(id);
      const unmarked = marksSecrets ? await markAsDue(id) : [];
      return () => [
        left.steps.length + left.gaps.length
          ? message(
              'error',
              h('b', null, t.unfinished(left.disabled)),
              bullets([...(failures.length ? failures : left.steps.map(({ text }) => text)), ...left.gaps]),
            )
          : message('good', t.done(name)),
        message('warning', h('b', null, t.unexamined), bullets(left.unexamined)),
        unmarked.length > 0 && message('warning', t.unmarked, bullets(unmarked)),
        isUndone && message('warning', t.undone(name)),
        reminders(),
        h('h3', null, people.secrets.title),
        knownSecrets(id),
      ];
    },
  }));
}
