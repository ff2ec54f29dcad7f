// The inputs for a secret's fields: one row each, or all of them as JSON.

import { each, h, listen } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { asText, parse, typeOf } from '../../lib/json.js';
import { signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { secrets } from '../../texts/secrets.js';
import { isMoreThanName, pastedFields, textOf } from './env-paste.js';
import { button, errorBox } from '../fields.js';
import { message } from '../states.js';

/**
 * @typedef {{ id: number, name: string, text: string, type: string, isNew: boolean }} Row `type` is the JSON type of
 *   the first value.
 */

const t = secrets.edit;

export class SecretFields {
  #next = 0;
  #areShown = signal(false);
  /** What became of the last pasted file. */
  #pasted = signal(/** @type {{ count?: number, notes?: string[], error?: unknown } | null} */ (null));
  rows = signal(/** @type {Row[]} */ ([]));
  /** Changes with every key, for those who want to know whether there is something to save. */
  edits = signal(0);

  /** @param {Record<string, any>} values */
  constructor(values) {
    this.replace(values);
    if (!this.rows.peek().length) this.add();
    listen(window, 'coffer-mask', () => (this.#areShown.value = false));
  }

  /** @param {Record<string, any>} values */
  replace(values) {
    this.rows.value = Object.entries(values).map(([name, value]) =>
      this.#row(name, asText(value), typeOf(value), false),
    );
  }

  /** @param {string} name @param {string} text @param {string} type @param {boolean} isNew @returns {Row} */
  #row(name, text, type, isNew) {
    this.#next += 1;
    return { id: this.#next, name, text, type, isNew };
  }

  add() {
    this.rows.value = [...this.rows.peek(), this.#row('', '', 'string', true)];
  }

  /**
   * What is in the inputs.
   * @returns {Record<string, any>}
   */
  read() {
    /** @type {[string, any][]} */
    const values = [];
    for (const { name, text, type } of this.rows.peek()) {
      if (!name && !text) continue;
      if (!name) throw new Error(t.noName);
      if (values.some(([other]) => other === name)) throw new Error(t.twice(name));
      try {
        values.push([name, type === 'string' ? text : parse(text)]);
      } catch {
        throw new Error(t.noJSON(name, texts.value.types[type]));
      }
    }
    return Object.fromEntries(values);
  }

  render() {
    return h(
      'div',
      { class: 'stack' },
      () => this.#drawPasted(),
      h(
        'div',
        { class: 'values' },
        each(
          () => this.rows.value,
          ({ id }) => id,
          (row) => this.#draw(row),
        ),
      ),
      h(
        'div',
        { class: 'row' },
        button(
          t.add,
          () => {
            this.add();
            /** @type {HTMLElement | null} */ (document.querySelector('.value-row:last-of-type input'))?.focus();
          },
          { icon: icon('plus') },
        ),
        h(
          'button',
          {
            type: 'button',
            class: 'button',
            onclick: () => {
              this.#areShown.value = !this.#areShown.value;
            },
          },
          () => (this.#areShown.value ? texts.value.hideAll : texts.value.showAll),
        ),
      ),
    );
  }

  /** @param {Row} row */
  #draw(row) {
    const changed = () => {
      this.edits.value += 1;
    };
    const name = h('input', {
      value: row.name,
      'aria-label': t.name,
      placeholder: t.name,
      autocomplete: 'off',
      spellcheck: 'false',
      autocapitalize: 'none',
      oninput: (/** @type {any} */ event) => {
        row.name = event.target.value;
        changed();
      },
      onpaste: (/** @type {ClipboardEvent} */ event) => this.#paste(event, row),
      ondrop: (/** @type {DragEvent} */ event) => this.#paste(event, row),
    });
    const text = h('textarea', {
      value: row.text,
      rows: 1,
      autofocus: row.id === 1 && !row.isNew,
      'aria-label': t.valueOf(row.name),
      placeholder: t.value,
      autocomplete: 'off',
      spellcheck: 'false',
      autocapitalize: 'none',
      class: () => (this.#areShown.value ? 'mono' : 'mono masked'),
      oninput: (/** @type {any} */ event) => {
        row.text = event.target.value;
        changed();
      },
    });
    return h(
      'div',
      { class: 'value-row editing' },
      name,
      h(
        'div',
        { class: 'stack tight' },
        text,
        row.type !== 'string' && h('span', { class: 'hint' }, texts.value.types[row.type]),
      ),
      h(
        'div',
        { class: 'tools' },
        button(
          null,
          () => {
            this.rows.value = this.rows.peek().filter(({ id }) => id !== row.id);
            changed();
          },
          { kind: 'quiet', icon: icon('trash'), name: t.remove(row.name) },
        ),
      ),
    );
  }

  #drawPasted() {
    if (!this.#pasted.value) return null;
    const { count = 0, notes = [], error } = this.#pasted.value;
    if (error) return errorBox(error, secrets.paste.refused);
    const lines = [secrets.paste.done(count), ...notes].map((text) => h('div', null, text));
    return h('div', { role: 'status' }, message(notes.length ? 'warning' : 'info', ...lines));
  }

  /** The variables of a `.env` file become rows. @param {ClipboardEvent | DragEvent} event @param {Row} row */
  #paste(event, row) {
    const text = textOf(event);
    if (!isMoreThanName(text)) return;
    event.preventDefault();
    try {
      const { values, notes } = pastedFields(text);
      const rows = this.rows.peek().filter((other) => other !== row || row.name || row.text);
      const replaced = rows.filter(({ name, text }) => text && (values.get(name) ?? text) !== text);
      this.rows.value = [
        ...rows.filter(({ name }) => !values.has(name)),
        ...[...values].map(([name, text]) => this.#row(name, text, 'string', true)),
      ];
      this.edits.value += 1;
      this.#pasted.value = {
        count: values.size,
        notes: [...notes, ...replaced.map(({ name }) => secrets.paste.replaced(name))],
      };
    } catch (error) {
      this.#pasted.value = { error };
    }
  }
}
