// The input for one field, chosen by its type.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { isEqual } from '../../lib/json.js';
import { effect, signal } from '../../lib/signals.js';
import { forms as t } from '../../texts/forms.js';
import { checkboxes } from '../choices.js';
import { button, check, field as labelled, select } from '../fields.js';
import { namePicker, namesAt } from '../name-picker.js';
import { labelOf } from './labels.js';
import { textOf, valueOf } from './typed-text.js';
import { nameAmong } from './values.js';

/** @typedef {import('./values.js').Field} Field */
/**
 * @typedef {object} Control
 * @property {HTMLElement} element
 * @property {() => import('./values.js').Json | undefined} value Exactly the initial value while the input is as it
 *   was. Throws a `FieldError` if the text does not have the field's type.
 */
/**
 * @typedef {object} Setting
 * @property {any} initial Its type is that of the field. Undefined if it is unknown.
 * @property {() => string} error
 * @property {string} mount
 * @property {'kept' | 'needed'} [stored] For a secret that the server may have: what a write without it does.
 */
/** @typedef {Setting & { label: string, hint: import('../../lib/dom.js').Child }} Parts */

const PLAIN = { autocomplete: 'off', spellcheck: 'false', autocapitalize: 'none' };

/** @param {Field} field @param {Setting} setting @returns {Control} */
export function controlFor(field, setting) {
  const hint = [
    field.help.split('`').map((part, index) => (index % 2 ? h('code', null, part) : part)),
    field.type === 'map' && ` ${t.mapHint}`,
  ];
  const control = drawerOf(field, setting)(field, { ...setting, label: field.label ?? labelOf(field.name), hint });
  control.element.dataset.field = field.name;
  if (field.shortcuts) inputOf(control).after(shortcuts(field.shortcuts, control));
  if (field.isRequired && setting.stored !== 'kept' && !(field.isDesigned && field.among))
    inputOf(control).setAttribute('aria-required', 'true');
  return control;
}

/** @param {Control} control */
export const inputOf = ({ element }) =>
  /** @type {HTMLElement} */ (element.querySelector('input, select, textarea') ?? element);

/** @param {string[]} values @param {Control} control */
function shortcuts(values, control) {
  const take = (/** @type {string} */ value) =>
    Object.assign(inputOf(control), { value }).dispatchEvent(new Event('input', { bubbles: true }));
  return h(
    'div',
    { class: 'row' },
    values.map((value) => button(value, () => take(value))),
  );
}

/** @param {Field} field @param {Setting} setting @returns {(field: Field, parts: Parts) => Control} */
function drawerOf({ type, choices, among, isSecret }, { initial }) {
  if (type === 'flag') return initial === undefined ? choice : flag;
  if (type === 'list') return names;
  if (type === 'texts') return severalTexts;
  if (isSecret) return secret;
  return choices || among ? choice : text;
}

/** @param {Field} field @param {string} mount */
const suggestionsFor = (field, mount) =>
  field.namesAt ? namesAt(field.namesAt.replace('{mount}', () => mount)) : undefined;

/** @param {Field} _field @param {Parts} parts @returns {Control} */
function flag(_field, { label, hint, error, initial }) {
  const control = h('input', { type: 'checkbox', checked: initial });
  const element = labelled(label, { control, hint, error });
  element.classList.add('flag');
  return { element, value: () => control.checked };
}

/** @param {Field} field @param {Parts} parts @returns {Control} */
function choice(field, { label, hint, error, initial }) {
  /** @type {(string | boolean | undefined)[]} */
  const offered = field.among?.map(([id]) => id) ?? field.choices ?? [true, false];
  const values = offered.includes(initial) ? offered : [initial, ...offered];
  const control = select(
    values.map((value) => [
      String(value ?? ''),
      typeof value === 'boolean' ? t.flag(value) : value ? (nameAmong(field, value) ?? value) : t.notSet,
    ]),
  );
  const box = /** @type {HTMLSelectElement} */ (control);
  box.selectedIndex = values.indexOf(initial);
  const element = labelled(label, { control, hint, error });
  element.classList.toggle('short', !field.among);
  return { element, value: () => values[box.selectedIndex] };
}

