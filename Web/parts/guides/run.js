// Creates the items of a guide, and removes them again after a failure.

import { isEqual } from '../../lib/json.js';
import { forgetRights } from '../../lib/rights.js';
import { guides } from '../../texts/guides.js';
import { errorText } from '../fields.js';
import { forgetMounts } from '../mounts/mounts.js';
import { isPending } from './plan.js';

/** @typedef {import('./plan.js').Item} Item */

const t = guides.review;

export class Run {
  /** @type {import('./plan.js').Written} */
  written = new Map();
  /** What the person has agreed to. @type {import('./plan.js').Entry[]} */
  reviewed = [];
  /** @type {Item | null} */
  failed = null;
  /** @type {Item[]} */
  #created = [];

  /**
   * Looks at each item again just before its turn, and stops at one that is not as the person has seen it.
   * @param {boolean} [isLast] whether to create the items that cannot be taken back, instead of the others
   * @returns {Promise<Item[]>} those that it has created
   */
  async create(isLast = false) {
    const made = [];
    try {
      for (const { item, state, notes = [] } of this.reviewed.filter(
        (entry) => Boolean(entry.item.isLast) === isLast,
      )) {
        this.failed = item;
        const now = await item.inspect(this.written);
        if (now.state === 'present') continue;
        if (now.state !== state || !isEqual(now.notes ?? [], notes)) throw new Error(t.changed(item.name));
        if (!isPending(now)) continue;
        if (!isLast) this.#created.push(item);
        await item.create(this.written);
        made.push(item);
      }
    } finally {
      forgetMounts();
      forgetRights();
    }
    this.failed = null;
    return made;
  }

  /** From now on, clients may depend on what this run has written. */
  keep() {
    this.#created = [];
    this.written.clear();
  }

  /**
   * Stops at the first item that has to stay, because that one needs those before it.
   * @returns {Promise<{ text: string, isComplete: boolean }>} the text is empty if there was nothing to remove
   */
  async undo() {
    if (this.#created.length === 0) return { text: '', isComplete: true };
    let obstacle = '';
    try {
      for (const item of this.#created.toReversed()) await item.undo?.(this.written);
    } catch (error) {
      obstacle = errorText(error);
    }
    forgetMounts();
    const gone = await Promise.all(
      this.#created.map((item) => item.inspect(this.written).then(isPending, () => false)),
    );
    this.#created = this.#created.filter((_, index) => !gone[index]);
    const left = new Set(this.#created.map(({ kind, name }) => `${kind} ${name}`));
    const isComplete = left.size === 0 && !obstacle;
    return { text: isComplete ? t.removed : t.leftOver([...left], obstacle), isComplete };
  }
}
