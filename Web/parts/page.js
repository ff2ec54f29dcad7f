// The frame of a page: where it is, what it is about, and what can be done with all of it.

import { h } from '../lib/dom.js';
import { href } from '../lib/paths.js';
import { texts } from '../texts.js';

/** @typedef {import('../lib/dom.js').Child} Child */
/** @typedef {[label: string, path: string, query?: Record<string, string>]} Above */

/**
 * @param {{ title: string, about?: Child, actions?: Child[], above?: Above[], isNarrow?: boolean }}
 *   options `above` are the pages that lead to this one
 * @param {...Child} children
 */
export const page = ({ title, about, actions = [], above = [], isNarrow = false }, ...children) =>
  h(
    'div',
    { class: `page${isNarrow ? ' narrow' : ''}` },
    h(
      'header',
      { class: 'head' },
      h(
        'div',
        { class: 'titles' },
        above.length
          ? h(
              'div',
              { class: 'path' },
              h(
                'nav',
                { 'aria-label': texts.breadcrumb },
                h(
                  'ol',
                  null,
                  ...above.map(([label, path, query]) => h('li', null, h('a', { href: href(path, query) }, label))),
                ),
              ),
              h('h1', null, title),
            )
          : h('h1', null, title),
        about && h('div', { class: 'muted' }, about),
      ),
      actions.some(Boolean) && h('div', { class: 'actions' }, ...actions),
    ),
    ...children,
  );

/** A part of a page with its own title. @param {string} title @param {...Child} children */
export const section = (title, ...children) =>
  h('section', { class: 'stack tight', 'aria-label': title }, h('h2', null, title), ...children);

/** Names and values. Rows without a value are left out. @param {[name: string, value: Child][]} rows */
export const facts = (rows) =>
  h(
    'dl',
    { class: 'facts' },
    ...rows
      .filter(([, value]) => value !== '' && value !== null && value !== undefined && value !== false)
      .map(([name, value]) => [h('dt', null, name), h('dd', null, value)]),
  );

/** Short texts side by side, such as the names of policies. @param {Child[]} items */
export const badges = (items) =>
  items.length ? h('span', { class: 'row badges' }, ...items.map((item) => h('span', { class: 'badge' }, item))) : '–';

/** @param {Child[]} items */
export const bullets = (items) => h('ul', { class: 'bullets' }, ...items.map((item) => h('li', null, item)));
