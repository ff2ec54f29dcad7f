// Compares what a guide needs with what the server has.

import { ApiError } from '../../lib/api.js';
import { rights } from '../../lib/rights.js';
import { guides } from '../../texts/guides.js';

/** @typedef {import('../../lib/rights.js').Needs[string]} Need */
/** @typedef {import('../../lib/json.js').Json} Json */
/**
 * @typedef {object} Item One thing that a guide needs.
 * @property {string} kind
 * @property {string} name
 * @property {string} [detail]
 * @property {boolean} [isLast] It cannot be taken back, so it waits until the test has passed.
 * @property {string} [page] where people can change it
 * @property {Need[]} reads
 * @property {Need[]} writes
 * @property {(written: Written) => Promise<Status>} inspect fails if something unusable is in its place
 * @property {(written: Written) => Promise<unknown>} create
 * @property {(written: Written) => Promise<unknown>} [undo] Takes back what `create` has done, also a part of it. It
 *   fails if somebody else has changed or used that.
 * @property {() => Promise<import('../ownership/owners.js').Write>} [change] what `create` writes, if files can own it
 */
/**
 * @typedef {object} Status
 * @property {'missing' | 'extend' | 'correct' | 'present' | 'different' | 'forbidden' | 'failed'} state
 * @property {string[]} [notes]
 */
/** @typedef {Status & { item: Item }} Entry */
/**
 * What this run of a guide has written, by path. It may correct these objects while nobody else has changed them.
 * @typedef {Map<string, { sent: Json, stored: Json }>} Written
 */

/** @param {Status} status */
export const isPending = ({ state }) => ['missing', 'extend', 'correct'].includes(state);

/** The status of something that exists. @param {string[]} differences @returns {Status} */
export const existing = (differences) => ({ state: differences.length ? 'different' : 'present', notes: differences });

/** A sentence for each right that the person lacks. @param {Need[]} needs */
export async function lacking(needs) {
  const can = await rights(Object.fromEntries(needs.entries()));
  return needs.filter((_, index) => !can[index]).map(([path, capability]) => guides.review.needs(capability, path));
}

/** Changes nothing. @param {Item[]} items @param {Written} written @returns {Promise<Entry[]>} */
export async function inspect(items, written) {
  // One request for all rights.
  await lacking(items.flatMap(({ reads, writes }) => [...reads, ...writes]));
  /** @type {Entry[]} */
  const entries = [];
  // In order, because paths in a mount of another type mean something else.
  for (const item of items) entries.push({ item, ...(await statusOf(item, written)) });
  return entries;
}

/** @param {Item} item @param {Written} written @returns {Promise<Status>} */
async function statusOf(item, written) {
  const unreadable = await lacking(item.reads);
  if (unreadable.length) return { state: 'forbidden', notes: unreadable };
  const status = await item.inspect(written);
  const unwritable = isPending(status) ? await lacking(item.writes) : [];
  return unwritable.length ? { state: 'forbidden', notes: unwritable } : status;
}

/** False if the server has refused the request, so that what is there now is somebody else's. @param {unknown} error */
export const mayHaveWorked = (error) => error instanceof ApiError && (error.status === 0 || error.status >= 500);
