// A small chart of the last hour, with one value for each minute.

import { h } from '../../lib/dom.js';
import { svg } from '../../lib/svg.js';
import { operations } from '../../texts/operations.js';

const t = operations.health;
const [WIDTH, HEIGHT] = [240, 56];

/**
 * The lines of a chart. Minutes without a value leave a gap.
 * @param {(number | null)[]} values
 * @returns {{ line: string, area: string }}
 */
export function pathsOf(values) {
  const highest = Math.max(...values.map((value) => value ?? 0)) || 1;
  const x = (/** @type {number} */ index) => round((index / Math.max(1, values.length - 1)) * WIDTH);
  const y = (/** @type {number} */ value) => round(HEIGHT - 2 - (value / highest) * (HEIGHT - 6));
  let [line, area] = ['', ''];
  /** @type {number | null} */
  let start = null;
  for (const [index, value] of [...values, null].entries()) {
    if (value !== null) {
      // One value alone is a short line.
      const from = start === null ? Math.max(0, x(index) - WIDTH / 120) : x(index);
      line += `${start === null ? 'M' : 'L'}${from} ${y(value)}`;
      area += start === null ? `M${from} ${HEIGHT}L${from} ${y(value)}` : `L${from} ${y(value)}`;
      if (start === null) line += `L${x(index)} ${y(value)}`;
      start ??= index;
    } else if (start !== null) {
      area += `L${x(index - 1)} ${HEIGHT}Z`;
      start = null;
    }
  }
  return { line, area };
}

/** @param {number} value */
const round = (value) => Math.round(value * 10) / 10;

/** @param {string} name as the server calls the metric @param {number} value */
export function withUnit(name, value) {
  const number = (/** @type {number} */ size) =>
    new Intl.NumberFormat(undefined, { maximumFractionDigits: size < 10 && size % 1 ? 1 : 0 }).format(size);
  if (name === 'memory_bytes') return value < 2 ** 20 ? `${number(value / 1024)} kB` : `${number(value / 2 ** 20)} MB`;
  return name === 'milliseconds_per_request' ? `${number(value)} ms` : number(value);
}

/** @param {string} name @param {(number | null)[]} values */
export function chart(name, values) {
  const known = values.filter((value) => value !== null);
  const [now, highest] = [known.at(-1) ?? 0, Math.max(0, ...known)].map((value) => withUnit(name, value));
  const label = t.charts[name] ?? name;
  const { line, area } = pathsOf(values);
  const picture = svg('svg', {
    viewBox: `0 0 ${WIDTH} ${HEIGHT}`,
    preserveAspectRatio: 'none',
    'aria-hidden': 'true',
  });
  picture.append(svg('path', { d: area, class: 'area' }), svg('path', { d: line, class: 'line' }));
  return h(
    'figure',
    { class: 'chart card', 'aria-label': t.summary(label, now, highest) },
    h('figcaption', { class: 'muted' }, label),
    h(
      'div',
      { class: 'row' },
      h('span', { class: 'number' }, now),
      h('span', { class: 'push small muted' }, t.highest(highest)),
    ),
    picture,
    h('div', { class: 'row small muted' }, t.ago, h('span', { class: 'push' }, t.now)),
  );
}
