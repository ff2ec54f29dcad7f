// A part of a page that loads its own data.

import { h } from '../../lib/dom.js';
import { signal, untracked } from '../../lib/signals.js';
import { failure } from '../states.js';

/** @typedef {import('../../lib/dom.js').Child} Child */

/**
 * @template T
 * @param {() => Promise<T>} load
 * @param {(data: T, reload: () => Promise<void>) => Child} draw
 */
export function loaded(load, draw) {
  const content = signal(/** @type {() => Child} */ (() => h('div', { class: 'skeleton' })));
  const reload = async () => {
    content.value = await load().then(
      (data) => () => draw(data, reload),
      (error) => () => failure(error, reload),
    );
  };
  void untracked(reload);
  return h('div', { class: 'stack loaded' }, () => untracked(content.value));
}
