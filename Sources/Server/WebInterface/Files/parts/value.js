// <coffer-value>: a value that enters the page only when somebody asks to see it.

import { h } from '../lib/dom.js';
import { asText, typeOf } from '../lib/json.js';
import { texts } from '../texts.js';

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
    const text = this.text;
    // The number of dots says nothing about the length of the value.
    this.replaceChildren(
      this.#isShown
        ? h(
            'span',
            { class: text ? 'shown' : 'shown muted', tabindex: text.length > 1000 ? 0 : null },
            text || texts.value.empty,
          )
        : h('span', { class: 'dots', role: 'img', 'aria-label': texts.value.masked }, '••••••••••••'),
      type === 'string' ? '' : h('span', { class: 'badge' }, texts.value.types[type]),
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
