// A button that opens a list of actions.

import { h } from '../lib/dom.js';
import { icon } from '../lib/icons.js';
import { texts } from '../texts.js';
import { attempt, button } from './fields.js';

/**
 * @typedef {{ label: string, icon?: import('../lib/icons.js').IconName, action?: () => unknown, href?: string, kind?:
 *   string } | 'line' | Node} Item
 */

/**
 * @param {{ name?: string, label?: import('../lib/dom.js').Child, icon?: import('../lib/icons.js').IconName, kind?:
 *   string, items: () => (Item | false | null | undefined)[] | Promise<(Item | false | null | undefined)[]> }} options
 *   `items` may ask for rights first
 */
export function menu({ name, label, icon: picture = 'more', kind = '', items }) {
  /** @type {HTMLElement | null} */
  let list = null;
  // The browser closes the list after a click elsewhere, with Esc, and when another one opens.
  const close = () => list?.hidePopover();
  const open = async () => {
    if (list) return close();
    const shown = (await items()).filter((item) => !!item).map((item) => draw(/** @type {Item} */ (item), close));
    list = h(
      'div',
      {
        role: 'menu',
        class: 'menu',
        popover: 'auto',
        onkeydown: move,
        ontoggle: (/** @type {ToggleEvent} */ event) => {
          if (event.newState === 'open') return;
          list?.remove();
          list = null;
          opener.setAttribute('aria-expanded', 'false');
        },
      },
      ...shown,
    );
    opener.after(list);
    list.showPopover();
    place(list, opener.getBoundingClientRect());
    addEventListener('scroll', close, { passive: true, once: true });
    opener.setAttribute('aria-expanded', 'true');
    /** @type {HTMLElement | null} */ (list.querySelector('[role=menuitem]'))?.focus();
  };
  const opener = button(label, open, {
    kind,
    icon: icon(picture),
    name,
    'aria-haspopup': 'menu',
    'aria-expanded': 'false',
  });
  return opener;
}

/** The actions of a row or a list. @param {string} name of that @param {(Item | false)[]} items */
export const rowMenu = (name, items) =>
  items.some(Boolean) && menu({ name: texts.actionsFor(name), kind: 'quiet', items: () => items });

/** Below the button, or above it if there is no room. @param {HTMLElement} list @param {DOMRect} anchor */
function place(list, anchor) {
  const { width, height } = list.getBoundingClientRect();
  const isBelow = anchor.bottom + height + 8 < innerHeight;
  list.style.top = `${isBelow ? anchor.bottom + 4 : Math.max(8, anchor.top - height - 4)}px`;
  list.style.left = `${Math.max(8, Math.min(anchor.right, innerWidth - 8) - width)}px`;
}

/** @param {Item} item @param {() => void} close */
function draw(item, close) {
  if (item === 'line') return h('hr');
  if (item instanceof Node) return item;
  const content = [item.icon && icon(item.icon), h('span', null, item.label)];
  const attributes = { class: `button quiet ${item.kind ?? ''}`, role: 'menuitem', tabindex: -1 };
  if (item.href) return h('a', { ...attributes, href: item.href, onclick: () => close() }, ...content);
  return h(
    'button',
    {
      ...attributes,
      type: 'button',
      onclick: () => {
        close();
        if (item.action) void attempt(item.action);
      },
    },
    ...content,
  );
}

/** @param {KeyboardEvent} event */
function move(event) {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (!step) return;
  event.preventDefault();
  const list = /** @type {HTMLElement} */ (event.currentTarget);
  const entries = /** @type {HTMLElement[]} */ ([...list.querySelectorAll('[role=menuitem]')]);
  const index = entries.indexOf(/** @type {HTMLElement} */ (document.activeElement));
  entries.at((index + step) % entries.length)?.focus();
}
