// What a person can do with a whole secret.

import { remove } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { rights } from '../../lib/rights.js';
import { go, refresh } from '../../lib/router.js';
import { asText } from '../../lib/json.js';
import { texts } from '../../texts.js';
import { secrets } from '../../texts/secrets.js';
import { deleteCurrentAction, transferActions } from './bulk-actions.js';
import { showCalls } from '../frame/calls.js';
import { copy } from '../clipboard.js';
import { confirm } from '../confirm.js';
import { fitsEnv, writeEnv } from './env-file.js';
import { noteMove } from './favourites.js';
import {
  apiPath,
  changeVersions,
  findMetadata,
  isLive,
  needsApproval,
  readSecret,
  secretNeeds,
  writeSecret,
} from './kv.js';
import { areNotable, lossesOf, lossesView } from './losses.js';
import { secretTree } from './secret-tree.js';
import { toast } from '../toast.js';

/** @typedef {import('./kv.js').Secret} Secret */
/** @typedef {import('./kv.js').Content} Content */

const t = secrets.actions;

/** @param {Secret} secret @param {Content} content @param {Record<string, boolean>} can @param {boolean} isOld */
export function more(secret, content, can, isOld) {
  const { values } = content;
  return /** @type {import('../menu.js').Item[]} */ ([
    values && {
      label: t.copyJSON,
      icon: 'copy',
      action: async () => {
        await copy(asText(values));
        toast(texts.copied(t.json));
      },
    },
    values && {
      label: t.copyEnv,
      icon: 'copy',
      action: async () => {
        /** @type {[string, string][]} */
        const fields = Object.entries(values).map(([name, value]) => [name, asText(value, 0)]);
        const unfit = fields.find(([name, value]) => !fitsEnv(name, value));
        if (unfit) throw new Error(t.notForEnv(unfit[0]));
        await copy(writeEnv(fields));
        toast(texts.copied(t.env));
      },
    },
    ...(values ? ['line', ...transferActions([secret.full], secret.isVersioned, can)] : []),
    (values || content.isAbsent) && can.remove && 'line',
    ...(values && !can.remove && can.removeCurrent ? ['line', deleteCurrentAction([secret.full])] : []),
    values &&
      can.remove && {
        label: secret.isVersioned ? t.deleteVersion(content.version) : t.deleteAll,
        icon: 'trash',
        kind: 'danger',
        action: () =>
          secret.isVersioned ? deleteVersion(secret, content.version, !isOld, can) : deleteUnversioned(secret, can),
      },
    !values &&
      can.undelete &&
      !content.isDestroyed &&
      content.version > 0 && {
        label: secrets.secret.undelete,
        icon: 'history',
        action: () => undelete(secret, content.version),
      },
    secret.isVersioned &&
      can.removeAll &&
      !content.isAbsent && {
        label: t.deleteAll,
        icon: 'trash',
        kind: 'danger',
        action: () => deleteAll(secret),
      },
    {
      label: t.commands,
      icon: 'terminal',
      action: showCalls,
    },
  ]).filter(Boolean);
}

/** A text with those who would lose the secret. @param {Secret} secret @param {string} text */
export const withLosses = async (secret, text) =>
  h('div', { class: 'stack' }, h('p', null, text), lossesView(await lossesOf([secret.full])));

/** A deletion with an undo asks only if somebody loses access. @param {Secret} secret @param {string} action */
async function mayDelete(secret, action) {
  const losses = await lossesOf([secret.full]);
  return (
    !areNotable(losses) || confirm({ title: action, text: h('div', { class: 'stack' }, lossesView(losses)), action })
  );
}

/** @param {Secret} secret @param {number} version @param {boolean} isCurrent @param {Record<string, boolean>} can */
export async function deleteVersion(secret, version, isCurrent, can) {
  if (isCurrent && !(await mayDelete(secret, t.deleteVersion(version)))) return;
  await changeVersions(secret, 'delete', [version]);
  refresh();
  toast(t.versionDeleted(version), can.undelete ? () => undelete(secret, version) : undefined);
}

/** @param {Secret} secret @param {Record<string, boolean>} can */
async function deleteUnversioned(secret, can) {
  if (!(await mayDelete(secret, t.deleteAll))) return;
  // The page may be old, and an undo must bring back what was really deleted.
  const { values } = await readSecret(secret);
  await remove(apiPath(secret, 'data'));
  await left(secret);
  toast(
    t.deleted(secret.name),
    can.create && values
      ? async () => {
          if (!(await readSecret(secret)).isAbsent) throw new Error(texts.changedMeanwhile(secret.name));
          await writeSecret(secret, values, 0);
          await secretTree().refresh(secret.full);
          await go(href(`secrets/${secret.full}`));
        }
      : undefined,
  );
}

/** @param {Secret} secret @param {number} version */
export async function undelete(secret, version) {
  await changeVersions(secret, 'undelete', [version]);
  // The server also accepts the request for a version that is destroyed, or no longer kept.
  const isBack = await hasValues(secret, version);
  refresh();
  if (isBack === false) throw new Error(t.notRestored(version));
  toast((isBack ? t.restored : t.restoredUnchecked)(version));
}

/** Null if the person may not find out. @param {Secret} secret @param {number} version */
async function hasValues(secret, version) {
  const can = await rights(secretNeeds(secret));
  if (can.metadata) return isLive((await findMetadata(secret))?.versions.find((one) => one.version === version));
  return can.read && !needsApproval(secret) ? (await readSecret(secret, { version })).values !== null : null;
}

/** @param {Secret} secret */
async function deleteAll(secret) {
  const text = await withLosses(secret, t.deleteAllHint(secret.full));
  if (!(await confirm({ title: t.deleteAll, text, action: t.deleteAll, name: secret.name }))) return;
  await remove(apiPath(secret, 'metadata'));
  noteMove(secret.full);
  await left(secret);
  toast(t.deleted(secret.name));
}

/** @param {Secret} secret */
async function left(secret) {
  await secretTree().refresh(secret.full);
  await go(href(`secrets/${secret.folder}`), { replace: true });
}
