// Times, in the person's time zone. Moments and lengths use the same units and words.

import { h } from '../lib/dom.js';
import { texts } from '../texts.js';

/** Months have no fixed length. @type {[seconds: number, unit: string][]} */
const UNITS = [
  [31_536_000, 'year'],
  [86_400, 'day'],
  [3600, 'hour'],
  [60, 'minute'],
  [1, 'second'],
];

/** @param {number} milliseconds from now */
export function ago(milliseconds) {
  const seconds = Math.abs(milliseconds) / 1000;
  if (seconds < 10) return texts.now;
  // Rounding says too little about fewer than two hours or days: 89 minutes are not "1 hour".
  const fits = (/** @type {number} */ size) =>
    seconds / size >= (size > 60 ? 1.95 : 1) || Math.abs(seconds / size - 1) <= 0.025;
  const [size, unit] = UNITS.find(([length]) => fits(length)) ?? [1, 'second'];
  return texts.relative(texts.amount(Math.round(seconds / size), unit), milliseconds > 0);
}

/** @param {string | number | Date} moment */
export const exactTime = (moment) =>
  new Date(moment).toLocaleString(undefined, { dateStyle: 'medium', timeStyle: 'medium' });

/** "2 hours ago", with the exact time on hover and focus. @param {string | number | Date} moment */
export function time(moment) {
  const date = new Date(moment);
  if (Number.isNaN(date.getTime())) return h('span', null, '–');
  const tell = (/** @type {any} */ { target }) => {
    target.title = exactTime(date);
  };
  return h(
    'time',
    { datetime: date.toISOString(), tabindex: 0, onfocus: tell, onpointerenter: tell },
    ago(date.getTime() - Date.now()),
  );
}

/** A length of time in the largest two units: "1 hour 30 minutes". @param {number} seconds */
export function duration(seconds) {
  const [[size, unit] = [1, 'second'], next] = UNITS.filter(([length]) => seconds >= length);
  const rest = next ? Math.floor((seconds % size) / next[0]) : 0;
  return texts.amount(Math.floor(seconds / size), unit) + (rest ? ` ${texts.amount(rest, next[1])}` : '');
}