/** @param {Field} field @param {Parts} parts @returns {Control} */
function names(field, { label, hint, error, initial, mount }) {
  const isAny = signal(Boolean(field.anyLabel) && isEqual(initial, ['*']));
  const options = { chosen: isAny.peek() ? [] : initial, hint, error };
  const among = field.among?.filter(([id]) => !field.unoffered?.has(id) || options.chosen?.includes(id));
  const { element, values } =
    field.isDesigned && among
      ? checkboxes(label, among, options)
      : namePicker(label, { ...options, choices: among ?? suggestionsFor(field, mount) });
  const input = element.querySelector('input[list]');
  input?.setAttribute('placeholder', field.example ?? t.listHint);
  if (field.anyLabel) {
    input?.after(check(field.anyLabel, { checked: isAny.peek(), oninput: () => (isAny.value = !isAny.peek()) }));
    effect(() => void element.classList.toggle('any', isAny.value));
  }
  const current = () => (isAny.peek() ? ['*'] : values());
  const first = current();
  return { element, value: () => (isEqual(current(), first) ? initial : current()) };
}

/** @param {Field} field @param {Parts} parts @returns {Control} */
function severalTexts({ isLong, name: key }, { label, hint, error, initial }) {
  /** @type {HTMLTextAreaElement[]} */
  const inputs = [];
  const another = (value = '') => {
    const name = inputs.length > 0 && `${label} ${inputs.length + 1}`;
    const input = h('textarea', {
      ...PLAIN,
      value,
      class: isLong && 'long',
      placeholder: !name && t.examples[key],
      'aria-label': name,
    });
    inputs.at(-1)?.after(input);
    inputs.push(input);
    return input;
  };
  const element = labelled(label, { control: another(initial?.[0]), hint, error });
  for (const value of initial?.slice(1) ?? []) another(value);
  element.append(
    h(
      'div',
      null,
      button(t.add, () => another().focus(), { kind: 'quiet', icon: icon('plus'), name: t.addTo(label) }),
    ),
  );
  const values = () => inputs.map(({ value }) => value).filter((value) => value.trim());
  const first = values();
  return { element, value: () => (isEqual(values(), first) ? initial : values()) };
}

/** @param {Field} field @param {Parts} parts @returns {Control} */
function secret(field, { label, hint, error, initial, stored }) {
  const attributes = { ...PLAIN, value: textOf(field, initial), placeholder: stored && t.stored[stored] };
  // An input for passwords would drop the line breaks of a key.
  const control = field.isLong
    ? h('textarea', { ...attributes, class: 'long masked' })
    : h('input', { ...attributes, type: 'password', autocomplete: 'new-password' });
  const element = labelled(label, { control, hint, error });
  let isRemoved = false;
  const onchange = () => (control.disabled = isRemoved = !isRemoved);
  if (stored && !field.isRequired && field.isRemovable !== false) element.append(check(t.removeSecret, { onchange }));
  return { element, value: () => (isRemoved ? '' : control.value ? valueOf(field, control.value) : undefined) };
}

/** @param {Field} field @param {Parts} parts @returns {Control} */
function text(field, { label, hint, error, initial, mount }) {
  const value = textOf(field, initial);
  const isLong = field.isLong || field.type === 'map' || field.type === 'json' || value.includes('\n');
  const placeholder =
    (typeof field.default === 'number' && textOf(field, field.default)) ||
    (field.example ?? t.examples[field.name] ?? t.examples[field.type]);
  const control = isLong
    ? h('textarea', { ...PLAIN, value, placeholder, class: 'long' })
    : h('input', { ...PLAIN, value, placeholder, type: 'text' });
  const element = labelled(label, { control, hint, error });
  element.classList.toggle('short', field.type === 'duration' || field.type === 'number');
  suggestionsFor(field, mount)?.then(
    (found) => {
      const id = `${control.id}-names`;
      control.setAttribute('list', id);
      element.append(
        h(
          'datalist',
          { id },
          found?.map(([name]) => h('option', { value: name })),
        ),
      );
    },
    // A name can be typed without suggestions.
    () => {},
  );
  const first = control.value;
  return { element, value: () => (control.value === first ? initial : valueOf(field, control.value)) };
}
