// A part of a page that loads by itself, so that a slow or failed request holds up no other part.

import { h } from '../../lib/dom.js';
import { onEnd, signal, untracked } from '../../lib/signals.js';
import { failure } from '../states.js';

/** @typedef {import('../../lib/dom.js').Child} Child */

/**
 * @template T
 * @param {(signal: AbortSignal) => Promise<T>} load
 * @param {(data: T) => Child} draw
 * @param {Child} [placeholder] until the data is there
 */
export function loaded(load, draw, placeholder) {
  const content = signal(/** @type {(() => Child) | null} */ (null));
  const leaving = new AbortController();
  onEnd(() => leaving.abort());
  const start = async () => {
    try {
      const data = await untracked(() => load(leaving.signal));
      content.value = () => draw(data);
    } catch (error) {
      content.value = () => failure(error, start);
    }
  };
  void start();
  return h('div', { class: 'contents', 'aria-busy': () => !content.value && 'true' }, () =>
    content.value ? untracked(content.value) : placeholder,
  );
}
