// The first steps with a new server, and which of them are done.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { guides } from '../../texts/guides.js';
import { home as t } from '../../texts/home.js';
import { addressOfGuide, allowedGuides } from '../guides/guide-cards.js';
import { section } from '../page.js';

/** @param {string[]} types of the server's engines and auth methods @returns {Promise<() => import('../../lib/dom.js').Child>} */
export async function checklist(types) {
  const steps = await allowedGuides();
  const row = (/** @type {(typeof steps)[number]} */ [id, type]) =>
    h(
      'li',
      null,
      h(
        'a',
        { href: addressOfGuide(id) },
        h('span', { class: `tick${types.includes(type) ? ' done' : ''}` }, icon('check')),
        h(
          'div',
          null,
          h('b', null, guides[id].title),
          h('span', { class: 'hidden-text' }, types.includes(type) ? `: ${t.done} ` : ': '),
          h('div', { class: 'small muted' }, guides[id].about),
        ),
      ),
    );
  return () => steps.length > 0 && section(t.guides, h('ul', { class: 'card links' }, steps.map(row)));
}
