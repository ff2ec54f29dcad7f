// Dialogs. The browser keeps the focus inside and gives it back afterwards.

import { draftIn, h, listen } from '../lib/dom.js';
import { scoped } from '../lib/signals.js';
import { texts } from '../texts.js';

/** @typedef {import('../lib/dom.js').Child} Child */

/**
 * Opens a dialog, and returns when it is closed. Esc and links ask first if it has a draft.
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
    let isClosed = false;
    let mustReopen = false;
    const close = (/** @type {T | undefined} */ value) => {
      [result, isClosed] = [value, true];
      element.close();
    };
    const dismiss = async (/** @type {Event} */ event) => {
      event.preventDefault();
      const draft = draftIn(element);
      if (!isFirm && (!draft || (await mayDiscard(draft)))) close(undefined);
    };
    // A page can refuse the event `cancel` only once in a row, but the key every time.
    const escape = (/** @type {KeyboardEvent} */ event) => {
      if (event.key !== 'Escape' || event.defaultPrevented || event.isComposing) return;
      const isOnTop = [...document.querySelectorAll('dialog[open]')].at(-1) === element;
      if (isOnTop && !element.querySelector('.menu')) void dismiss(event);
    };
    // A link such as "Why?" leads to another page.
    const follow = async (/** @type {MouseEvent} */ event) => {
      const link = /** @type {Element} */ (event.target).closest('a');
      if (!link?.href || link.download || link.target || event.ctrlKey || event.metaKey || isClosed) return;
      const draft = draftIn(element);
      if (!draft) return close(undefined);
      event.preventDefault();
      if (!(await mayDiscard(draft))) return;
      close(undefined);
      link.click();
    };
    const [element, end] = scoped(() => {
      listen(document, 'keydown', escape);
      return h(
        'dialog',
        {
          class: kind,
          'aria-label': title,
          onclick: follow,
          // A phone's Back button. The event of a file input bubbles up to here, too.
          oncancel: (/** @type {Event} */ event) => {
            if (event.target !== element) return;
            if (event.cancelable) void dismiss(event);
            else mustReopen = isFirm || draftIn(element) !== undefined;
          },
          onclose: () => {
            if (mustReopen && !isClosed) {
              mustReopen = false;
              return element.showModal();
            }
            end();
            element.remove();
            resolve(result);
          },
        },
        h('div', { class: 'stack' }, !kind.includes('finder') && h('h2', null, title), content(close)),
      );
    });
    document.body.append(element);
    element.showModal();
  });
}

/**
 * Asks before a draft is lost. Esc and Enter keep it.
 * @param {'shownOnce' | 'edited'} [draft]
 * @returns {Promise<boolean | undefined>}
 */
export function mayDiscard(draft = 'edited') {
  const { title, text, action } = draft === 'edited' ? texts.discard : texts.shownOnce;
  return openDialog(title, (close) => [
    h('p', null, text),
    h(
      'div',
      { class: 'row' },
      h('button', { class: 'button primary danger', onclick: () => close(true) }, action),
      h('button', { class: 'button', autofocus: true, onclick: () => close(false) }, texts.cancel),
    ),
  ]);
}
