// The input for a value of any length. A long one enters the text area only on request, and one part at a time.

import { h } from '../../lib/dom.js';
import { signal } from '../../lib/signals.js';
import { tools } from '../../texts/secret-tools.js';
import { button } from '../fields.js';
import { isLong, pager, partsOf } from '../pager.js';
import { withoutUsualEnd } from '../value.js';
import { textOf } from './env-paste.js';

const t = tools.long;

/** A text area knows only one kind of line break. @param {string} text */
const withLineFeeds = (text) => text.replace(/\r\n?/g, '\n');

/** @param {string} text */
const hasPadding = (text) => withoutUsualEnd(text) !== text.trim();

/**
 * @param {string} first
 * @param {(text: string) => void} changed gets the whole value
 * @param {Record<string, unknown>} attributes of the text area
 */
export function valueInput(first, changed, attributes) {
  const state = signal({ text: first, isInParts: false });
  const hasLostReturns = signal(false);
  const replace = (/** @type {string} */ text) => {
    changed(text);
    element.dataset.edited = '';
    state.value = { text, isInParts: false };
  };

  const area = (/** @type {string} */ text) => {
    const parts = partsOf(withLineFeeds(text));
    const index = signal(0);
    const isPadded = signal(hasPadding(text));
    const trim = () => {
      const parent = input.parentElement;
      replace(parts.join('').trim());
      parent?.querySelector('textarea')?.focus();
    };
    const insert = (/** @type {ClipboardEvent | DragEvent} */ event) => {
      const { value, selectionStart, selectionEnd } = input;
      const added = withLineFeeds(textOf(event));
      hasLostReturns.value = added !== textOf(event);
      const next = value.slice(0, selectionStart) + added + value.slice(selectionEnd);
      // A full part still has room for a short addition.
      if (!isLong(added) && partsOf(next).length <= 2) return;
      event.preventDefault();
      replace(parts.with(index.peek(), next).join(''));
    };
    /** @type {HTMLTextAreaElement} */
    const input = h('textarea', {
      autocomplete: 'off',
      spellcheck: 'false',
      autocapitalize: 'none',
      ...attributes,
      value: () => parts[index.value],
      onpaste: insert,
      ondrop: insert,
      oninput: () => {
        parts[index.peek()] = input.value;
        changed(parts.join(''));
        isPadded.value = hasPadding(parts.join(''));
      },
    });
    return [
      input,
      pager(index, parts.length),
      text.includes('\r') && h('span', { class: 'hint' }, t.lineBreaks),
      h(
        'div',
        { class: 'row', hidden: () => !isPadded.value },
        h('span', { class: 'hint caution' }, t.endsInSpace),
        button(t.trim, trim, { kind: 'quiet' }),
      ),
    ];
  };

  const content = () => {
    const { text, isInParts } = state.value;
    if (isInParts || !isLong(text)) return area(text);
    // Somebody who selects all and pastes must not replace one part without knowing it.
    return h(
      'div',
      { class: 'row' },
      h('span', { class: 'muted' }, t.size(text.length)),
      button(t.edit, () => (state.value = { text, isInParts: true })),
      button(t.clear, () => replace('')),
    );
  };
  const element = h(
    'div',
    { class: 'stack tight' },
    content,
    () => hasLostReturns.value && h('span', { class: 'hint caution', role: 'status' }, t.pastedReturns),
  );
  return element;
}
