// The tree of secrets. It stays beside the selected secret, and fills the page of a small screen.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { onKeys } from '../../lib/keys.js';
import { href } from '../../lib/paths.js';
import { go, place } from '../../lib/router.js';
import { effect, signal, untracked } from '../../lib/signals.js';
import { secrets } from '../../texts/secrets.js';
import { button } from '../fields.js';
import { mayCreate } from './kv.js';
import { cleanPath } from './pasted.js';
import { secretTree } from './secret-tree.js';
import { failure } from '../states.js';
import '../tree.js';

const t = secrets.browse;

/** @param {HTMLElement} outlet */
export function browse(outlet) {
  const tree = secretTree();
  const filter = signal('');
  const problem = signal(/** @type {unknown} */ (null));
  const count = signal(0);
  const isEmpty = signal(false);
  let hasOpened = false;
  const element = /** @type {import('../tree.js').Tree} */ (document.createElement('coffer-tree'));
  element.setAttribute('aria-label', t.tree);
  element.address = ({ id }) => href(`secrets/${id}`);
  element.toggle = (row) => {
    if (row.isOpen) return tree.collapse(row.id);
    void tree.expand(row.id);
    // Opening several folders is one step in the history.
    void go(href(`secrets/${row.id}`), { replace: place.peek().segments.at(-1) === '' });
  };
  element.choose = ({ id }) => go(href(`secrets/${id}`));

  const open = async (path = place.peek().segments.slice(1).join('/')) => {
    try {
      await tree.start();
      problem.value = null;
      isEmpty.value = tree.mounts.length === 0;
      if (path) await tree.reveal(path);
      element.selected = path;
      // Somebody who comes back from a secret sees the same rows as before.
      element.scrollTop = tree.scroll;
      if (!hasOpened || !path.endsWith('/')) element.reveal();
      hasOpened = true;
    } catch (error) {
      problem.value = error;
    }
  };

  effect(() => {
    void tree.changes.value;
    element.rows = tree.rows(filter.value.trim());
    count.value = element.rows.length;
  });
  effect(() => {
    const path = place.value.segments.slice(1).join('/');
    untracked(() => void open(path));
  });
  /** Where `n` and the plus create a secret; empty if the person may not do that. */
  const folder = signal('');
  effect(() => {
    const path = place.value.segments.slice(1, -1).join('/');
    folder.value = '';
    if (path)
      void mayCreate(`${path}/`).then(
        (isAllowed) => isAllowed && (folder.value = `${path}/`),
        () => {},
      );
  });
  const create = () => go(href(`secrets/${folder.peek()}`, { new: '' }));
  onKeys('n', () => {
    if (folder.peek()) void create();
  });
  element.addEventListener(
    'scroll',
    () => {
      if (element.clientHeight) tree.scroll = element.scrollTop;
    },
    { passive: true },
  );

  outlet.classList.add('grow');
  // On a small screen, a folder is the tree, and a secret its own page.
  const hasPage = () => place.value.segments.at(-1) !== '' || place.value.query.has('new');
  return h(
    'div',
    { class: () => `browse${hasPage() ? ' has-page' : ''}${isEmpty.value ? ' is-empty' : ''}` },
    h(
      'div',
      { class: 'pane' },
      h('h1', { class: 'hidden-text only-narrow' }, t.tree),
      h(
        'form',
        { role: 'search', onsubmit: (/** @type {Event} */ event) => event.preventDefault() },
        h(
          'div',
          { class: 'row fixed' },
          h(
            'label',
            { class: 'with-icon grow' },
            icon('search'),
            h('span', { class: 'hidden-text' }, t.filter),
            h('input', {
              type: 'search',
              placeholder: t.filter,
              autocomplete: 'off',
              spellcheck: 'false',
              oninput: (/** @type {any} */ event) => {
                filter.value = event.target.value;
                tree.search(event.target.value.trim());
              },
            }),
          ),
          () => folder.value && button(null, create, { icon: icon('plus'), name: t.create }),
        ),
        h('div', { class: 'hint', role: 'status' }, () => filter.value.trim() && t.found(count.value)),
      ),
      h(
        'div',
        { class: 'tree-area' },
        element,
        () =>
          problem.value &&
          failure(problem.value, () => {
            problem.value = null;
            void open();
          }),
      ),
      goToPath(),
    ),
    outlet,
  );
}

/** For people who may read a secret, but not list its folder. */
function goToPath() {
  const input = h('input', {
    type: 'text',
    name: 'path',
    placeholder: t.goTo,
    'aria-label': t.goTo,
    autocomplete: 'off',
    spellcheck: 'false',
    autocapitalize: 'none',
  });
  return h(
    'form',
    {
      class: 'row fixed',
      onsubmit: (/** @type {Event} */ event) => {
        event.preventDefault();
        const path = cleanPath(input.value);
        if (path) void go(href(`secrets/${path}`));
        input.value = '';
      },
    },
    input,
    button(null, () => input.form?.requestSubmit(), { icon: icon('right'), name: t.go }),
  );
}
