// Creates transit keys, and changes their settings.

import { create, read, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { go, refresh } from '../../lib/router.js';
import { signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { tools } from '../../texts/tools.js';
import { changesOf, stillThere } from '../changes.js';
import { confirm } from '../confirm.js';
import { openDialog } from '../dialog.js';
import { button, check, field, form, select } from '../fields.js';
import { duration } from '../time.js';
import { toast } from '../toast.js';

/**
 * @typedef {object} Key
 * @property {string} type
 * @property {boolean} derived
 * @property {boolean} supports_encryption
 * @property {boolean} supports_signing
 * @property {boolean} exportable
 * @property {boolean} allow_plaintext_backup
 * @property {boolean} deletion_allowed
 * @property {boolean} [imported_key_allow_rotation]
 * @property {number} auto_rotate_period
 * @property {number} latest_version
 * @property {number} min_available_version
 * @property {number} min_decryption_version
 * @property {number} min_encryption_version
 * @property {Record<string, number | { creation_time: string, public_key: string }>} [keys] absent for HMAC keys
 */

const t = tools.transit;
const PERIODS = [0, 30, 90, 365].map((days) => days * 86_400);
const NUMBERS = /** @type {const} */ (['auto_rotate_period', 'min_decryption_version', 'min_encryption_version']);
const SWITCHES = /** @type {const} */ (['deletion_allowed', 'exportable', 'allow_plaintext_backup']);

/** @param {number} seconds */
export const periodText = (seconds) => (seconds ? t.every(duration(seconds)) : t.never);

/** Those that can be used again, newest first. @param {Key} key */
export const versionsOf = ({ latest_version: latest, min_available_version: oldest }) =>
  Array.from({ length: latest - Math.max(oldest, 1) + 1 }, (_, index) => latest - index);

/**
 * @param {(typeof NUMBERS)[number]} name
 * @param {number} value
 * @param {number[]} others
 * @param {(value: number) => string} text
 */
function numberField(name, value, others, text) {
  const control = select(
    [...new Set([...others, value])].map((one) => [String(one), text(one)]),
    { name, value },
  );
  return field(t.settings[name], { control, hint: t.hints[name] });
}

/** @param {string} mount */
export async function createKey(mount) {
  const { options } = (await read(`sys/internal/ui/mounts/${mount}`, { quiet: true })).data;
  const types = Object.entries({ ...t.types, ...(options?.extended_key_types === 'true' && t.extendedTypes) });
  const error = signal('');
  await openDialog(t.new, (close) => {
    const submit = async (/** @type {Record<string, string>} */ typed) => {
      const name = typed.name.trim();
      const path = `${mount}keys/${name}`;
      error.value = /^\w([\w.-]*\w)?$/.test(name) ? '' : t.badName;
      // The server would report success, and keep the old key with its old type.
      if (!error.peek() && (await read(path, { accept: [403, 404] })).data) error.value = t.exists;
      if (error.peek()) return;
      const [type, parameter_set] = typed.type.split(' ');
      await create(
        path,
        {
          type,
          parameter_set,
          key_size: type === 'hmac' ? 32 : undefined,
          derived: Boolean(typed.derived),
          auto_rotate_period: Number(typed.auto_rotate_period),
        },
        { taken: new Error(t.exists) },
      );
      close();
      await go(href(`tools/transit/${mount}${name}`));
    };
    return form(
      { label: t.create, submit, more: button(texts.cancel, () => close()) },
      field(t.name, { name: 'name', autofocus: true, error: () => error.value }),
      field(t.type, {
        control: select(
          types.map(([type, use]) => [type, `${type} (${use})`]),
          { name: 'type' },
        ),
      }),
      numberField('auto_rotate_period', 0, PERIODS, periodText),
      check(t.derive, { name: 'derived' }),
    );
  });
}

/** @param {string} path @param {Key} key */
export function editSettings(path, key) {
  const switches = SWITCHES.filter((name) => name === 'deletion_allowed' || !key[name]);
  const shown = Object.fromEntries([...NUMBERS, ...switches].map((name) => [name, key[name]]));
  return openDialog(t.edit, (close) => {
    const submit = async (/** @type {Record<string, string>} */ data) => {
      const typed = Object.fromEntries([
        ...NUMBERS.map((name) => [name, Number(data[name])]),
        ...switches.map((name) => [name, Boolean(data[name])]),
      ]);
      if ((typed.exportable || typed.allow_plaintext_backup) && !(await confirm(t.irreversible))) return;
      const changes = changesOf(shown, typed, (await stillThere(read(path))).data);
      if (Object.keys(changes).length) await write(`${path}/config`, changes);
      close();
      refresh();
      toast(t.saved);
    };
    return form(
      { label: t.save, submit, more: button(texts.cancel, () => close()) },
      numberField('auto_rotate_period', key.auto_rotate_period, PERIODS, periodText),
      numberField('min_decryption_version', key.min_decryption_version, versionsOf(key), String),
      numberField('min_encryption_version', key.min_encryption_version, [0, ...versionsOf(key)], (one) =>
        String(one || t.any),
      ),
      h(
        'div',
        { class: 'stack tight' },
        switches.map((name) => check(t.settings[name], { name, checked: key[name] })),
      ),
    );
  });
}
