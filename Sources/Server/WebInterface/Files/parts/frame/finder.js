// Search: areas and pages, secrets in the tree, and whatever somebody pastes.

import { fill, h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { go } from '../../lib/router.js';
import { effect, signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { allowedAreas } from './areas.js';
import { openDialog } from '../dialog.js';
import { cleanPath, isRequestId } from '../secrets/pasted.js';
import { secretTree } from '../secrets/secret-tree.js';

/** @typedef {{ label: string, hint: string, icon: import('../../lib/icons.js').IconName, address: string }} Result */

const MOST = 12;
const t = texts.finder;

/**
 * @param {string} text
 * @param {import('./areas.js').Area[]} areas what the person may open
 * @returns {Result[]}
 */
function results(text, areas) {
  const wanted = text.trim().toLowerCase();
  if (isRequestId(text)) {
    const explain = areas.some(({ pages }) => pages.some(({ id }) => id === 'refusals'));
    return explain
      ? [{ label: text.trim(), hint: t.request, icon: 'shield', address: href(`access/refusals/${text.trim()}`) }]
      : [];
  }
  const pages = areas
    .flatMap((area) => [
      { label: texts.areas[area.id], hint: t.area, icon: area.icon, address: href(`${area.id}/`) },
      ...area.pages.map(({ id }) => ({
        label: texts.pages[id],
        hint: texts.areas[area.id],
        icon: area.icon,
        address: href(`${area.id}/${id}`),
      })),
    ])
    .filter(({ label }) => label.toLowerCase().includes(wanted));
  if (!wanted) return pages;
  const path = cleanPath(text);
  const names = secretTree()
    .rows(cleanPath(wanted))
    .slice(0, MOST)
    .map(
      ({ id, isFolder }) =>
        /** @type {Result} */ ({
          label: id,
          hint: isFolder ? t.folder : t.secret,
          icon: isFolder ? 'folder' : 'key',
          address: href(`secrets/${id}`),
        }),
    );
  const typed =
    path.includes('/') && !names.some(({ label }) => label === path)
      ? [/** @type {Result} */ ({ label: path, hint: t.path, icon: 'right', address: href(`secrets/${path}`) })]
      : [];
  return [...names, ...typed, ...pages].slice(0, MOST);
}

export function openFinder() {
  const areas = signal(/** @type {import('./areas.js').Area[]} */ ([]));
  void allowedAreas()
    .catch(() => [])
    .then((allowed) => {
      areas.value = allowed;
    });
  return openDialog(
    texts.frame.search,
    (close) => {
      /** @type {Result[]} */
      let found = results('', areas.peek());
      let active = 0;
      const list = h('ul', { role: 'listbox', id: 'found', 'aria-label': t.results });
      const status = h('p', { class: 'muted', role: 'status' });
      const choose = (/** @type {Result | undefined} */ result) => {
        if (!result) return;
        close();
        void go(result.address);
      };
      const draw = () => {
        fill(
          list,
          ...found.map((result, index) =>
            h(
              'li',
              {
                role: 'option',
                id: `found-${index}`,
                'aria-selected': String(index === active),
                onclick: () => choose(result),
              },
              icon(result.icon),
              h('span', { class: 'grow' }, result.label),
              h('span', { class: 'small muted' }, result.hint),
            ),
          ),
        );
        list.hidden = !found.length;
        status.textContent = found.length ? '' : t.nothing;
        input.setAttribute('aria-expanded', String(found.length > 0));
        if (found.length) input.setAttribute('aria-activedescendant', `found-${active}`);
        else input.removeAttribute('aria-activedescendant');
      };
      const input = h('input', {
        type: 'text',
        role: 'combobox',
        'aria-controls': 'found',
        'aria-label': texts.frame.search,
        placeholder: texts.frame.search,
        autofocus: true,
        autocomplete: 'off',
        spellcheck: 'false',
        autocapitalize: 'none',
        oninput: (/** @type {any} */ event) => {
          found = results(event.target.value, areas.peek());
          active = 0;
          draw();
          tree.search(cleanPath(event.target.value));
        },
        onkeydown: (/** @type {KeyboardEvent} */ event) => {
          const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
          if (event.key === 'Enter') choose(found[active]);
          else if (step && found.length) active = (active + step + found.length) % found.length;
          else return;
          event.preventDefault();
          draw();
        },
      });
      const tree = secretTree();
      effect(() => {
        void tree.changes.value;
        found = results(input.value, areas.value);
        draw();
      });
      return h(
        'div',
        { class: 'stack tight' },
        h('label', { class: 'with-icon' }, icon('search'), input),
        h('div', null, list, status),
      );
    },
    { kind: 'finder' },
  );
}
