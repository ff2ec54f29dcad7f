// Builds elements. Text is always text: nothing here parses HTML, and Trusted Types refuse it everywhere.

import { effect, onEnd, scoped, untracked } from './signals.js';

/** @typedef {Node | string | number | null | undefined | false | (() => any) | any[]} Child */

/** Attributes that scripts have to set as properties. */
const PROPERTIES = new Set(['value', 'checked', 'disabled', 'hidden', 'selected', 'open', 'indeterminate', 'readOnly']);

/**
 * Creates an element. A function as an attribute or child is called again when the signals it reads change.
 * `onclick` and the like are event handlers; `class` and `style` are text.
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K | string} tag
 * @param {Record<string, any> | null} [attributes]
 * @param {...Child} children
 * @returns {HTMLElementTagNameMap[K]}
 */
export function h(tag, attributes, ...children) {
  const element = /** @type {any} */ (document.createElement(tag));
  // A select takes a value only after it has options.
  element.append(...nodes(children));
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (name.startsWith('on')) element.addEventListener(name.slice(2), value);
    else if (typeof value === 'function') effect(() => set(element, name, value()));
    else set(element, name, value);
  }
  return element;
}

/**
 * @param {any} element
 * @param {string} name
 * @param {any} value
 */
function set(element, name, value) {
  if (name === 'style') element.style.cssText = value ?? '';
  else if (PROPERTIES.has(name)) element[name] = value ?? (name === 'value' ? '' : false);
  else if (value === null || value === undefined || value === false) element.removeAttribute(name);
  else element.setAttribute(name, value === true ? '' : String(value));
}

/**
 * @param {Child} child
 * @returns {Node[]}
 */
export function nodes(child) {
  if (child === null || child === undefined || child === false || child === '') return [];
  if (Array.isArray(child)) return child.flatMap(nodes);
  if (child instanceof Node) return [child];
  if (typeof child === 'function') return dynamic(child);
  return [document.createTextNode(String(child))];
}

/**
 * A part of the page that is replaced when the signals it reads change.
 * @param {() => Child} content
 */
function dynamic(content) {
  const [start, end] = [document.createComment(''), document.createComment('')];
  /** @type {Node[]} */
  let first = [];
  effect(() => {
    const next = nodes(content());
    if (!end.parentNode) {
      first = next;
      return;
    }
    const old = start.nextSibling;
    // Text changes in place, so that a selection stays.
    if (next.length === 1 && next[0] instanceof Text && old instanceof Text && old.nextSibling === end) {
      old.data = next[0].data;
      return;
    }
    // What lies between the two comments may have changed since by itself.
    keepingFocus(end.parentElement, () => {
      while (start.nextSibling && start.nextSibling !== end) start.nextSibling.remove();
      end.before(...next);
    });
  });
  return [start, ...first, end];
}

/**
 * A list whose elements stay as long as their keys do, so that inputs keep their text and focus.
 * @template T
 * @param {() => T[]} items
 * @param {(item: T) => unknown} key
 * @param {(item: T) => Node} render
 * @returns {Child}
 */
export function each(items, key, render) {
  const end = document.createComment('');
  /** @type {Map<unknown, [ChildNode, () => void]>} */
  let shown = new Map();
  const update = () => {
    const list = items();
    /** @type {typeof shown} */
    const next = new Map();
    for (const item of list) {
      const id = key(item);
      next.set(id, shown.get(id) ?? scoped(() => /** @type {ChildNode} */ (render(item))));
    }
    keepingFocus(end.parentElement, () => {
      for (const [id, [node, stop]] of shown) {
        if (next.has(id)) continue;
        stop();
        node.remove();
      }
    });
    shown = next;
    if (!end.parentNode) return;
    /** @type {ChildNode} */
    let after = end;
    for (const [node] of [...next.values()].reverse()) {
      // Moving a node takes the focus from it.
      if (node.nextSibling !== after || !node.isConnected) after.before(node);
      after = node;
    }
  };
  effect(update);
  onEnd(() => shown.forEach(([, stop]) => stop()));
  return [...[...shown.values()].map(([node]) => node), end];
}

/** What the Tab key reaches. @param {Element} parent */
const controlsIn = (parent) =>
  /** @type {HTMLElement[]} */ ([
    ...parent.querySelectorAll('a[href], button, input, select, textarea, summary'),
  ]).filter((element) => element.tabIndex >= 0 && !element.matches(':disabled') && element.checkVisibility());

/**
 * If a change removes the focused element, the focus goes to a new one with `autofocus`, or else to the one that takes
 * its place. After a deletion, that is in the next row.
 * @param {Element | null} parent contains what changes
 * @param {() => void} change
 */
export function keepingFocus(parent, change) {
  const restore = rememberFocus(parent);
  change();
  restore?.();
}

/**
 * The two halves of `keepingFocus`, for a change that takes time.
 * @param {Element | null} parent
 * @returns {(() => void) | undefined} to call after the change
 */
export function rememberFocus(parent) {
  const focused = /** @type {HTMLElement} */ (document.activeElement);
  if (!parent?.contains(focused) || parent === focused) return undefined;
  const before = controlsIn(parent);
  return () => {
    if (focused.isConnected || !before.includes(focused)) return;
    const after = controlsIn(parent);
    // Rows can move, and get their links later. The button at the old position would act on another row.
    const sameName = after.filter((element) => focused.ariaLabel && element.ariaLabel === focused.ariaLabel);
    const wanted =
      after.find((element) => element.autofocus && !before.includes(element)) ??
      (sameName.length === 1 ? sameName[0] : undefined) ??
      after[Math.min(before.indexOf(focused), after.length - 1)] ??
      /** @type {HTMLElement | null} */ (parent.closest('dialog, [tabindex]'));
    wanted?.focus({ preventScroll: true });
  };
}

/**
 * Replaces the content of an element.
 * @param {Element} element
 * @param {...Child} children
 */
export function fill(element, ...children) {
  element.replaceChildren(...untracked(() => nodes(children)));
}

/**
 * An event handler for the time that the present scope lasts.
 * @param {EventTarget} target
 * @param {string} type
 * @param {(event: any) => void} handler
 * @param {AddEventListenerOptions} [options]
 */
export function listen(target, type, handler, options) {
  target.addEventListener(type, handler, options);
  onEnd(() => target.removeEventListener(type, handler, options));
}

/** Marks a control that somebody has changed. A filter has nothing to lose. @param {Event} event */
export function markEdited({ target }) {
  if (target instanceof HTMLElement && !target.matches('[type=search], .finder *')) target.dataset.edited = '';
}

/**
 * What a person would lose with a part of the page.
 * @param {ParentNode} parent
 * @returns {'shownOnce' | 'edited' | undefined} `shownOnce` for a result that has the attribute `data-shown-once`
 */
export function draftIn(parent) {
  if (parent.querySelector('[data-shown-once]')) return 'shownOnce';
  return parent.querySelector('[data-edited]') ? 'edited' : undefined;
}
