// Draws a part of a page again while somebody uses it.

import { fill } from '../lib/dom.js';
import { onEnd } from '../lib/signals.js';

/** @param {Element} element */
const nameOf = (element) => element.ariaLabel ?? element.getAttribute('datetime') ?? element.textContent;

/**
 * The order of tables, the open folds and the focus stay, also in parts that load their own data. The focus goes by
 * name and not by position, so that it never lands on another action.
 * @param {HTMLElement} part
 * @param {() => import('../lib/dom.js').Child} draw
 */
export function keepingPlace(part, draw) {
  const all = (/** @type {string} */ selector) => /** @type {HTMLElement[]} */ ([...part.querySelectorAll(selector)]);
  const orders = all('th').map(({ ariaSort }) => ariaSort);
  const opened = all('details[open] > summary').map(nameOf);
  const focused = all(':focus').map(nameOf);
  fill(part, draw());
  const restore = () => {
    if (part.querySelector('[aria-busy=true]')) return;
    loading.disconnect();
    all('th').forEach((head, index) => {
      const clicks = [null, 'ascending', 'descending'].indexOf(orders[index]);
      for (let count = 0; count < clicks; count += 1) head.querySelector('button')?.click();
    });
    for (const summary of all('summary'))
      if (opened.includes(nameOf(summary))) summary.parentElement?.setAttribute('open', '');
    if (focused.length === 0 || document.activeElement !== document.body) return;
    const same = all('a, button, summary, [tabindex]').find((one) => nameOf(one) === focused[0]);
    (same ?? /** @type {HTMLElement | null} */ (part.closest('[tabindex]')))?.focus({ preventScroll: true });
  };
  const loading = new MutationObserver(restore);
  loading.observe(part, { subtree: true, attributeFilter: ['aria-busy'] });
  onEnd(() => loading.disconnect());
  restore();
}
