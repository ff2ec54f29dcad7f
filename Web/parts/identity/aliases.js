// The names by which auth methods know an entity or an external group.

import { h } from '../../lib/dom.js';
import { icon, mountIcon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { texts } from '../../texts.js';
import { identity } from '../../texts/identity.js';
import { button } from '../fields.js';
import { formDialog } from '../forms/form-dialog.js';
import { FieldError } from '../forms/values.js';
import { message } from '../states.js';
import { table } from '../table.js';
import { pickedFrom } from './directory.js';
import { changed, discard, edit } from './editing.js';
import { readExisting, requireExisting } from './existing.js';
import { aliasText, entities, methodOf, nameOf } from './identity.js';
import { sectionWith, withTile } from './lists.js';
import { rowActions } from './row-actions.js';

/** @typedef {import('./identity.js').Alias} Alias */
/** @typedef {{ kind: 'entity' | 'group', id: string, name: string, aliases: Alias[] }} Owner */
/** @typedef {import('./directory.js').Directory} Directory */

const t = identity.aliases;
/** These report no groups. */
const WITHOUT_GROUPS = ['token', 'userpass', 'approle'];

/** @param {Owner} owner @param {Directory} directory @param {boolean} canAdd */
export function aliasSection(owner, directory, canAdd) {
  const { kind, aliases } = owner;
  // A group has at most one alias. For an entity, the list tells whether the alias is free.
  const isOffered = canAdd && (kind === 'group' ? aliases.length === 0 : directory.entities !== null);
  const method = (/** @type {Alias} */ alias) =>
    directory.mounts && alias.mount_path
      ? h('a', { href: href(`access/logins/${methodOf(alias)}/`) }, methodOf(alias))
      : methodOf(alias);
  return sectionWith(
    t.title,
    isOffered && button(t.add, () => add(owner, directory), { icon: icon('plus') }),
    table({
      rows: aliases,
      empty: message('warning', t[kind].none),
      columns: [
        { label: t.method, sort: methodOf, content: (alias) => withTile(mountIcon(alias.mount_type), method(alias)) },
        { label: t.name, sort: ({ name }) => name, content: ({ name }) => name },
        rowActions((alias) => {
          const [path, name] = [`identity/${kind}-alias/id/${alias.id}`, aliasText(alias)];
          const form = {
            path,
            usual: ['name'],
            required: ['name'],
            omit: ['id', 'canonical_id', 'mount_accessor', 'external_id', 'issuer'],
            fields: { name: t[kind].name },
          };
          return {
            path,
            name,
            edit: () => edit(name, form),
            discard: () => discard({ path, name, text: t[kind].deleteHint }),
          };
        }),
      ],
    }),
  );
}

/** @param {Owner} owner @param {Directory} directory */
async function add({ kind, id, name, aliases }, { mounts }) {
  const offered = mounts?.filter((mount) =>
    kind === 'group'
      ? !WITHOUT_GROUPS.includes(mount.type)
      : !aliases.some((alias) => alias.mount_accessor === mount.id),
  );
  const result = await formDialog(t.add, {
    path: `identity/${kind}-alias`,
    isNew: true,
    usual: ['mount_accessor', 'name'],
    required: ['mount_accessor', 'name'],
    omit: ['id', 'canonical_id'],
    preset: { canonical_id: id },
    fields: { name: t[kind].name, mount_accessor: pickedFrom(offered, t[kind].methodHelp) },
    async check(changes) {
      if (kind === 'group') return hasNoAlias(id, name);
      await requireExisting(`identity/entity/id/${id}`, name);
      return isFree(changes.mount_accessor, changes.name);
    },
  });
  if (result) await changed(t.added);
}

/** The server would replace it. @param {string} id @param {string} name */
async function hasNoAlias(id, name) {
  if ((await readExisting(`identity/group/id/${id}`, name)).alias.id) throw new Error(texts.changedMeanwhile(t.title));
  return true;
}

/** The server would take the alias from its entity. @param {string} accessor @param {string} name */
async function isFree(accessor, name) {
  const isSame = (/** @type {Alias} */ alias) =>
    alias.mount_accessor === accessor && alias.name.toLowerCase() === name.trim().toLowerCase();
  const owner = (await entities()).find(({ aliases }) => aliases?.some(isSame));
  if (owner) throw new FieldError('name', t.taken(nameOf(owner)));
  return true;
}
