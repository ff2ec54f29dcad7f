// Saves a secret. Somebody else's changes since it was read are merged.

import { ApiError } from '../../lib/api.js';
import { isEqual } from '../../lib/json.js';
import { isExpired } from '../../lib/session.js';
import { secrets } from '../../texts/secrets.js';
import { confirm } from '../confirm.js';
import { toast } from '../toast.js';
import { needsApproval, patchSecret, readSecret, writeSecret } from './kv.js';
import { merge, patchFor } from './merge.js';
import { chooseSides } from './merge-dialog.js';
import { authorsOf } from './summaries.js';

/** @typedef {import('./kv.js').Secret} Secret */
/** @typedef {import('./kv.js').Content} Content */
/** @typedef {import('./merge.js').Values} Values */

const t = secrets.edit;

/** @param {unknown} error */
const isOvertaken = (error) => error instanceof ApiError && (error.isTaken || error.code === 'version_conflict');

/** Version 1 of the engine has only values to compare. @param {Content} one @param {Content} other */
const isSame = (one, other) => one.created === other.created && isEqual(one.values, other.values);

/**
 * Writes what changed. It reads first, because check-and-set misses a deletion, and version 1 of the engine has none.
 * @param {Secret} secret
 * @param {Content} content what the form began with
 * @param {Values} values all fields of the form
 * @param {Record<string, boolean>} can
 */
export async function saveSecret(secret, content, values, can) {
  if (content.isDenied) return writeSecret(secret, values);
  if (content.isNew)
    return writeSecret(secret, values, 0).catch((error) => {
      throw isOvertaken(error) ? new Error(t.exists) : error;
    });
  let [known, mine, news] = [content, values, ''];
  /** @type {unknown} */
  let refusal = null;
  for (;;) {
    const isReadAgain = refusal || !secret.isVersioned || !needsApproval(secret);
    const newest = isReadAgain ? await readSecret(secret) : known;
    // After the end of the session, the write fails with the right error.
    if (newest.isDenied && !isExpired.peek()) return saveUnseen(secret, known, mine);
    if (!newest.isDenied && !isSame(newest, known)) {
      if (newest.values) {
        const by = can.metadata ? ((await authorsOf(secret))[newest.version] ?? '') : '';
        mine = await joined(known.values ?? {}, mine, newest.values, by);
        news = secret.isVersioned ? t.merged(newest.version, by) : t.mergedUnversioned;
      } else if (known.values) {
        const between = await lastReadable(secret, known.version, newest.version);
        if (between) mine = await joined(known.values, mine, between, '');
        await askToWriteAnew(newest, mine, newest.isAbsent ? can.create : can.update);
        news = '';
      }
      [known, refusal] = [newest, null];
      // A question may have been open for a long time.
      continue;
    }
    if (refusal) throw refusal;
    const patch = can.patch && known.values ? patchFor(known.values, mine) : null;
    const cas = secret.isVersioned || known.isAbsent ? known.version : undefined;
    try {
      await (patch ? patchSecret(secret, patch, known.version) : writeSecret(secret, mine, cas));
      return news && toast(news);
    } catch (error) {
      if (!isOvertaken(error) && !(patch && error instanceof ApiError && error.status === 404)) throw error;
      refusal = isOvertaken(error) ? new Error(t.conflict) : error;
    }
  }
}

/** Others may have saved a version before the one that is gone. @param {Secret} secret @param {number} after @param {number} before */
async function lastReadable(secret, after, before) {
  for (let version = before - 1; version > after && !needsApproval(secret); version -= 1) {
    const { values, isAbsent, isDenied } = await readSecret(secret, { version });
    if (values || isAbsent || isDenied) return values;
  }
  return null;
}

/** @param {string} title @param {string} text */
async function askToSaveAll(title, text) {
  if (!(await confirm({ title, text, action: t.saveAll, isDoubt: true }))) throw new Error(`${title}. ${t.notSaved}`);
}

/** @param {Content} newest has no values @param {Values} mine @param {boolean} isAllowed */
async function askToWriteAnew(newest, mine, isAllowed) {
  const title = whatHappened(newest);
  if (!isAllowed) throw new Error(`${title}. ${t.mayNotWriteAnew}`);
  await askToSaveAll(title, (newest.isAbsent ? t.createsAgain : t.writesNext)(Object.keys(mine)));
}

/** Why a secret has no values any more. @param {Content} newest */
export const whatHappened = ({ isAbsent, isDestroyed, version }) =>
  isAbsent ? t.goneMeanwhile : (isDestroyed ? t.destroyedMeanwhile : t.deletedMeanwhile)(version);

/** @param {Secret} secret @param {Content} known @param {Values} mine */
async function saveUnseen(secret, known, mine) {
  await askToSaveAll(t.hiddenMeanwhile, t.replacesUnseen(Object.keys(mine)));
  if (!secret.isVersioned) return writeSecret(secret, mine);
  // The engine may require check-and-set, which works as long as nobody else has saved.
  return writeSecret(secret, mine, known.version).catch((error) =>
    isOvertaken(error) ? writeSecret(secret, mine) : Promise.reject(error),
  );
}

/** @param {Values} base @param {Values} mine @param {Values} theirs @param {string} by who has saved `theirs` */
async function joined(base, mine, theirs, by) {
  const merged = merge(base, mine, theirs);
  const chosen = merged.conflicts.length ? await chooseSides(merged, mine, theirs, by) : merged.values;
  if (!chosen) throw new Error(t.notSaved);
  return chosen;
}
