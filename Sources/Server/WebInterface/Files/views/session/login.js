// Log in, then return to the page that was first asked for.

import { h } from '../../lib/dom.js';
import { BASE, href, safeTarget } from '../../lib/paths.js';
import { go } from '../../lib/router.js';
import { cluster, person } from '../../lib/session.js';
import { loginForm, methods } from '../../parts/session/login.js';
import { texts } from '../../texts.js';

export const path = 'login';
export const isPublic = true;
export const title = () => texts.login.action;
export const load = methods;

/** @param {{ place: import('../../lib/paths.js').Place, data: import('../../parts/session/login.js').Method[] }} shown */
export function render({ place, data }) {
  const to = safeTarget(place.query.get('to'));
  if (person.peek()) void go(to, { replace: true });
  return h(
    'main',
    { class: 'gate' },
    h(
      'div',
      { class: 'brand' },
      h('img', { src: import.meta.resolve('../../icon.svg'), alt: '' }),
      h('h1', null, () => texts.login.title(cluster.value)),
    ),
    h('div', { class: 'card' }, loginForm({ methods: data, done: () => go(to, { replace: true }) })),
    h('p', { class: 'muted small' }, [BASE, href('home')].includes(to) ? texts.login.about : texts.login.returning),
  );
}
