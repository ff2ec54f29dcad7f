// A part of a page that loads by itself, so that a slow or failed request holds up no other part.

import { h } from '../../lib/dom.js';
import { untracked } from '../../lib/signals.js';
import { live } from '../live.js';
import { loadContent } from '../states.js';

/** @typedef {import('../../lib/dom.js').Child} Child */

/**
 * @template T
 * @param {(signal: AbortSignal) => Promise<T>} load
 * @param {(data: T) => Child} draw
 * @param {Child} [placeholder] until the data is there
 */
export function loaded(load, draw, placeholder) {
  const content = loadContent(load, draw);
  return h('div', { class: 'contents', 'aria-busy': () => !content.value && 'true' }, () =>
    content.value ? untracked(content.value) : placeholder,
  );
}

/**
 * The same for state that changes while the page is open.
 * @template T
 * @param {(signal: AbortSignal) => Promise<T>} load
 * @param {(data: T, readAt: { value: number }) => Child} draw
 * @param {{ placeholder?: Child, interval?: number }} [options]
 */
export const followed = (load, draw, { placeholder, interval } = {}) =>
  loaded(
    load,
    (first) => {
      const { problem, part, readAt } = live(first, load, interval);
      return [
        problem,
        part(
          (data) => data,
          (data) => draw(data, readAt),
        ),
      ];
    },
    placeholder,
  );
