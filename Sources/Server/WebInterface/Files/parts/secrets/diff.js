// The difference between two versions of a secret. Values are masked until somebody asks for them.

import { h, listen } from '../../lib/dom.js';
import { signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { secrets } from '../../texts/secrets.js';
import { compare, lines } from './merge.js';

const t = secrets.diff;

/**
 * @param {import('./merge.js').Values} before
 * @param {import('./merge.js').Values} after
 */
export function diff(before, after) {
  const changes = compare(before, after);
  const changed = changes.filter(({ kind }) => kind !== 'same');
  const same = changes.filter(({ kind }) => kind === 'same');
  const isShown = signal(false);
  listen(window, 'coffer-mask', () => {
    isShown.value = false;
  });
  return h(
    'div',
    { class: 'stack' },
    h(
      'div',
      { class: 'row' },
      h('span', { class: 'muted' }, t.summary(changed.length)),
      h('span', { class: 'push' }),
      changed.length > 0 &&
        h(
          'button',
          {
            type: 'button',
            class: 'button',
            onclick: () => {
              isShown.value = !isShown.value;
            },
          },
          () => (isShown.value ? texts.value.hideAll : texts.value.showAll),
        ),
    ),
    changed.length + same.length > 0 &&
      h(
        'div',
        { class: 'diff' },
        ...changed.map((change) =>
          h(
            'div',
            { class: 'change' },
            h('div', null, h('b', null, change.name), ' ', h('span', { class: 'badge' }, t.kinds[change.kind])),
            () => h('div', { class: 'lines' }, ...parts(change, isShown.value)),
          ),
        ),
        same.length > 0 && h('div', { class: 'muted' }, t.same(same.map(({ name }) => name))),
      ),
  );
}

/** @param {import('./merge.js').Change} change @param {boolean} isShown */
function parts(change, isShown) {
  const shown = isShown
    ? lines(change.before, change.after)
    : [...(change.kind === 'added' ? [] : ['−']), ...(change.kind === 'removed' ? [] : ['+'])].map((sign) => ({
        sign,
        text: '••••••••••••',
      }));
  return shown.map(({ sign, text }) =>
    h(
      'span',
      {
        class: `line ${{ '+': 'added', '−': 'removed' }[sign] ?? ''}`,
        'data-sign': sign,
      },
      h('span', null, text),
    ),
  );
}
