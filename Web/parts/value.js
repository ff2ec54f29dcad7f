// <coffer-value>: a value that enters the page only when somebody asks to see it.

import { h, listen } from '../lib/dom.js';
import { asText, typeOf } from '../lib/json.js';
import { signal } from '../lib/signals.js';
import { texts } from '../texts.js';
import { button } from './fields.js';
import { pagedText } from './pager.js';

/** The number of dots says nothing about the length of the value. */
export const dots = () => h('span', { class: 'dots', role: 'img', 'aria-label': texts.value.masked }, '••••••••••••');

/** A text of several lines, such as a key, usually ends with one line break. @param {string} text */
export const withoutUsualEnd = (text) => (/\S\r?\n.*\S/.test(text) ? text.replace(/\r?\n$/, '') : text);

/** Nobody sees white space at an end, whether the value is masked or not. @param {string} text */
function paddingBadge(text) {
  const { blank, leading, lineBreak, trailing } = texts.value.padding;
  const label =
    text === text.trim()
      ? ''
      : !text.trim()
        ? blank
        : [
            text !== text.trimStart() && leading,
            text !== text.trimEnd() && (text.endsWith('\n') ? lineBreak : trailing),
          ]
            .filter(Boolean)
            .join(', ');
  const bare = withoutUsualEnd(text);
  return label && h('span', { class: bare === bare.trim() ? 'badge' : 'badge warning' }, label);
}

export class Value extends HTMLElement {
  #value = /** @type {any} */ ('');
  #isShown = false;
  #mask = () => this.show(false);

  connectedCallback() {
    addEventListener('coffer-mask', this.#mask);
    this.#draw();
  }

  disconnectedCallback() {
    removeEventListener('coffer-mask', this.#mask);
  }

  /** @param {any} value */
  set value(value) {
    this.#value = value;
    this.#draw();
  }

  get text() {
    return asText(this.#value);
  }

  get isShown() {
    return this.#isShown;
  }

  /** @param {boolean} isShown */
  show(isShown) {
    this.#isShown = isShown;
    this.#draw();
    this.dispatchEvent(new Event('change'));
  }

  #draw() {
    const type = typeOf(this.#value);
    const shown = () =>
      this.#value === '' ? h('span', { class: 'shown muted' }, texts.value.empty) : pagedText(this.text);
    this.replaceChildren(
      this.#isShown || this.#value === '' ? shown() : dots(),
      type === 'string' ? '' : h('span', { class: 'badge' }, texts.value.types[type]),
      type === 'string' ? paddingBadge(this.#value) : '',
    );
  }
}

if (!customElements.get('coffer-value')) customElements.define('coffer-value', Value);

/** @param {any} value */
export function maskedValue(value) {
  const element = /** @type {Value} */ (document.createElement('coffer-value'));
  element.value = value;
  return element;
}

/** Whether a group of values is shown. The end of the session hides them. @param {boolean} [atFirst] */
export function shownSignal(atFirst = false) {
  const areShown = signal(atFirst);
  listen(window, 'coffer-mask', () => (areShown.value = false));
  return areShown;
}

/** @param {import('../lib/signals.js').Signal<boolean>} areShown */
export const showButton = (areShown) =>
  button(
    () => (areShown.value ? texts.value.hideAll : texts.value.showAll),
    () => (areShown.value = !areShown.peek()),
  );
