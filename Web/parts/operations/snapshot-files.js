// The snapshots in the folders of schedules, and what a person can do with one.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { may } from '../../lib/rights.js';
import { texts } from '../../texts.js';
import { operations } from '../../texts/operations.js';
import { copy } from '../clipboard.js';
import { download } from '../download.js';
import { menu } from '../menu.js';
import { table } from '../table.js';
import { exactTime, time } from '../time.js';
import { toast } from '../toast.js';
import { withUnit } from './chart.js';
import { loaded } from './loaded.js';
import { restoreDialog } from './restore.js';

/** @typedef {{ name: string, url: string, time: string, cluster: string, is_of_this_cluster: boolean }} StoredFile */

const t = operations.snapshots;

/** @param {string} schedule its name @param {Record<string, boolean>} can */
export function storedSnapshots(schedule, can) {
  const path = `sys/storage/raft/snapshot-auto/files/${schedule}`;
  /** @param {AbortSignal} signal @returns {Promise<StoredFile[] | null>} */
  const load = async (signal) => ((await may(path, true, 'read')) ? (await read(path, { signal })).data.files : null);
  return loaded(
    load,
    (rows) =>
      rows &&
      h('section', { class: 'stack tight' }, h('h2', null, t.storedBy(schedule)), fileTable(rows, schedule, can)),
  );
}

/**
 * A restore uploads the file again, so the person confirms the very bytes that the server gets.
 * @param {StoredFile} file @param {string} schedule @param {Record<string, boolean>} can
 */
function actionsOf({ name, url }, schedule, can) {
  const fetched = async () => {
    const { data } = await read('sys/storage/raft/snapshot', { query: { schedule, file: name }, isFile: true });
    return new File([data], name.split('/').at(-1) ?? name);
  };
  const save = async () => {
    const file = await fetched();
    download(file.name, file);
    toast(t.done(withUnit('memory_bytes', file.size)));
  };
  const restore = async () => restoreDialog(can.force, await fetched());
  return /** @type {import('../menu.js').Item[]} */ ([
    can.save && { label: t.downloadStored, icon: 'download', action: save },
    { label: t.copyPlace, icon: 'copy', action: () => copy(url).then(() => toast(texts.copied(t.place))) },
    can.save && can.restore && { label: t.restoreAction, icon: 'upload', kind: 'danger', action: restore },
  ]);
}

/** @param {StoredFile[]} rows @param {string} schedule @param {Record<string, boolean>} can */
const fileTable = (rows, schedule, can) =>
  table({
    rows,
    empty: h('p', { class: 'muted' }, t.noFiles),
    columns: [
      {
        label: t.taken,
        sort: (file) => file.time,
        content: (file) => h('div', null, exactTime(file.time), h('div', { class: 'small muted' }, time(file.time))),
      },
      {
        label: t.cluster,
        content: ({ cluster, is_of_this_cluster: isOwn }) =>
          isOwn ? t.thisCluster : h('span', { class: 'badge warning' }, t.otherCluster(cluster)),
      },
      { label: t.file, content: ({ url }) => h('code', null, url) },
      {
        label: t.actions,
        isActions: true,
        content: (file) =>
          menu({ name: t.actionsFor(file.name), kind: 'quiet', items: () => actionsOf(file, schedule, can) }),
      },
    ],
  });
