// What a person can do with a selection of secrets and folders.

import { remove, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { rights } from '../../lib/rights.js';
import { refresh } from '../../lib/router.js';
import { texts } from '../../texts.js';
import { access } from '../../texts/access.js';
import { tools } from '../../texts/secret-tools.js';
import { confirm } from '../confirm.js';
import { openDialog } from '../dialog.js';
import { button, field, form } from '../fields.js';
import { giveAccessAt, mayGive } from '../people/buttons.js';
import { message } from '../states.js';
import { runForEach } from './bulk-run.js';
import { gridAddress } from './environments.js';
import { noteMove } from './favourites.js';
import { apiPath, readMetadata, secretAt, secretNeeds } from './kv.js';
import { lossesOf, lossesView, obstaclesView } from './losses.js';
import { askToTransfer } from './transfer-dialog.js';
import { secretsIn } from './walk.js';

/** @typedef {import('../menu.js').Item | false} Item */

const t = tools.bulk;
/** The rights on so many paths decide what the menu offers. */
const SAMPLE = 20;
const ASKED_AT_ONCE = 1000;

/** @param {string[]} paths in one folder @returns {Promise<Item[]>} */
export async function bulkActions(paths) {
  // As in `mayCreate`, a name that nobody uses stands for the secrets of a folder.
  const sample = await Promise.all(paths.slice(0, SAMPLE).map((path) => secretAt(path.replace(/\/$/, '/new'))));
  const [{ map }, canGive, ...answers] = await Promise.all([
    rights({ map: ['sys/policies/map', 'sudo'] }),
    mayGive(),
    ...sample.map((secret) => rights(secretNeeds(secret))),
  ]);
  const can = Object.fromEntries(Object.keys(answers[0]).map((name) => [name, answers.some((one) => one[name])]));
  const { isVersioned, mount } = sample[0];
  const give = async () => giveAccessAt(apiPath(await secretAt(paths[0]), 'data'));
  /** @type {Item[]} */
  const items = [
    paths.length === 1 && map && { label: t.access, icon: 'shield', href: href('access/map', { path: paths[0] }) },
    paths.length === 1 && canGive && mount.type === 'kv' && { label: access.review.give, icon: 'plus', action: give },
    ...transferActions(paths, isVersioned, can),
    can.metadata && can.editMetadata && { label: t.setOwner, icon: 'person', action: () => setOwner(paths) },
    can.removeCurrent && deleteCurrentAction(paths),
    (isVersioned ? can.removeAll : can.remove) && {
      label: t.purge,
      icon: 'warning',
      kind: 'danger',
      action: () => deleteEach(paths, true),
    },
  ];
  return items.some(Boolean) ? items : [h('div', { class: 'about muted' }, t.nothingAllowed)];
}

/** @param {string[]} paths @returns {Item} */
export const deleteCurrentAction = (paths) => ({
  label: t.delete,
  icon: 'trash',
  kind: 'danger',
  action: () => deleteEach(paths, false),
});

/** @param {string[]} paths @param {boolean} isVersioned @param {Record<string, boolean>} can @returns {Item[]} */
export function transferActions(paths, isVersioned, can) {
  if (!can.read) return [];
  const [first, second] = paths;
  const areAlike = paths.every((path) => path.endsWith('/') === first.endsWith('/'));
  const mayMove = isVersioned ? can.removeAll : can.remove;
  return [
    !mayMove && can.create && h('div', { class: 'about small muted' }, t.noMove(isVersioned)),
    mayMove && {
      label: second ? t.move : t.rename,
      icon: 'edit',
      action: () => askToTransfer(paths, true),
    },
    { label: t.copy, icon: 'copy', action: () => askToTransfer(paths, false) },
    areAlike && { label: second ? t.compare : t.compareWith, icon: 'exchange', href: gridAddress(paths) },
  ];
}

/** @param {string[]} paths @param {boolean} isPermanent */
async function deleteEach(paths, isPermanent) {
  const walk = await secretsIn(paths);
  const title = t.deleteTitle(t.subject(paths, walk.found.length));
  const routeOf = async (/** @type {string} */ path) =>
    apiPath(await secretAt(path), isPermanent ? 'metadata' : 'data');
  const routes = await Promise.all(walk.found.map(routeOf));
  /** @type {Map<string, string>} */
  const obstacles = new Map();
  for (let at = 0; at < routes.length; at += ASKED_AT_ONCE) {
    const some = routes.slice(at, at + ASKED_AT_ONCE);
    const can = await rights(Object.fromEntries(some.map((route) => [route, [route, 'delete']])));
    some.forEach((route, index) => can[route] || obstacles.set(walk.found[at + index], t.mayNotDelete));
  }
  const going = walk.found.filter((path) => !obstacles.has(path));
  const text = h(
    'div',
    { class: 'stack tight' },
    h('p', null, isPermanent ? t.purgeHint : t.deleteHint),
    h('pre', null, t.some(going, '\n')),
    obstaclesView(obstacles),
    lossesView(await lossesOf(going)),
    walk.denied.length > 0 && message('warning', t.partly(walk.denied)),
  );
  const question = isPermanent ? { action: t.purge, name: t.purgeWord } : { action: t.delete };
  if (!(await confirm({ title, text, ...question }))) return;
  const erase = async (/** @type {string} */ path) => {
    await remove(await routeOf(path));
    if (isPermanent) noteMove(path);
    return { text: isPermanent ? t.purged : t.deleted };
  };
  await runForEach(title, walk, erase, obstacles);
  refresh();
}

/** @param {string[]} paths */
async function setOwner(paths) {
  const walk = await secretsIn(paths);
  const title = t.ownerTitle(t.subject(paths, walk.found.length));
  /** @type {string | undefined} */
  const owner = await openDialog(title, (close) =>
    form(
      { label: t.setOwner, more: button(texts.cancel, () => close()), submit: (data) => close(data.owner) },
      field(t.owner, { name: 'owner', required: true, hint: t.ownerHint }),
    ),
  );
  if (!owner) return;
  await runForEach(title, walk, async (path) => {
    const secret = await secretAt(path);
    const { custom } = await readMetadata(secret);
    await write(apiPath(secret, 'metadata'), { custom_metadata: { ...custom, owner } });
    return { text: t.ownerSet(owner, custom.owner) };
  });
  refresh();
}
