// Where the server records its requests.

import { read, remove, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon, mountIcon } from '../../lib/icons.js';
import { namespace } from '../../lib/paths.js';
import { may } from '../../lib/rights.js';
import { refresh } from '../../lib/router.js';
import { signal } from '../../lib/signals.js';
import { command } from '../../parts/command.js';
import { confirm } from '../../parts/confirm.js';
import { button, field, form, select } from '../../parts/fields.js';
import { formDialog, showAnswer } from '../../parts/forms/form-dialog.js';
import { ANY_NAME } from '../../parts/forms/subject.js';
import { onlyInRoot } from '../../parts/namespaces/root-only.js';
import { page, section } from '../../parts/page.js';
import { empty } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { toast } from '../../parts/toast.js';
import { setup } from '../../texts/setup.js';

/**
 * @typedef {{ path: string, type: string, description: string, options: Record<string, string>, canDisable: boolean }}
 *   Device
 */

export const path = 'operations/audit';

const { audit: t, mounts } = setup;
export const title = () => t.title;

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({ hash: ['sys/audit-hash/device', 'update'] });

/** @param {unknown} _place @param {AbortSignal} signal */
export async function load(_place, signal) {
  if (namespace) return { devices: [], canEnable: false };
  const { data } = await read('sys/audit', { signal });
  /** @type {Promise<Device>[]} */
  const entries = Object.keys(data)
    .sort()
    .map(async (key) => {
      const path = key.slice(0, -1);
      return { ...data[key], path, canDisable: await may(`sys/audit/${path}`, true, 'delete') };
    });
  const [devices, canEnable] = await Promise.all([Promise.all(entries), may(`sys/audit/${ANY_NAME}`, true, 'update')]);
  return { devices, canEnable };
}

/** @param {{ data: { devices: Device[], canEnable: boolean }, can: Record<string, boolean> }} shown */
export const render = ({ data: { devices, canEnable }, can }) =>
  namespace
    ? onlyInRoot(title(), path)
    : page(
        {
          title: t.title,
          about: t.about,
          actions: [canEnable && button(t.enable, enable, { kind: 'primary', icon: icon('plus') })],
        },
        table({
          rows: devices,
          empty: empty({ icon: 'warning', title: t.none, text: t.noneHint }),
          columns: [
            {
              label: t.path,
              sort: ({ path }) => path,
              content: (device) =>
                h(
                  'span',
                  { class: 'row' },
                  h('span', { class: 'tile' }, mountIcon(device.type)),
                  button(device.path, () => showOptions(device), { kind: 'link' }),
                ),
            },
            { label: t.type, sort: ({ type }) => type, content: ({ type }) => type },
            {
              label: t.target,
              content: ({ options }) => h('code', null, options?.file_path ?? options?.address ?? options?.uri ?? '–'),
            },
            { label: t.description, content: ({ description }) => description || '–' },
            {
              label: mounts.disable,
              isActions: true,
              content: ({ path, canDisable }) =>
                canDisable &&
                button(null, () => disable(path, devices.length === 1), {
                  kind: 'quiet',
                  icon: icon('trash'),
                  name: mounts.disableTitle(path),
                }),
            },
          ],
        }),
        can.hash && devices.length > 0 && section(t.find, h('p', { class: 'muted' }, t.findHint), finder(devices)),
      );

async function enable() {
  const options = { path: 'sys/audit/{name}', isNew: true, label: mounts.enable, naming: { help: t.nameHint } };
  const result = await formDialog(t.enable, options, t.enableHint);
  if (!result) return;
  refresh();
  toast(mounts.enabled(result.path.slice('sys/audit/'.length)));
}

/** Headers can contain a token. @param {Device} device */
const showOptions = ({ path, type, options }) =>
  showAnswer(path, { data: { type, ...options, headers: options?.headers && '••••' }, warnings: [t.optionsHint] });

/** @param {string} name @param {boolean} isLast */
async function disable(name, isLast) {
  const text = [t.disableHint, isLast && ` ${t.lastDevice}`];
  if (!(await confirm({ title: mounts.disableTitle(name), text, action: mounts.disable, name }))) return;
  await remove(`sys/audit/${name}`);
  refresh();
  toast(mounts.disabled(name));
}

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
