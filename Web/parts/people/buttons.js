// "Give access" and "Remove access" beside answers about access. Their dialogs load at the click.

import { h } from '../../lib/dom.js';
import { rights } from '../../lib/rights.js';
import { access } from '../../texts/access.js';
import { button } from '../fields.js';
import { loaded } from '../operations/loaded.js';

/** @typedef {import('../policies/holders.js').Holder} Holder */

const t = access.review;

const ENTITIES = 'identity/entity/id/*';

/** A grant changes a person, or creates a policy for a group or a role. */
export const mayGive = async () =>
  Object.values(
    await rights({ people: [ENTITIES, 'update'], policies: ['sys/policies/acl/*', 'create', 'update'] }),
  ).includes(true);

/** @param {string} path of the API */
export const giveAccessAt = async (path) => (await import('./give-access.js')).giveAccess(undefined, path);

/** @param {string} path of the API @param {() => unknown} done */
export const giveButton = (path, done) =>
  loaded(
    mayGive,
    (isAllowed) =>
      isAllowed &&
      h(
        'div',
        null,
        button(t.give, () => giveAccessAt(path).then(done)),
      ),
  );

/** @param {import('./sources.js').Scope} scope @param {() => unknown} done @returns {import('../table.js').Column<Holder>} */
export const removalColumn = (scope, done) => ({
  label: t.actions,
  content(holder) {
    const isPerson = holder.kind === 'entity' || (holder.kind === 'user' && holder.mount_type === 'userpass');
    const hasList = holder.kind === 'role' || holder.kind === 'group';
    if (!(isPerson || hasList) || holder.hidden || holder.namespace !== undefined) return null;
    const remove = async () => (await import('./withdrawal.js')).removeAccessOf(holder, scope).then(done);
    return loaded(
      () => rights({ change: [hasList ? (holder.path ?? '') : ENTITIES, 'update'] }),
      (can) => can.change && button(t.remove, remove, { name: `${t.remove}: ${holder.person ?? holder.name}` }),
    );
  },
});
