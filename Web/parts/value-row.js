// One field of a secret.

import { h } from '../lib/dom.js';
import { icon } from '../lib/icons.js';
import { signal } from '../lib/signals.js';
import { texts } from '../texts.js';
import { copy, copyButton } from './clipboard.js';
import { attempt, button } from './fields.js';
import { toast } from './toast.js';
import { maskedValue } from './value.js';

/** Nothing but certificates: a bundle with a key stays masked. */
const CERTIFICATES = /^(-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----\s*)+$/;

/**
 * A name, its masked value, and buttons to copy and to show it.
 * @param {string} name
 * @param {any} content
 * @param {import('../lib/dom.js').Child} [more] further buttons
 */
export function valueRow(name, content, more) {
  const value = maskedValue(content);
  const isShown = signal(false);
  value.addEventListener('change', () => {
    isShown.value = value.isShown;
  });
  const isPublic = typeof content === 'string' && CERTIFICATES.test(content);
  value.classList.toggle('public', isPublic);
  value.show(isPublic);
  value.title = texts.value.clickToCopy;
  value.addEventListener('click', ({ target }) => {
    // Whoever has selected a part wants only that.
    if (/** @type {Element} */ (target).closest('button') || getSelection()?.toString()) return;
    void attempt(() => copy(value.text).then(() => toast(texts.copied(name))));
  });
  const element = h(
    'div',
    { class: 'value-row reading' },
    h('div', { class: 'name' }, name),
    value,
    h(
      'div',
      { class: 'tools' },
      copyButton(() => value.text, name),
      () =>
        button(null, () => value.show(!value.isShown), {
          kind: 'quiet',
          icon: icon(isShown.value ? 'hide' : 'show'),
          name: isShown.value ? texts.value.hide(name) : texts.value.show(name),
        }),
      more,
    ),
  );
  return { name, value, element, isPublic };
}
