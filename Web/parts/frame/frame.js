// What surrounds every page of a person who is logged in: top bar and navigation.

import { h, listen } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import * as keys from '../../lib/keys.js';
import { href, namespace } from '../../lib/paths.js';
import { go, mayLeave, place } from '../../lib/router.js';
import { cluster, end, person } from '../../lib/session.js';
import { effect, signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { followWaiting } from '../approvals/waiting.js';
import { AREAS } from './areas.js';
import { followAreas, navigation, siblingTabs } from './navigation.js';
import '../approvals/held.js';
import { attempt, button, check } from '../fields.js';
import { menu } from '../menu.js';
import { namespacePicker } from '../namespaces/picker.js';
import { duration } from '../time.js';

const t = texts.frame;
let isListening = false;

/** The first view appears without waiting for dialogs. */
const dialogs = () => import('../dialog.js');

/** @param {HTMLElement} outlet */
export function frame(outlet) {
  if (!isListening) keys.start();
  isListening = true;
  const isOpen = signal(false);
  effect(() => {
    void place.value;
    isOpen.value = false;
  });
  listen(document, 'pointerdown', ({ target }) => {
    if (isOpen.value && !target.closest('.nav, .topbar')) isOpen.value = false;
  });
  for (const { id, key } of AREAS) keys.onKeys(`g ${key}`, () => go(href(`${id}/`)));
  keys.onKeys('/', find);
  keys.onKeys('?', () => attempt(showKeys));
  followWaiting();
  const areas = followAreas();
  outlet.classList.add('main');
  return h(
    'div',
    { class: 'frame' },
    h(
      'header',
      { class: 'topbar' },
      button(
        null,
        () => {
          isOpen.value = !isOpen.value;
        },
        { kind: 'quiet only-narrow', icon: icon('menu'), name: t.menu, 'aria-expanded': () => String(isOpen.value) },
      ),
      h(
        'a',
        { class: 'home', href: href('home') },
        h('img', { src: import.meta.resolve('../../icon.svg'), alt: '' }),
        h('span', null, texts.product),
      ),
      namespacePicker(),
      h('button', { type: 'button', class: 'button search only-wide', onclick: find }, icon('search'), t.search),
      button(null, () => void find(), { kind: 'quiet only-narrow', icon: icon('search'), name: t.search }),
      h('span', { class: 'push only-wide' }),
      () => cluster.value && h('span', { class: 'badge only-wide', title: t.cluster }, cluster.value),
      account(),
    ),
    navigation(areas, isOpen),
    h('main', { id: 'main', tabindex: -1 }, foreignNotice(), siblingTabs(areas), outlet),
  );
}

function foreignNotice() {
  const home = person.peek()?.namespace ?? '';
  return (
    !namespace.startsWith(home) &&
    h('div', { class: 'message warning' }, h('a', { href: href('home', {}, home) }, texts.namespace.foreign(home)))
  );
}

async function find() {
  const { openFinder } = await import('./finder.js');
  await openFinder();
}

function account() {
  return menu({
    name: t.accountOf(person.peek()?.name || ''),
    icon: 'person',
    kind: 'quiet account',
    label: h('span', { class: 'only-wide' }, () => person.value?.name || t.account),
    items: () => {
      const who = person.peek();
      return [
        h(
          'div',
          { class: 'about stack tight' },
          h('b', null, who?.name || t.account),
          h('div', { class: 'small muted' }, t.policies(who?.policies ?? [])),
          h(
            'div',
            { class: 'small muted' },
            who?.expires ? t.ends(duration((who.expires - Date.now()) / 1000)) : t.noEnd,
          ),
        ),
        'line',
        { label: t.myAccount, icon: 'person', action: () => go(href('account', {}, who?.namespace)) },
        { label: t.requests, icon: 'terminal', action: async () => (await import('./calls.js')).showCalls() },
        { label: t.keys, icon: 'info', action: showKeys },
        { label: t.theme(isDark()), icon: 'show', action: changeTheme },
        'line',
        { label: t.logOut, icon: 'leave', action: logOut },
      ];
    },
  });
}

async function logOut() {
  if (!(await mayLeave())) return;
  const { openDialog } = await dialogs();
  const isIssued = person.peek()?.isIssued ?? false;
  // A pasted token may be in use elsewhere.
  const revoke =
    isIssued ||
    (await openDialog(t.logOut, (close) => [
      h('p', null, t.pasted),
      h(
        'div',
        { class: 'row' },
        button(t.keepToken, () => close(false), { kind: 'primary' }),
        button(t.revokeToken, () => close(true), { kind: 'danger' }),
      ),
    ]));
  if (revoke === undefined) return;
  const ended = end(/** @type {boolean} */ (revoke));
  await go(href('login'), { replace: true });
  await ended;
}

const isDark = () => {
  const chosen = document.documentElement.dataset.theme;
  return chosen ? chosen === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
};

function changeTheme() {
  const next = isDark() ? 'light' : 'dark';
  document.documentElement.dataset.theme = next;
  localStorage.setItem('coffer.theme', next);
}

async function showKeys() {
  const { openDialog } = await dialogs();
  return openDialog(t.keys, (close) => [
    h(
      'dl',
      { class: 'facts keys' },
      ...t.keyList.map(([key, meaning]) => [
        h('dt', null, ...key.split(' ').map((/** @type {string} */ part) => [h('kbd', null, part), ' '])),
        h('dd', null, meaning),
      ]),
    ),
    check(t.letters, {
      checked: keys.lettersAreOn(),
      onchange: (/** @type {any} */ event) => keys.useLetters(event.target.checked),
    }),
    h(
      'div',
      null,
      button(texts.close, () => close()),
    ),
  ]);
}
