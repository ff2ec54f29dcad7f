// The tabs Versions and Details of a secret.

import { read, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { refresh } from '../../lib/router.js';
import { texts } from '../../texts.js';
import { secrets } from '../../texts/secrets.js';
import { changesOf } from '../changes.js';
import { confirm, openDialog } from '../dialog.js';
import { button, check, field, form } from '../fields.js';
import { apiPath, changeVersions } from './kv.js';
import { menu } from '../menu.js';
import { undelete } from './secret-actions.js';
import { table } from '../table.js';
import { time } from '../time.js';
import { toast } from '../toast.js';

/** @typedef {import('./kv.js').Secret} Secret */
/** @typedef {import('../../lib/signals.js').Signal<import('./kv.js').Metadata | null>} Metadata */

const t = secrets.history;

/** @typedef {import('./kv.js').Version & { isCurrent: boolean, isDeleted: boolean, isReadable: boolean }} Row */

/** @param {Secret} secret @param {Record<string, boolean>} can @param {Metadata} metadata */
export function versions(secret, can, metadata) {
  const current = () => metadata.value?.current ?? 0;
  /** @returns {Row[]} */
  const rows = () =>
    (metadata.value?.versions ?? []).map((version) => {
      const isDeleted = version.deleted !== '' && Date.parse(version.deleted) <= Date.now();
      return {
        ...version,
        isDeleted,
        isCurrent: version.version === current(),
        isReadable: can.read && !isDeleted && !version.isDestroyed,
      };
    });
  return table({
    rows,
    columns: [
      {
        label: t.version,
        sort: ({ version }) => version,
        content: ({ version, isReadable, isCurrent }) =>
          isReadable
            ? h(
                'a',
                { href: href(`secrets/${secret.full}`, isCurrent ? {} : { version: String(version) }) },
                secrets.secret.version(version),
              )
            : secrets.secret.version(version),
      },
      { label: t.created, sort: ({ created }) => created, content: ({ created }) => time(created) },
      { label: t.by, sort: ({ by }) => by, content: ({ by }) => by || '–' },
      {
        label: t.state,
        content: (row) => {
          if (row.isDestroyed) return h('span', { class: 'badge error' }, t.destroyed);
          if (row.isDeleted) return h('span', { class: 'badge warning' }, t.deleted);
          return row.isCurrent ? h('span', { class: 'badge good' }, t.current) : '–';
        },
      },
      {
        label: secrets.secret.more,
        isActions: true,
        content: (row) =>
          versionActions(secret, can, row, current()).length > 0 &&
          menu({
            name: t.actions(row.version),
            kind: 'quiet',
            items: () => versionActions(secret, can, row, current()),
          }),
      },
    ],
  });
}

/** @param {Secret} secret @param {Record<string, boolean>} can @param {Row} row @param {number} current */
function versionActions(secret, can, { version, isCurrent, isDeleted, isDestroyed, isReadable }, current) {
  const compare = (/** @type {number} */ from, /** @type {number} */ to) =>
    href(`secrets/${secret.full}`, { compare: `${from}..${to}` });
  return /** @type {import('../menu.js').Item[]} */ (
    [
      isReadable && !isCurrent && { label: t.compare, icon: 'history', href: compare(version, current) },
      isReadable && version > 1 && { label: t.comparePrevious, icon: 'history', href: compare(version - 1, version) },
      isDeleted &&
        !isDestroyed &&
        can.undelete && { label: secrets.secret.undelete, icon: 'reload', action: () => undelete(secret, version) },
      !isDeleted &&
        !isDestroyed &&
        can.remove && {
          label: t.delete,
          icon: 'trash',
          kind: 'danger',
          action: async () => {
            await changeVersions(secret, 'delete', [version]);
            refresh();
            toast(secrets.actions.versionDeleted(version), can.undelete ? () => undelete(secret, version) : undefined);
          },
        },
      !isDestroyed &&
        can.destroy && { label: t.destroy, icon: 'warning', kind: 'danger', action: () => destroy(secret, version) },
    ].filter(Boolean)
  );
}

/** @param {Secret} secret @param {number} version */
async function destroy(secret, version) {
  if (!(await confirm({ title: t.destroyTitle(version), text: t.destroyHint, action: t.destroy, name: secret.name })))
    return;
  await changeVersions(secret, 'destroy', [version]);
  refresh();
  toast(t.destroyedVersion(version));
}

/** @param {Secret} secret @param {Record<string, boolean>} can @param {Metadata} metadata */
export const details = (secret, can, metadata) => () => {
  const known = metadata.value;
  if (!known) return null;
  const custom = Object.entries(known.custom);
  /** @type {[string, import('../../lib/dom.js').Child][]} */
  const facts = [
    [t.created, time(known.created)],
    [t.updated, time(known.updated)],
    [t.maxVersions, known.maxVersions ? String(known.maxVersions) : t.engineDefault],
    [t.deleteAfter, known.deleteAfter === '0s' ? t.never : known.deleteAfter],
    [t.needsCas, known.needsCas ? t.yes : t.no],
    ...custom.map(([name, value]) => /** @type {[string, string]} */ ([name, value])),
  ];
  return h(
    'div',
    { class: 'stack' },
    h('dl', { class: 'facts' }, ...facts.map(([name, value]) => [h('dt', null, name), h('dd', null, value)])),
    can.editMetadata &&
      h(
        'div',
        null,
        button(t.edit, () => void editDetails(secret, known), { icon: icon('edit') }),
      ),
  );
};

/** @param {[string, string]} entry */
const lineOf = ([name, value]) => `${name}=${value}`.replace(/[\r\n]+/g, ' ').trim();

/** @param {string} text */
const linesOf = (text) =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean);

