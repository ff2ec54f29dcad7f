// A dialog with a form, which its checked result replaces.

import { h } from '../../lib/dom.js';
import { signal, untracked } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { openDialog } from '../dialog.js';
import { button, form } from '../fields.js';

/** @typedef {import('../../lib/dom.js').Child} Child */
/** @typedef {{ fields: Child, label: string, kind?: string, perform: () => Promise<(() => Child) | void> }} Task */

/** @param {string} title @param {() => Task} prepare `perform` returns what draws the result, or nothing to stay */
export const taskDialog = (title, prepare) =>
  openDialog(
    title,
    (close) => {
      const result = signal(/** @type {(() => Child) | void} */ (undefined));
      const { fields, label, kind, perform } = prepare();
      const submit = async () => (result.value = await perform());
      const question = form({ label, kind, submit, more: button(texts.cancel, () => close()) }, fields);
      return () => (result.value ? outcome(untracked(result.value), close) : question);
    },
    { kind: 'wide' },
  );

/** For a task that has nothing to ask. @param {string} title @param {() => Child} draw */
export const resultDialog = (title, draw) => openDialog(title, (close) => outcome(draw(), close), { kind: 'wide' });

/** It takes the focus, so that it is read out and a second Enter does not close it. @param {Child} content @param {() => void} close */
function outcome(content, close) {
  const element = h(
    'div',
    { class: 'stack outcome', tabindex: -1 },
    content,
    h(
      'div',
      null,
      button(texts.close, () => close()),
    ),
  );
  queueMicrotask(() => element.focus());
  return element;
}
