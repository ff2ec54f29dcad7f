// Saves a secret. Somebody else's changes since it was read are merged.

import { ApiError } from '../../lib/api.js';
import { isEqual } from '../../lib/json.js';
import { secrets } from '../../texts/secrets.js';
import { toast } from '../toast.js';
import { patchSecret, readSecret, writeSecret } from './kv.js';
import { merge, patchFor } from './merge.js';
import { chooseSides } from './merge-dialog.js';
import { authorsOf } from './summaries.js';

/** @typedef {import('./kv.js').Secret} Secret */
/** @typedef {import('./kv.js').Content} Content */
/** @typedef {import('./merge.js').Values} Values */

const t = secrets.edit;

/**
 * Writes what changed, and merges if another version came first.
 * @param {Secret} secret
 * @param {Content} content
 * @param {Record<string, any>} values
 * @param {Record<string, boolean>} can
 */
export async function saveSecret(secret, content, values, can) {
  if (content.isDenied) return writeSecret(secret, values);
  if (content.isNew && !secret.isVersioned)
    return writeSecret(secret, values, 0).catch((error) => {
      throw error instanceof ApiError && error.isTaken ? new Error(t.exists) : error;
    });
  if (!secret.isVersioned) return sendUnversioned(secret, content, values);
  const base = content.values ?? {};
  let { version } = content;
  let [before, after] = [base, values];
  let by = '';
  for (;;) {
    const patch = can.patch && content.values ? patchFor(before, after) : null;
    try {
      await (patch ? patchSecret(secret, patch, version) : writeSecret(secret, after, version));
      if (version !== content.version) toast(t.merged(version, by));
      return;
    } catch (error) {
      if (patch && error instanceof ApiError && error.status === 404) throw new Error(t.deletedMeanwhile);
      if (!(error instanceof ApiError) || !/check-and-set/.test(error.message)) throw error;
      if (!can.read) throw version === 0 ? new Error(t.exists) : error;
    }
    const newest = await readSecret(secret);
    if (newest.version === version) throw new Error(t.conflict);
    const theirs = newest.values ?? {};
    by = can.metadata ? ((await authorsOf(secret))[newest.version] ?? '') : '';
    [version, before, after] = [newest.version, theirs, await joined(base, values, theirs, by)];
  }
}

/**
 * Version 1 of the engine has no check-and-set, so this reads again just before it writes.
 * @param {Secret} secret
 * @param {Content} content
 * @param {Record<string, any>} values
 */
async function sendUnversioned(secret, content, values) {
  let [before, after] = [content.values ?? {}, values];
  for (;;) {
    const newest = await readSecret(secret);
    // Somebody may create secrets without the right to read them.
    if (newest.isDenied && content.values) throw new Error(t.conflict);
    const theirs = newest.values ?? {};
    if (isEqual(theirs, before)) break;
    [before, after] = [theirs, await joined(before, after, theirs)];
  }
  await writeSecret(secret, after);
  if (after !== values) toast(t.mergedUnversioned);
}

/** @param {Values} base @param {Values} mine @param {Values} theirs @param {string} by who has saved `theirs` */
async function joined(base, mine, theirs, by = '') {
  const merged = merge(base, mine, theirs);
  const chosen = merged.conflicts.length ? await chooseSides(merged, mine, theirs, by) : merged.values;
  if (!chosen) throw new Error(t.notSaved);
  return chosen;
}
