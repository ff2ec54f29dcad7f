// "Give access" and "Remove access" beside answers about access. Their dialogs load at the click.

import { h } from '../../lib/dom.js';
import { rights } from '../../lib/rights.js';
import { access } from '../../texts/access.js';
import { button } from '../fields.js';
import { loaded } from '../operations/loaded.js';

/** @typedef {import('../policies/holders.js').Holder} Holder */

const t = access.review;

/** @param {() => import('../../lib/dom.js').Child} draw */
const forAdministrators = (draw) =>
  loaded(
    () => rights({ change: ['identity/entity/id/*', 'update'] }),
    (can) => can.change && draw(),
  );

/** @param {string} path of the API @param {() => unknown} done */
export function giveButton(path, done) {
  const give = async () => (await import('./give-access.js')).giveAccess(undefined, path).then(done);
  return forAdministrators(() => h('div', null, button(t.give, give)));
}

/** @param {import('./sources.js').Scope} scope @param {() => unknown} done @returns {import('../table.js').Column<Holder>} */
export const removalColumn = (scope, done) => ({
  label: t.actions,
  content(holder) {
    const isPerson = holder.kind === 'entity' || (holder.kind === 'user' && holder.mount_type === 'userpass');
    if (!isPerson || holder.hidden || holder.namespace !== undefined) return null;
    const remove = async () => (await import('./withdrawal.js')).removeAccessOf(holder, scope).then(done);
    return forAdministrators(() => button(t.remove, remove, { name: `${t.remove}: ${holder.person ?? holder.name}` }));
  },
});
