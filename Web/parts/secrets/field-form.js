// Changes one field of a secret.

import { asText, parse, typeOf } from '../../lib/json.js';
import { guardWith } from '../../lib/router.js';
import { effect, signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { secrets } from '../../texts/secrets.js';
import { confirm } from '../confirm.js';
import { button, form } from '../fields.js';
import { showButton, shownSignal } from '../value.js';
import { saveSecret } from './saving.js';
import { valueInput } from './value-input.js';

const t = secrets.edit;

/** A field keeps its type. @param {string} name @param {string} text @param {string} type */
function valueOf(name, text, type) {
  try {
    return type === 'string' ? text : parse(text);
  } catch {
    throw new Error(t.noJSON(name, texts.value.types[type]));
  }
}

/**
 * @param {{ secret: import('./kv.js').Secret, content: import('./kv.js').Content, name: string,
 *   can: Record<string, boolean>, end: (isSaved: boolean) => unknown }} options
 */
export function fieldForm({ secret, content, name, can, end }) {
  const values = content.values ?? {};
  const isNew = !Object.hasOwn(values, name);
  const old = isNew ? '' : values[name];
  const text = signal(asText(old));
  const isShown = shownSignal();
  const isChanged = () => text.value !== asText(old);
  effect(() => guardWith(isChanged() ? () => confirm(texts.discard) : null));
  const submit = async () => {
    if (!isChanged() && !isNew) return end(false);
    await saveSecret(secret, content, { ...values, [name]: valueOf(name, text.peek(), typeOf(old)) }, can);
    guardWith(null);
    await end(true);
  };
  const onkeydown = (/** @type {KeyboardEvent} */ event) => {
    if (event.key === 'Escape' && !isChanged()) {
      event.preventDefault();
      end(false);
    }
    // In a value of several lines, Enter begins the next one. A pasted final line break does not make it one.
    if (event.key !== 'Enter' || event.shiftKey || (text.peek().trim().includes('\n') && !event.ctrlKey)) return;
    event.preventDefault();
    element.requestSubmit();
  };
  const attributes = { 'aria-label': t.valueOf(name), class: () => (isShown.value ? 'mono' : 'mono masked') };
  const element = form(
    {
      label: t.save,
      class: 'stack tight',
      submit,
      more: [button(texts.cancel, () => end(false), { kind: 'quiet' }), showButton(isShown)],
    },
    valueInput(text.peek(), (typed) => (text.value = typed), { ...attributes, rows: 1, autofocus: true, onkeydown }),
  );
  queueMicrotask(() => element.querySelector('textarea')?.select());
  return element;
}
