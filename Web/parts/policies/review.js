// The frame of an answer about access: who may ask, and what the answer cannot know.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { may } from '../../lib/rights.js';
import { signal, untracked } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { access } from '../../texts/access.js';
import { bullets } from '../page.js';
import { failure, message } from '../states.js';

/** @typedef {import('../../lib/dom.js').Child} Child */
/** @typedef {{ gaps: string[], caveats: string[] }} Review */

const t = access.review;

/** @param {string} policy */
export const holdersPath = (policy) => `sys/policies/holders/${policy}`;

/**
 * @template {Review} T
 * @param {string} path
 * @param {Record<string, string>} [query]
 * @returns {Promise<T | null>} null if the person may not ask
 */
export async function readReview(path, query) {
  return (await may(path, true, 'read')) ? (await read(path, { query })).data : null;
}

/**
 * Loads an answer and draws it. An answer that is missing or incomplete never looks like "nobody".
 * @template {Review} T
 * @param {{ path: string, query?: Record<string, string>, forbidden: string }} question
 * @param {(answer: T, reload: () => Promise<void>) => Child} draw
 */
export function review({ path, query, forbidden }, draw) {
  const content = signal(/** @type {() => Child} */ (() => h('p', { class: 'muted', role: 'status' }, texts.loading)));
  const load = async () => {
    try {
      const answer = /** @type {T | null} */ (await readReview(path, query));
      content.value = () =>
        answer
          ? [gapsOf(answer), draw(answer, load), caveatsOf(answer)]
          : message('info', forbidden, ' ', t.needs(path));
    } catch (error) {
      content.value = () => failure(error, load);
    }
  };
  void load();
  return h('div', { class: 'stack review' }, () => untracked(content.value));
}

/** @param {Review} answer */
export const gapsOf = ({ gaps }) => gaps.length > 0 && message('warning', h('b', null, t.incomplete), bullets(gaps));

/** @param {Review} answer */
export const caveatsOf = ({ caveats }) =>
  h('details', { class: 'muted' }, h('summary', null, t.caveats), bullets(caveats));
