// What a form sends when it is saved: the changes of its user, applied to what the server has now. So it does not undo
// what somebody else has saved since the form was opened.

import { ApiError } from '../lib/api.js';
import { isEqual } from '../lib/json.js';
import { texts } from '../texts.js';
import { compare, merge } from './secrets/merge.js';

/** @typedef {import('./secrets/merge.js').Values} Values */

/** A refusal by the policies, not the end of the session. @param {unknown} error */
export const isHidden = (error) => error instanceof ApiError && error.status === 403 && !error.isInvalidToken;

/**
 * What the server has now. An object that is gone or hidden is not an empty one, so nothing can be applied to it.
 * @template T
 * @param {Promise<T | null>} reading
 * @returns {Promise<T>}
 */
export async function stillThere(reading) {
  const newest = await reading.catch((error) => {
    if (error instanceof ApiError && error.status === 404) return null;
    throw isHidden(error) ? new Error(texts.hiddenMeanwhile) : error;
  });
  if (!newest) throw new Error(texts.deletedMeanwhile);
  return newest;
}

/**
 * Lists are merged as sets, and objects by their members.
 * @param {Values} shown what the form had at first
 * @param {Values} typed what it has now
 * @param {Values} newest what the server has now
 * @returns {Values} only the fields that the user changed
 * @throws {Error} if somebody else has changed the same value differently
 */
export function changesOf(shown, typed, newest) {
  /** @type {Values} */
  const body = {};
  for (const { name, kind, before, after } of compare(shown, typed)) {
    if (kind === 'same') continue;
    if (Array.isArray(after)) {
      const kept = (newest[name] ?? []).filter(
        (/** @type {any} */ one) => after.includes(one) || !before.includes(one),
      );
      body[name] = [...new Set([...kept, ...after.filter((one) => !before.includes(one))])];
    } else if (typeof after === 'object') {
      const { values, conflicts } = merge(before, after, newest[name] ?? {});
      if (conflicts.length) throw new Error(texts.changedMeanwhile(conflicts[0]));
      body[name] = values;
    } else {
      if (!isEqual(newest[name], before) && !isEqual(newest[name], after))
        throw new Error(texts.changedMeanwhile(name));
      body[name] = after;
    }
  }
  return body;
}
