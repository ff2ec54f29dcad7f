// All inputs of a generated form: the usual ones and those with a value first, the others folded.

import { h } from '../../lib/dom.js';
import { isEqual } from '../../lib/json.js';
import { effect, signal, untracked } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { forms as t } from '../../texts/forms.js';
import { controlFor, inputOf } from './controls.js';
import { words } from './kinds.js';
import { labelOf } from './labels.js';
import { mayHaveSecret } from './update.js';
import { FieldError, isEmpty, isSet, nameAmong, NAME_FIELD, normalised, valuesIn } from './values.js';

/** @typedef {import('./values.js').Field} Field */
/** @typedef {import('./values.js').Values} Values */

/** A form without a list of usual fields shows this many. */
const FEW = 6;

/**
 * @param {import('./subject.js').Subject} subject
 * @param {{ usual?: string[], preset?: Values, omit?: string[] }} options
 */
export function inputsFor(subject, { usual = words(subject.kind.usual), preset = {}, omit = [] }) {
  const { fields, state, kind, data } = subject;
  const isNew = state === 'new';
  const stored = valuesIn(fields, data);
  const suggested = { ...(isNew && kind.initial), ...preset };
  const problem = signal(/** @type {FieldError | null} */ (null));
  /** Counts what the person has typed. */
  const edits = signal(0);

  const hasValue = (/** @type {Field} */ field) => isSet(field, stored[field.name]);
  const isLocked = (/** @type {Field} */ field) => !isNew && field.isFixed;
  const before = (/** @type {Field} */ field) =>
    field.isSecret || state === 'unread' ? undefined : (stored[field.name] ?? field.default);
  const initial = (/** @type {Field} */ field) =>
    suggested[field.name] === undefined || isLocked(field) ? before(field) : normalised(field, suggested[field.name]);

  const shown = fields
    .filter((field) => !omit.includes(field.name) && (hasValue(field) || !field.isObsolete))
    .filter((field) => !isLocked(field) || field.name in stored);
  const controls = new Map(
    shown.map((field) => {
      const control = controlFor(isLocked(field) ? { ...field, help: t.fixed, isRequired: false } : field, {
        initial: initial(field),
        mount: subject.mount.path,
        error: () => (problem.value?.field === field.name ? problem.value.message : ''),
        stored:
          !isNew && field.isSecret && mayHaveSecret(field, data) ? (subject.replaces ? 'needed' : 'kept') : undefined,
      });
      inputOf(control).toggleAttribute('disabled', !!isLocked(field));
      return [field.name, control];
    }),
  );
  const current = (/** @type {Field} */ field) => (controls.get(field.name)?.value ?? (() => initial(field)))();

  const [selectorName, variants = {}] = kind.variants ?? [];
  const selector = fields.find(({ name }) => name === selectorName);
  const ofVariants = Object.values(variants).flatMap((names) => words(names));
  const applies = (/** @type {Field} */ field) => {
    const variant = selector && ofVariants.includes(field.name) ? current(selector) : undefined;
    return variant === undefined || hasValue(field) || words(variants[String(variant)]).includes(field.name);
  };
  effect(() => {
    void edits.value;
    for (const field of shown) controls.get(field.name)?.element.toggleAttribute('hidden', !applies(field));
  });

  const first = new Set([
    ...shown.filter(({ name }) => name === NAME_FIELD),
    ...(usual.length ? usual.flatMap((name) => shown.filter((field) => field.name === name)) : shown.slice(0, FEW)),
    ...shown.filter((field) => field.isRequired || hasValue(field) || field.name in preset),
  ]);
  const others = shown.filter((field) => !first.has(field));
  const ofTokens = others.filter(({ name }) => subject.mount.path.startsWith('auth/') && name.startsWith('token_'));
  const grid = (/** @type {Field[]} */ some) =>
    h(
      'div',
      { class: 'fields' },
      some.map(({ name }) => controls.get(name)?.element),
    );
  const fold = (/** @type {string} */ title, /** @type {Field[]} */ some) =>
    some.length > 0 && h('details', { class: 'fold' }, h('summary', null, title), grid(some));
  const edited = () => (edits.value += 1);

  return {
    element: h(
      'fieldset',
      { class: 'stack', disabled: !subject.canWrite, hidden: shown.length === 0, oninput: edited, onchange: edited },
      grid([...first]),
      fold(t.tokenSettings, ofTokens),
      fold(
        t.moreSettings,
        others.filter((field) => !ofTokens.includes(field)),
      ),
    ),

    /** What differs from the stored values or the defaults. Reads signals. @returns {Values} @throws {FieldError} */
    changes() {
      void edits.value;
      /** @type {Values} */
      const changes = {};
      for (const field of fields.filter(applies)) {
        const value = untracked(() => current(field));
        const isExpected = isNew && (field.isRequired || field.name in preset);
        if (value !== undefined && (isExpected || !isEqual(value, before(field)))) changes[field.name] = value;
      }
      for (const { name, resetWith = '' } of isNew ? [] : fields) if (resetWith in changes) changes[name] ??= 0;
      return changes;
    },

    /** @param {Values} changes @throws {FieldError} */
    requireValid(changes) {
      for (const { name, problemOf } of fields) {
        const text = name in changes && problemOf?.(changes[name], { ...suggested, ...stored, ...changes });
        if (text) throw new FieldError(name, text);
      }
      for (const { name, label, isRequired, requiredWithout, type } of [...first].filter(applies)) {
        const isNeeded = isRequired || (isNew && requiredWithout && isEmpty(changes[requiredWithout]));
        if (isNeeded && type !== 'flag' && (isNew || name in changes) && isEmpty(changes[name]))
          throw new FieldError(name, texts.errors.missing(label ?? labelOf(name)));
      }
    },

    /** Some routes would store a misspelled name as an ID. @param {Values} changes @throws {FieldError} */
    requireKnown(changes) {
      for (const field of fields.filter(({ among, takesOthers }) => among && !takesOthers)) {
        const unknown = [changes[field.name] ?? []]
          .flat()
          .find((id) => !nameAmong(field, id) && !stored[field.name]?.includes(id));
        if (unknown) throw new FieldError(field.name, t.notAmong(unknown));
      }
    },

    /** Shows an error below its field. @param {FieldError | null} error @returns {boolean} false without that field */
    blame(error) {
      problem.value = error;
      const control = error && controls.get(error.field);
      if (!control || control.element.hidden) return false;
      control.element.closest('details')?.setAttribute('open', '');
      inputOf(control).focus();
      control.element.scrollIntoView({ block: 'center' });
      return true;
    },
  };
}
