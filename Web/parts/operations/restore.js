// Replaces all data by an uploaded snapshot.

import { read, request } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { forgetRights } from '../../lib/rights.js';
import { refresh } from '../../lib/router.js';
import { checkServer } from '../../lib/session.js';
import { signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { operations } from '../../texts/operations.js';
import { openDialog } from '../dialog.js';
import { button, check, field, form } from '../fields.js';
import { forgetMounts } from '../mounts/mounts.js';
import { message } from '../states.js';
import { ago, exactTime } from '../time.js';
import { toast } from '../toast.js';
import { originOf } from './snapshot-files.js';

const t = operations.snapshots;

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
  return message(
    isOwn ? 'info' : 'warning',
    h('b', null, taken ? t.goesBack(exactTime(taken), ago(Date.parse(taken) - Date.now())) : t.noTime),
    h('div', null, t.origin(isOwn, cluster)),
  );
}

/** @param {boolean} canForce */
export const restoreDialog = (canForce) =>
  void openDialog(
    t.restore,
    (close) => {
      const preview = signal(/** @type {Node | null} */ (null));
      const onchange = async () => {
        const [file] = picker.files ?? [];
        preview.value = null;
        const described = file && (await describe(file));
        if (file === picker.files?.[0]) preview.value = described;
      };
      /** @type {HTMLInputElement} */
      const picker = h('input', { type: 'file', required: true, onchange });
      const cancel = button(texts.cancel, () => close());
      const submit = async (/** @type {Record<string, string>} */ { word, force }) => {
        if (word !== t.restoreWord) throw new Error(texts.typeName(t.restoreWord));
        const [file] = picker.files ?? [];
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
        field(t.file, { control: picker }),
        h('div', { role: 'status' }, () => preview.value),
        canForce && h('div', null, check(t.force, { name: 'force' }), h('p', { class: 'small muted' }, t.forceHint)),
        field(texts.typeName(t.restoreWord), { name: 'word' }),
      );
    },
    { isFirm: true },
  );
