// The fields of a guide and their answers. Those that are not secret survive a reload of the tab.

import { h } from '../../lib/dom.js';
import { identify, person } from '../../lib/session.js';
import { effect, onEnd, signal, untracked } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { guides } from '../../texts/guides.js';
import { field, select } from '../fields.js';
import { FieldError } from '../forms/values.js';
import { namePicker, policyNames } from '../name-picker.js';
import { RULES, itemsOf } from './rules.js';

/** @typedef {Record<string, string>} Answers */
/** @typedef {{ label: string, hint?: string, example?: string, choices?: Record<string, string> }} Wording */

/** @param {HTMLElement} control */
function reveal(control) {
  control.closest('details')?.setAttribute('open', '');
  control.focus();
  control.scrollIntoView({ block: 'center' });
}

export class Questions {
  /** @type {Map<string, import('../../lib/signals.js').Signal<string>>} */
  #answers = new Map();
  /** @type {Set<string>} */
  #secrets = new Set();
  /** Each field on the page, and what shows and returns its error. @type {Map<HTMLElement, () => string>} */
  #checks = new Map();
  /** What shows an error at each field on the page. @type {Map<string, (text: string) => void>} */
  #errors = new Map();
  /** @type {Record<string, Wording>} */
  #wording;
  /** @type {string} */
  #storageKey;

  /** @param {import('./guide-cards.js').GuideId} id @param {Answers} defaults never secrets */
  constructor(id, defaults) {
    this.#wording = { ...guides.fields, ...guides[id].fields };
    this.#storageKey = `coffer.guide.${id}`;
    const stored = JSON.parse(sessionStorage.getItem(this.#storageKey) ?? 'null');
    /** @type {Answers} */
    const earlier = stored?.who === identify(person.peek()) ? stored.answers : {};
    for (const [name, value] of Object.entries({ ...defaults, ...earlier })) this.answer(name).value = value;
  }

  /** @param {string} name */
  answer(name) {
    const answer = this.#answers.get(name) ?? signal('');
    this.#answers.set(name, answer);
    return answer;
  }

  /** @returns {Answers} */
  get answers() {
    return Object.fromEntries([...this.#answers].map(([name, answer]) => [name, answer.peek()]));
  }

  /** Whether leaving the page would lose an answer. */
  get hasSecrets() {
    return [...this.#secrets].some((name) => this.answer(name).peek());
  }

  /** Stores the answers if all fields on the page are valid. Otherwise, it leads to a wrong one. */
  accept() {
    const [wrong] = [...this.#checks].filter(([, check]) => check()).map(([control]) => control);
    if (wrong) {
      reveal(wrong);
      return false;
    }
    const answers = Object.fromEntries(Object.entries(this.answers).filter(([name]) => !this.#secrets.has(name)));
    sessionStorage.setItem(this.#storageKey, JSON.stringify({ who: identify(person.peek()), answers }));
    return true;
  }

  /** Shows an error at its field, or throws it again if that is not on the page. @param {unknown} error */
  blame(error) {
    const show = error instanceof FieldError && this.#errors.get(error.field);
    if (!show) throw error;
    show(error.message);
  }

  forget() {
    sessionStorage.removeItem(this.#storageKey);
  }

  /**
   * @param {string} name
   * @param {{ rule?: keyof typeof RULES, isOptional?: boolean, isSecret?: boolean, suggestion?: string,
   *   objection?: () => string | false }} [options] Secrets are not trimmed. `objection` compares with other answers.
   */
  text(name, { rule, isOptional = false, isSecret = false, suggestion, objection } = {}) {
    const { label, hint, example } = this.#wording[name];
    const [answer, error] = [this.answer(name), signal('')];
    if (isSecret) this.#secrets.add(name);
    if (suggestion && !answer.peek()) answer.value = suggestion;
    const isLong = rule === 'certificate';
    /** @type {HTMLInputElement | HTMLTextAreaElement} */
    const control = h(isLong ? 'textarea' : 'input', {
      ...(isLong ? { class: 'mono' } : { type: isSecret ? 'password' : 'text' }),
      value: answer.peek(),
      placeholder: example && guides.example(example),
      autocomplete: isSecret ? 'new-password' : 'off',
      spellcheck: 'false',
      autocapitalize: 'none',
      'aria-required': String(!isOptional),
      oninput: () => take(),
      onchange: () => take(),
      onpaste: (/** @type {ClipboardEvent} */ event) => {
        // An input would join the lines, and nobody sees that in a masked one.
        if (!isSecret || !/[\r\n]/.test(event.clipboardData?.getData('text').trim() ?? '')) return;
        event.preventDefault();
        error.value = guides.oneLine;
      },
    });
    const take = () => {
      answer.value = isSecret ? control.value : control.value.trim();
      error.value = '';
    };
    const problem = () => {
      const value = answer.peek();
      if (!value && !isOptional) return texts.errors.missing(label);
      return value && rule && !RULES[rule].test(value) ? guides.rules[rule] : objection?.() || '';
    };
    this.#checks.set(control, () => (error.value = problem()));
    this.#errors.set(name, (text) => {
      error.value = text;
      reveal(control);
    });
    onEnd(() => {
      this.#checks.delete(control);
      this.#errors.delete(name);
    });
    return field(label, { control, hint, error: () => error.value });
  }

  /** The first choice is the default. @param {string} name */
  choice(name) {
    const { label, hint, choices = {} } = this.#wording[name];
    const answer = this.answer(name);
    if (!answer.peek()) answer.value = Object.keys(choices)[0];
    const control = select(Object.entries(choices), { value: answer.peek() });
    control.addEventListener('change', () => (answer.value = control.value));
    return field(label, { control, hint });
  }

  /** @param {string} name */
  policies(name) {
    const { label, hint } = this.#wording[name];
    const answer = this.answer(name);
    const picker = untracked(() => namePicker(label, { chosen: itemsOf(answer.peek()), choices: policyNames(), hint }));
    effect(() => {
      answer.value = picker.values().join(',').toLowerCase();
    });
    return picker.element;
  }
}

/** Two fields side by side. @param {...HTMLElement} fields */
export const pair = (...fields) => h('div', { class: 'pair' }, fields);

/** Fields whose defaults suit most people. @param {...import('../../lib/dom.js').Child} fields */
export const more = (...fields) =>
  h('details', { class: 'fold' }, h('summary', null, guides.more), h('div', { class: 'stack' }, fields));
