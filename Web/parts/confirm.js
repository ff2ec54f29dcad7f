import { h } from '../lib/dom.js';
import { signal } from '../lib/signals.js';
import { texts } from '../texts.js';
import { openDialog } from './dialog.js';
import { button, field, form } from './fields.js';

/** @typedef {import('../lib/dom.js').Child} Child */

/**
 * Asks before something that cannot be undone.
 * @param {{ title: string, text: Child, action: string, name?: string, isDangerous?: boolean, isWide?: boolean,
 *   isDoubt?: boolean }} options `isDoubt` keeps a second Enter from confirming; with a `name`,
 *   the person has to type it
 * @returns {Promise<boolean>}
 */
export async function confirm({ title, text, action, name, isDangerous = true, isWide = false, isDoubt = false }) {
  const kind = isDangerous ? 'primary danger' : 'primary';
  const typed = signal('');
  return (
    (await openDialog(
      title,
      (close) => [
        h('div', isDoubt ? { class: 'outcome', tabindex: -1, autofocus: true } : null, text),
        form(
          {
            label: action,
            kind,
            more: button(texts.cancel, () => close(false)),
            submit: () => {
              if (name && typed.peek().trim() !== name.trim()) throw new Error(texts.typeName(name));
              close(true);
            },
          },
          name &&
            field(texts.typeName(name), {
              autofocus: true,
              oninput: (/** @type {any} */ event) => {
                typed.value = event.target.value;
              },
            }),
        ),
      ],
      { kind: isWide ? 'wide' : '' },
    )) ?? false
  );
}
