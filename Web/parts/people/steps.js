// The steps of a task. A step without a response may have been made, so the server is asked before anything is undone.

import { remove } from '../../lib/api.js';
import { people } from '../../texts/people.js';
import { errorText } from '../fields.js';
import { stored } from '../guides/items.js';
import { mayHaveWorked } from '../guides/plan.js';

/** @typedef {(cause: unknown) => Promise<string | void>} Undo It returns a sentence about what it leaves. */
/** @typedef {() => Promise<Undo>} Step */

const t = people.edits;

/** A step may have been made, and would need the steps before it. So they stay. */
export class Unsettled extends Error {
  /** @param {unknown} cause */
  constructor(cause) {
    super(t.unsettled, { cause });
  }
}

/**
 * Awaits a write. Without a response, its effect decides.
 * @template T
 * @param {Promise<T>} request
 * @param {() => Promise<T | false | null>} findEffect
 * @returns {Promise<T>}
 */
export async function settled(request, findEffect) {
  try {
    return await request;
  } catch (error) {
    if (!mayHaveWorked(error)) throw error;
    const effect = await findEffect().catch(() => Promise.reject(new Unsettled(error)));
    if (effect) return effect;
    throw error;
  }
}

/** @param {string} path @returns {Promise<string[]>} the server's warnings */
export const settledRemoval = (path) =>
  settled(
    remove(path).then(({ warnings }) => warnings),
    async () => !(await stored(path)) && [],
  );

/**
 * Creates what a later step refers to by its name. If that step has had no response, it can still arrive, and the
 * name would then give access to whatever is created under it next. So the object stays in that case.
 * @param {string} path
 * @param {() => Promise<unknown>} send
 * @param {(found: Record<string, any>) => boolean} isOwn
 * @returns {Step}
 */
export const creation = (path, send, isOwn) => async () => {
  await settled(send(), () => stored(path).then((found) => found && isOwn(found)));
  return async (cause) => (mayHaveWorked(cause) ? t.stays(path) : void (await settledRemoval(path)));
};

/** Makes all steps, or none. @param {Step[]} steps */
export async function allOrNothing(steps) {
  const undoing = [];
  try {
    for (const step of steps) undoing.unshift(await step());
  } catch (error) {
    if (undoing.length === 0 || error instanceof Unsettled) throw error;
    const left = [];
    for (const undo of undoing)
      left.push(await undo(error).catch(() => Promise.reject(new Error(t.halfDone(errorText(error))))));
    const notes = left.filter(Boolean);
    throw new Error(notes.length ? [errorText(error), ...notes].join(' ') : t.undone(errorText(error)), {
      cause: error,
    });
  }
}
