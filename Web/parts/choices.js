// Choices that are all in view: boxes to tick, and radio buttons.

import { h } from '../lib/dom.js';
import { signal } from '../lib/signals.js';
import { texts } from '../texts.js';
import { check } from './fields.js';
import { filterBox, fits } from './filter.js';

/** @typedef {import('./name-picker.js').Choice} Choice */
/** @typedef {import('../lib/dom.js').Child} Child */

const t = texts.picker;
const FILTERED_FROM = 13;
/** The filter finds the others. */
const MOST_SHOWN = 60;

/** @param {string} legend @param {...Child} children */
const group = (legend, ...children) =>
  h('fieldset', { class: 'field choice-group' }, h('legend', { class: 'label' }, legend), children);

/**
 * A chosen value that is not among the choices gets a box, too, so that saving does not lose it.
 * @param {string} legend
 * @param {Choice[]} choices
 * @param {{ chosen?: string[], hint?: Child, error?: () => string }} [options]
 * @returns {{ element: HTMLElement, values: () => string[] }} `values` reads signals
 */
export function checkboxes(legend, choices, { chosen = [], hint, error } = {}) {
  const [picked, filter] = [signal(chosen), signal('')];
  const all = [...new Map([...chosen.map((value) => /** @type {Choice} */ ([value, value])), ...choices])];
  const box = (/** @type {Choice} */ [value, label]) =>
    check(label, {
      checked: picked.peek().includes(value),
      oninput: (/** @type {{ target: HTMLInputElement }} */ { target }) => {
        picked.value = [...picked.peek().filter((one) => one !== value), ...(target.checked ? [value] : [])];
      },
    });
  const boxes = () => {
    const fitting = all.filter(([, label]) => fits(filter.value, [label]));
    const note = fitting.length > MOST_SHOWN ? t.more(fitting.length - MOST_SHOWN) : !fitting.length && t.none;
    return [fitting.slice(0, MOST_SHOWN).map(box), note && h('span', { class: 'muted' }, note)];
  };
  const element = group(
    legend,
    all.length >= FILTERED_FROM && filterBox(filter, t.filter(legend)),
    h('div', { class: 'options' }, boxes),
    h('div', { class: 'hint' }, hint, () => error?.() && h('div', { class: 'problem', role: 'alert' }, error())),
  );
  return { element, values: () => picked.value };
}

/** @param {string} legend @param {Choice[]} choices @param {import('../lib/signals.js').Signal<string>} chosen */
export const radios = (legend, choices, chosen) =>
  group(
    legend,
    h(
      'div',
      { class: 'options' },
      choices.map(([value, label]) =>
        check(label, {
          type: 'radio',
          name: legend,
          checked: chosen.peek() === value,
          oninput: () => (chosen.value = value),
        }),
      ),
    ),
  );
