// Buttons, fields and forms.

import { ApiError, DotSegmentError, HeldError } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { href } from '../lib/paths.js';
import { isGuarded } from '../lib/router.js';
import { isExpired, isSealed, person } from '../lib/session.js';
import { effect, onEnd, signal } from '../lib/signals.js';
import { texts } from '../texts.js';

/** @typedef {import('../lib/dom.js').Child} Child */

/**
 * A button. While its action runs it is busy, and a second click does nothing. A dialog shows an error that the action
 * does not handle.
 * @param {Child} label
 * @param {(event: MouseEvent) => unknown} action
 * @param {{ kind?: string, icon?: Node, name?: string } & Record<string, any>} [options] `kind` is a list of classes
 *   such as `primary` or `danger quiet`; `name` is the name of a button that shows only an icon.
 */
export function button(label, action, { kind = '', icon, name, ...attributes } = {}) {
  const alone = label === null || label === undefined;
  const element = h(
    'button',
    {
      type: 'button',
      class: `button ${kind}${alone ? ' alone' : ''}`,
      'aria-label': name,
      title: name,
      ...attributes,
      onclick: (/** @type {MouseEvent} */ event) => attempt(() => busy(element, () => action(event))),
    },
    icon,
    alone ? null : h('span', null, label),
  );
  return element;
}

/** Runs an action whose error has no place beside its cause. @param {() => unknown} action */
export async function attempt(action) {
  try {
    await action();
  } catch (error) {
    await showFailure(error);
  }
}

/** Says why an action has failed. @param {unknown} error */
async function showFailure(error) {
  // The login and the page for unsealing say it better.
  if (isExpired.peek() || (isSealed.peek() && !isGuarded())) return;
  const { openDialog } = await import('./dialog.js');
  await openDialog(errorTitle(error), (close) => [
    h('p', { role: 'alert' }, errorText(error)),
    refusal(error),
    h(
      'div',
      null,
      button(texts.close, () => close()),
    ),
  ]);
}

/**
 * Marks a button as busy until the action has ended.
 * @param {HTMLElement} element
 * @param {() => unknown} action
 */
export async function busy(element, action) {
  if (element.getAttribute('aria-busy') === 'true') return;
  const result = action();
  if (!(result instanceof Promise)) return;
  element.setAttribute('aria-busy', 'true');
  try {
    await result;
  } finally {
    element.removeAttribute('aria-busy');
  }
}

/**
 * A link that looks like a button.
 * @param {Child} label
 * @param {string} href
 * @param {{ kind?: string, icon?: Node }} [options]
 */
export const linkButton = (label, href, { kind = '', icon } = {}) =>
  h('a', { class: `button ${kind}`, href }, icon, h('span', null, label));

let count = 0;

/**
 * An input with its label, a hint and a place for an error.
 * @param {string} label
 * @param {Record<string, any> & { control?: HTMLElement, hint?: Child, error?: () => string }} [options] `control`
 *   instead of an input; everything else becomes an attribute of the input.
 */
export function field(label, { control, hint, error, ...attributes } = {}) {
  const id = `field-${(count += 1)}`;
  const input =
    control ??
    h('input', { type: 'text', autocomplete: 'off', spellcheck: 'false', autocapitalize: 'none', ...attributes });
  input.id = id;
  input.setAttribute('aria-describedby', `${id}-about`);
  return h(
    'div',
    { class: 'field' },
    h('label', { class: 'label', for: id }, label),
    input,
    h('div', { id: `${id}-about`, class: 'hint' }, hint, () => {
      const text = error?.() ?? '';
      input.toggleAttribute('aria-invalid', false);
      if (text) input.setAttribute('aria-invalid', 'true');
      return text && h('div', { class: 'problem' }, text);
    }),
  );
}

/** A select. @param {[value: string, label: string][]} options @param {Record<string, any>} [attributes] */
export const select = (options, attributes) =>
  h('select', attributes, ...options.map(([value, label]) => h('option', { value }, label)));

/** A box to tick. @param {Child} label @param {Record<string, any>} [attributes] */
export const check = (label, attributes) =>
  h('label', { class: 'check' }, h('input', { type: 'checkbox', ...attributes }), label);

/**
 * A form that keeps what was typed when its request fails, and says why above the buttons.
 * @param {{ submit: (data: Record<string, string>, form: HTMLFormElement) => unknown, label: string, kind?: string,
 *   more?: Child, class?: string }} options
 * @param {...Child} children
 */