/**
 * A line cannot show every entry exactly, so an unchanged line stands for its old entry.
 * @param {string} text
 * @param {Record<string, string>} old
 */
const customIn = (text, old) =>
  Object.fromEntries(
    linesOf(text).map(
      (line) =>
        Object.entries(old).find((entry) => lineOf(entry) === line) ?? [
          line.slice(0, line.indexOf('=')).trim(),
          line.slice(line.indexOf('=') + 1).trim(),
        ],
    ),
  );

/** @param {Secret} secret @param {import('./kv.js').Metadata} known */
function editDetails(secret, known) {
  const custom = Object.entries(known.custom).map(lineOf).join('\n');
  return openDialog(t.edit, (close) =>
    form(
      {
        label: t.save,
        more: button(texts.cancel, () => close()),
        submit: async (data) => {
          const wrong = linesOf(data.custom).find((line) => !line.includes('='));
          if (wrong) throw new Error(t.wrongLine(wrong));
          const path = apiPath(secret, 'metadata');
          const body = changesOf(
            {
              max_versions: known.maxVersions,
              delete_version_after: known.deleteAfter,
              cas_required: known.needsCas,
              custom_metadata: known.custom,
            },
            {
              max_versions: Number(data.max) || 0,
              delete_version_after: data.after || '0s',
              cas_required: data.cas === 'on',
              custom_metadata: customIn(data.custom, known.custom),
            },
            (await read(path)).data,
          );
          if (Object.keys(body).length) await write(path, body);
          close();
          refresh();
        },
      },
      field(t.maxVersions, { name: 'max', type: 'number', min: 0, value: known.maxVersions, hint: t.maxHint }),
      field(t.deleteAfter, {
        name: 'after',
        value: known.deleteAfter === '0s' ? '' : known.deleteAfter,
        hint: t.afterHint,
      }),
      check(t.casLabel, { name: 'cas', checked: known.needsCas }),
      field(t.custom, {
        control: h('textarea', { name: 'custom', rows: 4, value: custom, spellcheck: 'false' }),
        hint: t.customHint,
      }),
    ),
  );
}
