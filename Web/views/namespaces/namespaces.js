// The namespaces directly below the present one.

import { remove, request, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href, namespace } from '../../lib/paths.js';
import { may, rights } from '../../lib/rights.js';
import { refresh } from '../../lib/router.js';
import { onEnd, signal } from '../../lib/signals.js';
import { confirm } from '../../parts/confirm.js';
import { openDialog } from '../../parts/dialog.js';
import { button, field, form } from '../../parts/fields.js';
import { filterBox, fits } from '../../parts/filter.js';
import { formDialog } from '../../parts/forms/form-dialog.js';
import { menu } from '../../parts/menu.js';
import { usableChildren } from '../../parts/namespaces/picker.js';
import { badges, page } from '../../parts/page.js';
import { empty } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { valueRow } from '../../parts/value-row.js';
import { texts } from '../../texts.js';
import { namespaces as t } from '../../texts/namespaces.js';

/**
 * People who may not list namespaces get only the names of those that they can use.
 * @typedef {{ name: string, id?: string, custom_metadata?: Record<string, string>, locked?: boolean, tainted?: boolean,
 *   deletion_error?: string }} Row
 */

export const path = 'setup/namespaces';
export const title = () => t.title;
/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({ create: ['sys/namespaces/new', 'create', 'update'] });

const DELETION_POLL = 1000;

/** @param {unknown} _place @param {AbortSignal} signal @returns {Promise<Row[]>} */
export async function load(_place, signal) {
  const [usable, canList] = await Promise.all([usableChildren(), may('sys/namespaces/', false, 'list')]);
  const data = canList ? (await request('LIST', 'sys/namespaces', { signal, accept: [404] })).data : { keys: usable };
  return (data?.keys ?? []).map((/** @type {string} */ key) => ({ ...data.key_info?.[key], name: key.slice(0, -1) }));
}

/** @param {{ data: Row[], can: Record<string, boolean> }} shown */
export function render({ data: rows, can }) {
  if (rows.some((row) => row.tainted && !row.deletion_error)) {
    const timer = setTimeout(refresh, DELETION_POLL);
    onEnd(() => clearTimeout(timer));
  }
  const filter = signal('');
  const create = async () => (await formDialog(t.create, { path: 'sys/namespaces/{name}', isNew: true })) && refresh();
  return page(
    {
      title: t.title,
      about: t.about,
      actions: [can.create && button(t.create, create, { kind: 'primary', icon: icon('plus') })],
    },
    rows.length > 0 && h('div', { class: 'toolbar' }, filterBox(filter, t.filter)),
    table({
      rows: () => rows.filter((row) => fits(filter.value, [row.name, row.id, ...metadataOf(row)])),
      empty: empty({ icon: 'cube', title: rows.length ? t.noMatch : t.none }),
      columns: [
        {
          label: t.name,
          sort: ({ name }) => name,
          content: ({ name }) => h('a', { href: href('home', {}, `${namespace}${name}/`) }, name),
        },
        { label: t.state, content: stateOf },
        { label: t.metadata, content: (row) => badges(metadataOf(row)) },
        { label: t.id, content: ({ id }) => id ?? '–' },
        {
          label: t.actions,
          isActions: true,
          content: (row) =>
            row.id && menu({ name: t.actionsFor(row.name), kind: 'quiet', items: () => actionsFor(row) }),
        },
      ],
    }),
  );
}

/** @param {Row} row */
const metadataOf = (row) => Object.entries(row.custom_metadata ?? {}).map(([key, value]) => `${key}: ${value}`);

/** @param {Row} row */
function stateOf({ id, locked, tainted, deletion_error: problem }) {
  if (tainted) return h('div', null, h('span', { class: 'badge error' }, t.deleting), ' ', problem);
  return id ? h('span', { class: `badge ${locked ? 'warning' : 'good'}` }, locked ? t.locked : t.active) : '–';
}

/** @param {Row} row */
async function actionsFor({ name, locked }) {
  const own = `sys/namespaces/${name}`;
  const lockPath = `sys/namespaces/api-lock/${locked ? 'unlock' : 'lock'}/${name}`;
  const can = await rights({
    edit: [own, 'update'],
    remove: [own, 'delete'],
    lock: [lockPath, 'update'],
    appoint: [`${name}/identity/group`, 'update'],
  });
  const edit = async () => (await formDialog(name, { path: own })) && refresh();
  const discard = async () => {
    if (!(await confirm({ title: t.deleteTitle(name), text: t.deleteHint, action: t.delete, name }))) return;
    await remove(own);
    refresh();
  };
  return [
    { label: t.open, href: href('home', {}, `${namespace}${name}/`) },
    can.appoint && !locked && { label: t.appoint, href: href('home', { appoint: '' }, `${namespace}${name}/`) },
    can.edit && { label: t.edit, action: edit },
    can.lock && { label: locked ? t.unlock : t.lock, action: () => (locked ? unlock : lock)(name, lockPath) },
    can.remove && { label: t.delete, kind: 'danger', action: discard },
  ];
}

/** @param {string} name @param {string} route */
async function lock(name, route) {
  if (!(await confirm({ title: t.lockTitle(name), text: t.lockHint, action: t.lock }))) return;
  const { data } = await write(route);
  refresh();
  await openDialog(
    t.lockedTitle(name),
    (close) => [
      h('p', null, t.keyHint),
      valueRow(t.key, data.unlock_key).element,
      h(
        'div',
        null,
        button(texts.close, () => close()),
      ),
    ],
    { isFirm: true },
  );
}

/** @param {string} name @param {string} route */
const unlock = (name, route) =>
  openDialog(t.unlockTitle(name), (close) => {
    const submit = async (/** @type {Record<string, string>} */ { key }) => {
      await write(route, { unlock_key: key.trim() || undefined });
      close();
      refresh();
    };
    return form(
      { label: t.unlock, submit, more: button(texts.cancel, () => close()) },
      field(t.key, { name: 'key', type: 'password', autofocus: true, hint: t.unlockHint }),
    );
  });