export function form({ submit, label, kind = 'primary', more, ...attributes }, ...children) {
  const problem = signal(/** @type {unknown} */ (null));
  const send = h('button', { class: `button ${kind}` }, h('span', null, label));
  const element = h(
    'form',
    {
      class: 'stack',
      novalidate: true,
      ...attributes,
      onsubmit: (/** @type {SubmitEvent} */ event) => {
        event.preventDefault();
        void busy(send, async () => {
          problem.value = null;
          /** @type {Record<string, any>} */
          const data = Object.fromEntries(new FormData(element));
          try {
            requireFilled(element);
            await submit(data, element);
          } catch (error) {
            problem.value = error;
          }
        });
      },
    },
    ...children,
    () => problem.value && errorBox(problem.value),
    h('div', { class: 'row' }, send, more),
  );
  onEnd(() => element.reset());
  return element;
}

/** An empty password would count as a failed login. @param {HTMLFormElement} element */
function requireFilled(element) {
  const input = /** @type {HTMLInputElement | null} */ (element.querySelector(':required:invalid'));
  if (!input?.validity.valueMissing) return;
  input.focus();
  throw new Error(texts.errors.missing(input.labels?.[0].textContent ?? ''));
}

/**
 * Why an action has failed. Screen readers read it, and it scrolls into view.
 * @param {unknown} error
 * @param {Child} [kept] what was not lost
 */
export function errorBox(error, kept) {
  const element = h(
    'div',
    { class: `message ${error instanceof HeldError ? 'warning' : 'error'}`, role: 'alert' },
    h(
      'div',
      { class: 'stack tight grow' },
      h('div', null, errorText(error)),
      kept && h('div', { class: 'muted' }, kept),
      refusal(error),
    ),
  );
  // The next login ends the cause of this refusal.
  if (error instanceof ApiError && error.status === 403 && isExpired.peek())
    effect(() => void (isExpired.value || element.remove()));
  requestAnimationFrame(() => element.scrollIntoView({ block: 'nearest' }));
  return element;
}

/** @type {Record<string, string>} */
const OPERATIONS = { GET: 'read', LIST: 'list', DELETE: 'delete', PATCH: 'patch' };

/** The ID with which operators find a refused request, and "Why?" for people who may ask. @param {unknown} error */
export function refusal(error) {
  if (error instanceof HeldError) return h('a', { href: href(`approvals/${error.accessor}`) }, texts.held.open);
  if (!(error instanceof ApiError) || !error.requestId || !person.peek() || isExpired.peek()) return null;
  const [{ path }, operation] = [error.call, OPERATIONS[error.call.method] ?? 'update'];
  const element = h('div', { class: 'small muted' }, `${texts.errors.request(error.requestId)} · ${operation} ${path}`);
  const why = h('a', { href: href('access/map', { explain: '', path, operation }) }, texts.errors.why);
  import('../lib/rights.js')
    .then(({ rights }) => rights({ explain: ['sys/policies/explain-self', 'update'] }))
    .then(({ explain }) => explain && element.append(' · ', why))
    .catch(() => {});
  return element;
}

/** @param {unknown} error @param {string} [title] for real failures */
export const errorTitle = (error, title = texts.errors.title) =>
  error instanceof HeldError ? texts.held.title : title;

/** Not the name of a field, or a path. @param {string} text */
export const capitalised = (text) => text.replace(/^[a-z](?![a-z]*[_/])/, (first) => first.toUpperCase());

/** Errors for people. @param {unknown} error */
export function errorText(error) {
  if (error instanceof HeldError) return texts.held.text;
  if (error instanceof DotSegmentError) return texts.errors.dots;
  if (!(error instanceof ApiError)) return error instanceof Error ? error.message : String(error);
  if (!error.status) return /^(GET|LIST)$/.test(error.call.method) ? texts.errors.offline : texts.errors.unconfirmed;
  const known = texts.errors.codes[error.code];
  if (known) return known(error.message);
  if (error.body?.reason) return capitalised(error.body.reason);
  const details = error.messages
    .map((message) =>
      message
        .replace(/^\d+ errors? occurred:\s*/, '')
        .replace(/^\s*\* /gm, '')
        .trim(),
    )
    .filter(Boolean)
    .join('\n');
  if (error.status === 403 && /^(permission denied)?$/.test(details)) return texts.errors.denied;
  if (error.status === 404 && !details) return texts.errors.absent;
  return details || texts.errors.status(error.status);
}
