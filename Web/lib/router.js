// The address holds the place. Links inside the interface change it without loading a new page.

import { draftIn, markEdited } from './dom.js';
import { BASE, namespace, namespaceOf, parse } from './paths.js';
import { carryOver, isExpired } from './session.js';
import { effect, onEnd, signal } from './signals.js';

/** @typedef {import('./paths.js').Place} Place */

/** Where the person is. */
export const place = signal(
  /** @type {Place} */ ({ path: '', segments: [''], query: new URLSearchParams(), params: {}, rest: '' }),
);

let hash = '';
/** What follows `#`, such as a wrapping token. It leaves the address before anything else happens. */
export const fragment = () => hash;

/** The position in the history, and how far each of its pages was scrolled. */
let index = 0;
/** @type {Map<number, number>} */
const scrolled = new Map();
/** @type {(() => boolean | Promise<boolean>) | null} */
let guard = null;
let isReturning = false;

export function start() {
  hash = location.hash.slice(1);
  index = history.state?.index ?? 0;
  history.scrollRestoration = 'manual';
  history.replaceState({ index }, '', location.pathname + location.search);
  addEventListener('scroll', () => scrolled.set(index, scrollY), { passive: true });
  addEventListener('click', followLink);
  for (const type of ['input', 'change']) addEventListener(type, markEdited);
  addEventListener('popstate', (event) => void travelled(event.state?.index ?? 0));
  addEventListener('beforeunload', (event) => {
    if (isGuarded()) event.preventDefault();
  });
  update();
}

function update() {
  // A fragment that somebody types into an open page.
  if (location.hash) {
    hash = location.hash.slice(1);
    history.replaceState({ index }, '', location.pathname + location.search);
  }
  place.value = parse(location.pathname + location.search);
}

/** @param {MouseEvent} event */
function followLink(event) {
  const link = /** @type {Element} */ (event.target).closest?.('a');
  if (!link || link.target || link.download || event.defaultPrevented || event.button) return;
  if (event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
  if (link.origin !== location.origin || !link.pathname.startsWith(BASE) || link.hash) return;
  event.preventDefault();
  void go(link.pathname + link.search);
}

/** @param {number} to */
async function travelled(to) {
  if (isReturning) {
    isReturning = false;
    return;
  }
  const distance = to - index;
  const dialog = [...document.querySelectorAll('dialog[open]')].at(-1);
  // Like Esc. The dialog would otherwise stay above another page.
  if (dialog && distance && !isExpired.peek()) {
    isReturning = true;
    history.go(-distance);
    return void dialog.dispatchEvent(new Event('cancel', { cancelable: true }));
  }
  if (guard && distance) {
    isReturning = true;
    history.go(-distance);
    if (!(await guard())) return;
    guard = null;
    history.go(distance);
    return;
  }
  index = to;
  update();
}

/**
 * Goes to an address made by `href`.
 * @param {string} address
 * @param {{ replace?: boolean }} [options] `replace` leaves no entry in the history.
 */
export async function go(address, { replace = false } = {}) {
  if (guard && !(await guard())) return;
  guard = null;
  if (namespaceOf(address) !== namespace) {
    carryOver();
    return location[replace ? 'replace' : 'assign'](address);
  }
  if (!replace) {
    index += 1;
    scrolled.delete(index);
  }
  history[replace ? 'replaceState' : 'pushState']({ index }, '', address);
  update();
}

/**
 * A choice on the page, such as a tab, that the address keeps. A change does not load the page again.
 * @param {string} name
 * @param {string[]} choices the first is the usual one, which the address leaves out
 */
export function choiceInAddress(name, choices) {
  const { query } = place.peek();
  const chosen = signal(choices.find((one) => one === query.get(name)) ?? choices[0]);
  effect(() => {
    const value = chosen.value;
    if (query !== place.peek().query || value === (query.get(name) ?? choices[0])) return;
    value === choices[0] ? query.delete(name) : query.set(name, value);
    history.replaceState({ index }, '', location.pathname + (query.size ? `?${query}` : ''));
  });
  return chosen;
}

/** Whether leaving the page would lose something. */
export const isGuarded = () => guard !== null || [...document.querySelectorAll('dialog[open]')].some(draftIn);

/** Also counts forms that people may leave without a question. Nothing but their own action may take those away. */
export const hasDraft = () => guard !== null || draftIn(document) !== undefined;

/** Asks the person if the page has unsaved changes. */
export const mayLeave = async () => !guard || guard();

/** Draws the present page again, unless somebody is typing in it. */
export const refresh = () => {
  if (!guard) place.value = { ...place.peek() };
};

/** Scrolls to where the person was on this page, or to its start. The view calls it when its content is there. */
export const restoreScroll = () => scrollTo({ top: scrolled.get(index) ?? 0, behavior: 'instant' });

/**
 * Asks before the person leaves the page; null when there is nothing to lose any more.
 * @param {(() => boolean | Promise<boolean>) | null} question answers whether they may go
 */
export function guardWith(question) {
  guard = question;
  onEnd(() => {
    if (guard === question) guard = null;
  });
}
