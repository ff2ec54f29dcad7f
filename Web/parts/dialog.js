// Dialogs. The browser keeps the focus inside and gives it back afterwards.

import { h } from '../lib/dom.js';
import { scoped } from '../lib/signals.js';
import { texts } from '../texts.js';

/** @typedef {import('../lib/dom.js').Child} Child */

/**
 * Opens a dialog, and returns when it is closed.
 * @template T
 * @param {string} title
 * @param {(close: (result?: T) => void) => Child} content
 * @param {{ kind?: string, isFirm?: boolean }} [options] a firm dialog does not close with Esc
 * @returns {Promise<T | undefined>}
 */
export function openDialog(title, content, { kind = '', isFirm = false } = {}) {
  return new Promise((resolve) => {
    /** @type {T | undefined} */
    let result;
    /** @type {Set<Node>} */
    const edited = new Set();
    const close = (/** @type {T | undefined} */ value) => {
      result = value;
      element.close();
    };
    const [element, end] = scoped(() =>
      h(
        'dialog',
        {
          class: kind,
          'aria-label': title,
          oninput: (/** @type {{ target: Node }} */ { target }) => {
            edited.add(target);
          },
          // A link such as "Why?" leads to another page.
          onclick: (/** @type {any} */ event) => {
            if (!kind.includes('finder') && event.target.closest('a[href]:not([download])')) close(undefined);
          },
          oncancel: (/** @type {Event} */ event) => {
            // Once a result has replaced the form, there is nothing to discard.
            const isEdited = [...edited].some((input) => input.isConnected) && !kind.includes('finder');
            const question = isEdited
              ? texts.discard.question
              : element.querySelector('[data-shown-once]') && texts.discard.once;
            if (isFirm || (question && !globalThis.confirm(question))) event.preventDefault();
          },
          onclose: () => {
            end();
            element.remove();
            resolve(result);
          },
        },
        h('div', { class: 'stack' }, !kind.includes('finder') && h('h2', null, title), content(close)),
      ),
    );
    document.body.append(element);
    element.showModal();
  });
}
