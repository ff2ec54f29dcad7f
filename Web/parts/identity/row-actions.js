// The buttons of a row, by the rights that the person has for it.

import { h } from '../../lib/dom.js';
import { rights } from '../../lib/rights.js';
import { identity } from '../../texts/identity.js';
import { button } from '../fields.js';
import { loaded } from '../forms/loaded.js';
import { rowMenu } from '../menu.js';

const t = identity.people;

/**
 * @template T
 * @param {(row: T) => { path: string, name: string, edit: () => unknown, discard: () => unknown }} describe
 * @returns {import('../table.js').Column<T>}
 */
export const rowActions = (describe) => ({
  label: t.actions,
  isActions: true,
  content(row) {
    const { path, name, edit, discard } = describe(row);
    return loaded(
      () => rights({ edit: [path, 'update'], discard: [path, 'delete'] }),
      (can) =>
        rowMenu(name, [
          can.edit && { label: t.editTitle(name), icon: 'edit', action: edit },
          can.discard && { label: t.deleteTitle(name), icon: 'trash', kind: 'danger', action: discard },
        ]),
    );
  },
});

/**
 * @param {string} path that it writes
 * @param {string} label
 * @param {string} name of the row
 * @param {() => unknown} action
 */
export const actionIfAllowed = (path, label, name, action) =>
  loaded(
    () => rights({ act: [path, 'update'] }),
    (can) => can.act && h('span', null, button(label, action, { kind: 'link', name: `${label}: ${name}` })),
  );
