// Short news about what has worked. Errors and values never appear here.

import { h } from '../lib/dom.js';
import { texts } from '../texts.js';
import { button } from './fields.js';

const DURATION = 6000;
const MOST = 3;

/**
 * @param {string} text
 * @param {() => unknown} [undo]
 */
export function toast(text, undo) {
  let list = document.querySelector('.toasts');
  if (!list) {
    list = h('div', { class: 'toasts', role: 'status' });
    document.body.append(list);
  }
  const element = h(
    'div',
    { class: 'toast' },
    h('span', null, text),
    undo &&
      button(
        texts.undo,
        async () => {
          await undo();
          element.remove();
        },
        { kind: 'link' },
      ),
  );
  list.append(element);
  while (list.children.length > MOST) list.firstElementChild?.remove();
  const leave = () => (element.matches(':hover, :focus-within') ? setTimeout(leave, 1000) : element.remove());
  setTimeout(leave, DURATION);
}
