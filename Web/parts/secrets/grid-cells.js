// The cells of the grid of environments, and what a person can do with one.

import { h } from '../../lib/dom.js';
import { asText } from '../../lib/json.js';
import { href } from '../../lib/paths.js';
import { rights } from '../../lib/rights.js';
import { texts } from '../../texts.js';
import { tools } from '../../texts/secret-tools.js';
import { copy } from '../clipboard.js';
import { confirm } from '../confirm.js';
import { openDialog } from '../dialog.js';
import { button } from '../fields.js';
import { menu } from '../menu.js';
import { toast } from '../toast.js';
import { valueRow } from '../value-row.js';
import { differs } from './environments.js';
import { fieldForm } from './field-form.js';
import { secretAt, secretNeeds } from './kv.js';
import { saveSecret, whatHappened } from './saving.js';
import { secretTree } from './secret-tree.js';

/** @typedef {import('./environments.js').Row} Row */
/** @typedef {import('./grid-data.js').GridData} GridData */

const t = tools.grid;
const PRESENT = ['set', 'equal', 'different'];
/** @type {Record<string, import('../../lib/icons.js').IconName>} */
const ICONS = {
  missing: 'close',
  set: 'check',
  equal: 'equal',
  different: 'unequal',
  unread: 'hide',
  deleted: 'trash',
};

/** @param {GridData} data @param {string[]} labels of the columns @param {Row} row @param {number} column */
export function gridCell(data, labels, row, column) {
  const { state, twin, sharedWith } = row.cells[column];
  const isShared = sharedWith !== undefined;
  const text =
    isShared || (state === 'equal' && differs(row)) ? t.equalTo(labels[sharedWith ?? twin]) : t.states[state];
  const opener = menu({
    name: t.cell(row.field ?? '', row.secret, labels[column], text),
    label: text,
    icon: isShared ? 'warning' : (ICONS[state] ?? 'lock'),
    kind: `quiet cell ${isShared ? 'shared' : state}`,
    items: () => actionsOf(data, labels, row, column),
  });
  opener.tabIndex = -1;
  return opener;
}

/** @param {GridData} data @param {string} path */
async function readable(data, path) {
  const content = await data.contentOf(path);
  if (content.isDenied) throw new Error(texts.errors.denied);
  if (!content.values && !content.isAbsent) throw new Error(`${whatHappened(content)}.`);
  return content;
}

/** @param {GridData} data @param {string} path @param {string} field */
async function valueAt(data, path, field) {
  const { values } = await readable(data, path);
  if (!values || !Object.hasOwn(values, field)) throw new Error(t.gone(field, path));
  return values[field];
}

/** @param {GridData} data @param {string[]} labels @param {Row} row @param {number} column */
async function actionsOf(data, labels, { secret: name, field, cells }, column) {
  const path = data.columns[column] + name;
  const secret = await secretAt(path);
  const can = await rights(secretNeeds(secret));
  const open = { label: t.open, icon: /** @type {const} */ ('key'), href: href(`secrets/${path}`) };
  if (field === null || !can.read || cells[column].state === 'deleted') return [open];
  const saved = async () => {
    await Promise.all([data.readAgain(path), secretTree().refresh(path)]);
    toast(t.saved(field, labels[column]));
  };
  const edit = async () => {
    const content = await readable(data, path);
    const title = t.where(field, path);
    if (await openDialog(title, (end) => fieldForm({ secret, content, name: field, can, end }))) await saved();
  };
  const fill = async (/** @type {number} */ from) => {
    // The source may have changed since the grid was read.
    await data.readAgain(data.columns[from] + name);
    const [value, content] = await Promise.all([valueAt(data, data.columns[from] + name, field), readable(data, path)]);
    const isReplaced = Object.hasOwn(content.values ?? {}, field);
    if (isReplaced && !(await confirm(t.replace(t.where(field, path), labels[from])))) return;
    await saveSecret(secret, content, { ...content.values, [field]: value }, can);
    await saved();
  };
  const sources = [...cells.keys()].filter((index) => index !== column && PRESENT.includes(cells[index].state));
  const hasValue = cells[column].state !== 'missing';
  const canWrite = can.create || can.update || can.patch;
  return /** @type {import('../menu.js').Item[]} */ ([
    hasValue && {
      label: t.show,
      icon: 'show',
      action: async () => reveal(field, path, await valueAt(data, path, field)),
    },
    hasValue && {
      label: t.copy,
      icon: 'copy',
      action: async () => {
        await copy(asText(await valueAt(data, path, field)));
        toast(texts.copied(field));
      },
    },
    canWrite && { label: hasValue ? t.edit : t.set, icon: 'edit', action: edit },
    ...sources.map(
      (from) =>
        canWrite && { label: t.fill(labels[from]), icon: from < column ? 'right' : 'left', action: () => fill(from) },
    ),
    open,
  ]);
}

/** @param {string} field @param {string} path @param {unknown} value */
const reveal = (field, path, value) =>
  openDialog(
    t.where(field, path),
    (close) => {
      const row = valueRow(field, value);
      row.value.show(true);
      return [
        row.element,
        h(
          'div',
          null,
          button(texts.close, () => close(), { autofocus: true }),
        ),
      ];
    },
    { kind: 'wide' },
  );
