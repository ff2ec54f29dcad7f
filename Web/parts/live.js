// State that changes while a page is open. The page reads it again, and says how old it is.

import { calls } from '../lib/api.js';
import { h, listen } from '../lib/dom.js';
import { icon } from '../lib/icons.js';
import { refresh } from '../lib/router.js';
import { isExpired } from '../lib/session.js';
import { computed, effect, onEnd, signal, untracked } from '../lib/signals.js';
import { texts } from '../texts.js';
import { live as t } from '../texts/live.js';
import { button, errorText } from './fields.js';
import { keepingPlace } from './keeping-place.js';
import { message } from './states.js';
import { ago } from './time.js';

/** @typedef {import('../lib/dom.js').Child} Child */

const INTERVAL = 10_000;
const TICK = 5000;
/** From this age on, the time of reading is a warning. */
const OLD = 60_000;
/** Requests count as a use of the session, so they end this long after the person's last input. */
const IDLE = 300_000;

/** Repeats an action until the present scope ends. @param {number} interval @param {() => unknown} action */
function every(interval, action) {
  const tick = () => {
    timer = setTimeout(tick, interval);
    action();
  };
  let timer = setTimeout(tick, interval);
  onEnd(() => clearTimeout(timer));
}

/** The same while somebody looks at the page, and at once when they return. @param {number} interval @param {() => unknown} action */
export function whileWatched(interval, action) {
  let [lastInput, isDue] = [Date.now(), false];
  const run = () => {
    isDue = document.hidden || isExpired.peek() || Date.now() - lastInput > IDLE;
    if (!isDue) action();
  };
  every(interval, run);
  for (const type of ['pointermove', 'pointerup', 'keydown', 'visibilitychange']) {
    listen(document, type, () => {
      lastInput = Date.now();
      if (isDue) run();
    });
  }
}

/** How old a page is. All other times on it advance, too. @param {{ value: number }} [readAt] */
export function age(readAt = signal(Date.now())) {
  const now = signal(Date.now());
  const element = h(
    'span',
    { class: () => `small age ${now.value - readAt.value > OLD ? 'caution' : 'muted'}` },
    () => `${t.read} ${ago(Math.min(0, readAt.value - now.value))}`,
  );
  every(TICK, () => {
    now.value = Date.now();
    for (const one of element.closest('.page')?.querySelectorAll('time') ?? [])
      one.textContent = ago(Date.parse(one.dateTime) - Date.now());
  });
  return element;
}

/** For the actions of a page. @param {{ value: number }} [readAt] */
export const ageAndReload = (readAt) => [age(readAt), button(null, refresh, { icon: icon('reload'), name: t.reload })];

/** Redrawing would close a menu, and take away the button to which a dialog returns the focus. */
const isAtWork = () => document.querySelector('dialog[open], :popover-open, button[aria-busy=true]') !== null;

/**
 * Follows state. Its parts are hidden while it cannot be read, and `problem` then says why.
 * @template T
 * @param {T} first
 * @param {(signal: AbortSignal) => Promise<T>} load never reads the value of a secret
 * @param {number} [interval]
 */
export function live(first, load, interval = INTERVAL) {
  const [data, readAt, reason] = [signal(first), signal(Date.now()), signal('')];
  const leaving = new AbortController();
  onEnd(() => leaving.abort());
  let isLoading = false;
  whileWatched(interval, async () => {
    if (isAtWork()) return;
    if (isLoading) return void (reason.value = texts.errors.offline);
    isLoading = true;
    const listed = calls.peek();
    try {
      const next = await load(leaving.signal);
      if (leaving.signal.aborted || isAtWork()) return;
      // "Commands for this page" has these requests already.
      calls.value = listed;
      [data.value, readAt.value, reason.value] = [next, Date.now(), ''];
    } catch (error) {
      reason.value = errorText(error);
    } finally {
      isLoading = false;
    }
  });
  return {
    data,
    readAt,
    problem: () =>
      reason.value &&
      h(
        'div',
        { role: 'alert' },
        message('error', h('b', null, t.unknown), h('p', null, reason.value, ' ', t.retries)),
      ),
    /**
     * A part that is drawn again only when what it shows has changed.
     * @template P
     * @param {(data: T) => P} pick
     * @param {(picked: P) => Child} draw
     */
    part(pick, draw) {
      const element = h('div', { class: 'contents', hidden: () => reason.value !== '' });
      const shown = computed(() => JSON.stringify(pick(data.value)));
      effect(() => {
        void shown.value;
        untracked(() => keepingPlace(element, () => draw(pick(data.peek()))));
      });
      return element;
    },
  };
}
