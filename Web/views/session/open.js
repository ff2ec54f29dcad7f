// A link that shows a secret once. Link previews load this page, but only a click uses the link up.

import { ApiError, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { fragment } from '../../lib/router.js';
import { signal } from '../../lib/signals.js';
import { form } from '../../parts/fields.js';
import { valuesOfWrapped } from '../../parts/secrets/wrapped.js';
import { failure, message } from '../../parts/states.js';
import { time } from '../../parts/time.js';
import { valueRow } from '../../parts/value-row.js';
import { texts } from '../../texts.js';

export const path = 'open';
export const isPublic = true;
export const title = () => texts.open.title;

const t = texts.open;

/** What the server knows about the link, without using it. */
export async function load() {
  if (!fragment()) return null;
  const answer = await write('sys/wrapping/lookup', { token: fragment() }, { token: '', accept: [400, 403] });
  return answer.data;
}

/** @param {{ data: any }} shown */
export function render({ data }) {
  const values = signal(/** @type {Record<string, any> | null} */ (null));
  const isUsed = signal(!data?.creation_time);
  const unwrap = async () => {
    try {
      const answer = await write('sys/wrapping/unwrap', {}, { token: fragment(), isSecret: true });
      values.value = valuesOfWrapped(data.creation_path, answer);
    } catch (error) {
      if (!(error instanceof ApiError) || error.status !== 400) throw error;
      isUsed.value = true;
    }
  };
  return h(
    'main',
    { class: 'gate' },
    h(
      'div',
      { class: 'brand' },
      h('img', { src: import.meta.resolve('../../icon.svg'), alt: '' }),
      h('h1', null, t.title),
    ),
    h('div', { class: 'card wide stack' }, () => {
      if (values.value) return shown(values.value);
      if (!fragment()) return isReloaded() ? message('info', t.reloaded) : failure(new Error(t.noToken));
      if (isUsed.value)
        return message(
          'warning',
          h('b', null, t.used),
          h('p', null, data?.opened_time ? [t.opened, ' ', time(data.opened_time), '. ', t.usedHint] : t.goneHint),
        );
      return form(
        { label: t.show, submit: unwrap },
        h('p', null, data.created_by ? t.from(data.created_by) : t.fromSomebody, ' ', time(data.creation_time), '.'),
        data.namespace_path ? h('p', null, t.fromNamespace(data.namespace_path)) : null,
        h('p', { class: 'muted' }, t.once),
      );
    }),
  );
}

const isReloaded = () =>
  performance.getEntriesByType('navigation').some((/** @type {any} */ { type }) => type === 'reload');

/** @param {Record<string, any>} values */
const shown = (values) => [
  message('info', t.keep),
  h('div', { class: 'values' }, ...Object.entries(values).map(([name, content]) => valueRow(name, content).element)),
];
