// When and where snapshots were taken: those in the folders of schedules, and one that a person has chosen.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { may } from '../../lib/rights.js';
import { operations } from '../../texts/operations.js';
import { copyButton } from '../clipboard.js';
import { table } from '../table.js';
import { exactTime, time } from '../time.js';
import { loaded } from './loaded.js';

/** @typedef {{ url: string, time: string, cluster: string, is_of_this_cluster: boolean }} StoredFile */

const t = operations.snapshots;
const TAR_BLOCK = 512;
/** `meta.json` comes first in the archive, and is small. */
const HEAD_BYTES = 16_384;

/** @param {string} schedule its name */
export function storedSnapshots(schedule) {
  const path = `sys/storage/raft/snapshot-auto/files/${schedule}`;
  /** @param {AbortSignal} signal @returns {Promise<StoredFile[] | null>} */
  const load = async (signal) => ((await may(path, true, 'read')) ? (await read(path, { signal })).data.files : null);
  return loaded(
    load,
    (rows) => rows && h('section', { class: 'stack tight' }, h('h2', null, t.storedBy(schedule)), fileTable(rows)),
  );
}

/** @param {StoredFile[]} rows */
const fileTable = (rows) =>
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
      { label: t.place, isActions: true, content: ({ url }) => copyButton(() => url, t.place) },
    ],
  });

/**
 * What a file says about itself. The server verifies that when it restores the file.
 * @param {File} file
 * @returns {Promise<{ Time?: string, ClusterID?: string } | null>} null if it is no snapshot
 */
export async function originOf(file) {
  const reader = file.stream().pipeThrough(new DecompressionStream('gzip')).getReader();
  try {
    let text = '';
    for (let part; text.length < HEAD_BYTES && (part = (await reader.read()).value);) {
      text += new TextDecoder('latin1').decode(part.subarray(0, HEAD_BYTES));
    }
    const size = parseInt(text.slice(124, 136), 8);
    return text.startsWith('meta.json\0') ? JSON.parse(text.slice(TAR_BLOCK, TAR_BLOCK + size)) : null;
  } catch {
    return null;
  } finally {
    reader.cancel().catch(() => {});
  }
}
