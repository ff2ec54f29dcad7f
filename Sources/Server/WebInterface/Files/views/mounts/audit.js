// Where the server records its requests.

import { read, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { signal } from '../../lib/signals.js';
import { command } from '../../parts/command.js';
import { field, form, select } from '../../parts/fields.js';
import { page, section } from '../../parts/page.js';
import { empty } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { setup } from '../../texts/setup.js';

/** @typedef {{ path: string, type: string, description: string, options: Record<string, string> }} Device */

export const path = 'operations/audit';

const t = setup.audit;
export const title = () => t.title;

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({ hash: ['sys/audit-hash/device', 'update'] });

/** @param {unknown} _place @param {AbortSignal} signal @returns {Promise<Device[]>} */
export const load = async (_place, signal) =>
  Object.entries((await read('sys/audit', { signal })).data).map(([path, device]) => ({
    ...device,
    path: path.slice(0, -1),
  }));

/** @param {{ data: Device[], can: Record<string, boolean> }} shown */
export const render = ({ data, can }) =>
  page(
    { title: t.title, about: t.about },
    table({
      rows: data,
      empty: empty({
        icon: 'warning',
        title: t.none,
        text: t.noneHint,
        action: command('coffer audit enable file file_path=/var/log/coffer/audit.log', t.command),
      }),
      columns: [
        { label: t.path, sort: ({ path }) => path, content: ({ path }) => h('b', null, path) },
        { label: t.type, sort: ({ type }) => type, content: ({ type }) => type },
        {
          label: t.target,
          content: ({ options }) => h('code', null, options?.file_path ?? options?.address ?? options?.uri ?? '–'),
        },
        { label: t.description, content: ({ description }) => description || '–' },
      ],
    }),
    can.hash && data.length > 0 && section(t.find, h('p', { class: 'muted' }, t.findHint), finder(data)),
  );

/** @param {Device[]} devices */
function finder(devices) {
  const hash = signal('');
  return h(
    'div',
    { class: 'stack' },
    form(
      {
        label: t.hash,
        kind: '',
        class: 'question',
        submit: async ({ device, value }) => {
          if (!value) throw new Error(t.needsValue);
          hash.value = (await write(`sys/audit-hash/${device}`, { input: value })).data.hash;
        },
      },
      field(t.device, {
        control: select(
          devices.map(({ path }) => [path, path]),
          { name: 'device' },
        ),
      }),
      field(t.value, { name: 'value', type: 'password', autocomplete: 'off' }),
    ),
    () => hash.value && command(hash.value, t.result),
  );
}
