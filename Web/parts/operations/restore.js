// Replaces all data by a snapshot.

import { read, request } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { forgetRights, may } from '../../lib/rights.js';
import { refresh } from '../../lib/router.js';
import { checkServer } from '../../lib/session.js';
import { signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { operations } from '../../texts/operations.js';
import { openDialog } from '../dialog.js';
import { attempt, button, check, field, form } from '../fields.js';
import { forgetMounts } from '../mounts/mounts.js';
import { message } from '../states.js';
import { ago, exactTime } from '../time.js';
import { toast } from '../toast.js';

const t = operations.snapshots;
const TAR_BLOCK = 512;
/** `meta.json` comes first in the archive, and is small. */
const HEAD_BYTES = 16_384;
const ROTATIONS = 'sys/storage/raft/snapshot-rotations';
const MAX_ROTATIONS = 20;

/** @param {File} file @param {boolean} isForced */
async function restore(file, isForced) {
  await request('POST', `sys/storage/raft/snapshot${isForced ? '-force' : ''}`, { file });
  forgetMounts();
  forgetRights();
  // A snapshot with other keys leaves the server sealed.
  await checkServer();
}

/** What a restore of the file would go back to. @param {File} file */
async function describe(file) {
  const [origin, { body }] = await Promise.all([originOf(file), read('sys/seal-status', { quiet: true })]);
  if (!origin) return message('error', t.noSnapshot);
  const { Time: taken, ClusterID: cluster } = origin;
  const isOwn = cluster === body.cluster_id;
  const summary = message(
    isOwn ? 'info' : 'warning',
    h('b', null, taken ? t.goesBack(exactTime(taken), ago(Date.parse(taken) - Date.now())) : t.noTime),
    h('div', null, t.origin(isOwn, cluster)),
  );
  return h('div', { class: 'stack tight' }, summary, await rotationsSince(taken));
}

/** Names the passwords that a restore replaces by dead ones. @param {string} [since] */
async function rotationsSince(since) {
  if (!(await may(ROTATIONS, false, 'read'))) return [message('warning', t.rotationsUnknown)];
  const answer = await read(ROTATIONS, { query: { since }, quiet: true }).catch(() => null);
  if (!answer) return [message('warning', t.rotationsUnknown)];
  return Object.entries(t.rotated).flatMap(([field, text]) => {
    /** @type {string[]} */
    const paths = answer.data[field];
    const items = paths.slice(0, MAX_ROTATIONS).map((path) => h('li', null, h('code', null, path)));
    const more = paths.length > items.length && h('div', null, t.moreRotated(paths.length - items.length));
    return paths.length ? [message('warning', text, h('ul', null, items), more)] : [];
  });
}

/** @param {boolean} canForce @param {File} [stored] a listed snapshot, in place of one that the person chooses */
export const restoreDialog = (canForce, stored) =>
  void openDialog(
    t.restore,
    (close) => {
      const preview = signal(/** @type {Node | null} */ (null));
      const chosen = () => stored ?? picker.files?.[0];
      const onchange = async () => {
        const file = chosen();
        preview.value = null;
        const described = file && (await describe(file));
        if (file === chosen()) preview.value = described ?? null;
      };
      /** @type {HTMLInputElement} */
      const picker = h('input', { type: 'file', required: true, onchange });
      if (stored) void attempt(onchange);
      const cancel = button(texts.cancel, () => close());
      const submit = async (/** @type {Record<string, string>} */ { word, force }) => {
        if (word !== t.restoreWord) throw new Error(texts.typeName(t.restoreWord));
        const file = chosen();
        if (!file) return;
        // Closing the dialog would not stop the server.
        cancel.hidden = true;
        await restore(file, Boolean(force)).finally(() => (cancel.hidden = false));
        close();
        refresh();
        toast(t.restored(file.name));
      };
      return form(
        { label: t.restoreAction, kind: 'primary danger', more: cancel, submit },
        message('warning', t.restoreText),
        h('p', null, t.recoverHint, ' ', h('code', null, 'coffer operator raft snapshot recover')),
        h('p', null, t.savesFirst),
        stored ? h('p', null, h('code', null, stored.name)) : field(t.file, { control: picker }),
        h('div', { role: 'status' }, () => preview.value),
        canForce && h('div', null, check(t.force, { name: 'force' }), h('p', { class: 'small muted' }, t.forceHint)),
        field(texts.typeName(t.restoreWord), { name: 'word' }),
      );
    },
    { isFirm: true },
  );

/**
 * What a file says about itself. The server verifies that when it restores the file.
 * @param {File} file
 * @returns {Promise<{ Time?: string, ClusterID?: string } | null>} null if it is no snapshot
 */
async function originOf(file) {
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
