// The tab Versions of a secret.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { refresh } from '../../lib/router.js';
import { secrets } from '../../texts/secrets.js';
import { confirm } from '../confirm.js';
import { changeVersions, hasPassed, isLive } from './kv.js';
import { menu } from '../menu.js';
import { restore } from './restore.js';
import { deleteVersion, undelete, withLosses } from './secret-actions.js';
import { table } from '../table.js';
import { time } from '../time.js';
import { toast } from '../toast.js';

/** @typedef {import('./kv.js').Secret} Secret */
/** @typedef {import('./kv.js').Metadata} Metadata */

const t = secrets.history;

/** @typedef {import('./kv.js').Version & { isCurrent: boolean, isDeleted: boolean, isReadable: boolean,
 *   hasPrevious: boolean }} Row */

/** @param {Secret} secret @param {Record<string, boolean>} can @param {Metadata} metadata */
export function versions(secret, can, metadata) {
  const { current } = metadata;
  /** @returns {Row[]} */
  const rows = () =>
    metadata.versions.map((version, index, all) => {
      const isDeleted = hasPassed(version.deleted);
      return {
        ...version,
        isDeleted,
        isCurrent: version.version === current,
        isReadable: can.read && isLive(version),
        hasPrevious: isLive(all[index + 1]),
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
          versionActions(secret, can, row, current).length > 0 &&
          menu({
            name: t.actions(row.version),
            kind: 'quiet',
            items: () => versionActions(secret, can, row, current),
          }),
      },
    ],
  });
}

/** @param {Secret} secret @param {Record<string, boolean>} can @param {Row} row @param {number} current */
function versionActions(secret, can, { version, isCurrent, isDeleted, isDestroyed, isReadable, hasPrevious }, current) {
  const compare = (/** @type {number} */ from, /** @type {number} */ to) =>
    href(`secrets/${secret.full}`, { compare: `${from}..${to}` });
  return /** @type {import('../menu.js').Item[]} */ (
    [
      isReadable &&
        !isCurrent &&
        can.update && { label: t.restore, icon: 'reload', action: () => restore(secret, version) },
      isReadable &&
        !isCurrent &&
        (can.update || can.patch) && {
          label: t.editVersion,
          icon: 'edit',
          href: href(`secrets/${secret.full}`, { edit: '', version: String(version) }),
        },
      isReadable && !isCurrent && { label: t.compare, icon: 'history', href: compare(version, current) },
      isReadable && hasPrevious && { label: t.comparePrevious, icon: 'history', href: compare(version - 1, version) },
      isDeleted &&
        !isDestroyed &&
        can.undelete && { label: secrets.secret.undelete, icon: 'reload', action: () => undelete(secret, version) },
      !isDeleted &&
        !isDestroyed &&
        can.remove && {
          label: t.delete,
          icon: 'trash',
          kind: 'danger',
          action: () => deleteVersion(secret, version, isCurrent, can),
        },
      !isDestroyed &&
        can.destroy && {
          label: t.destroy,
          icon: 'warning',
          kind: 'danger',
          action: () => destroy(secret, version, isCurrent && !isDeleted),
        },
    ].filter(Boolean)
  );
}

/** @param {Secret} secret @param {number} version @param {boolean} isInUse */
async function destroy(secret, version, isInUse) {
  const text = isInUse ? await withLosses(secret, t.destroyHint) : t.destroyHint;
  if (!(await confirm({ title: t.destroyTitle(version), text, action: t.destroy, name: secret.name }))) return;
  await changeVersions(secret, 'destroy', [version]);
  refresh();
  toast(t.destroyedVersion(version));
}
