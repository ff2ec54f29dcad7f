// Lists, creates, edits and deletes the schedules of snapshots.

import { remove } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { refresh } from '../../lib/router.js';
import { signal, untracked } from '../../lib/signals.js';
import { designs } from '../../texts/designs.js';
import { operations } from '../../texts/operations.js';
import { radios } from '../choices.js';
import { confirm } from '../confirm.js';
import { openDialog } from '../dialog.js';
import { rowMenu } from '../menu.js';
import { confirmOwned } from '../ownership/owners.js';
import { empty } from '../states.js';
import { table } from '../table.js';
import { duration, time } from '../time.js';
import { toast } from '../toast.js';
import { withUnit } from './chart.js';
import { SCHEDULES } from './schedules.js';

/** @typedef {import('./schedules.js').Schedule} Schedule */

const t = operations.schedules;

/** The usual fields of each storage. The first is required. @type {Record<string, string[]>} */
const STORAGE_FIELDS = {
  local: ['path_prefix'],
  'aws-s3': [
    'aws_s3_bucket',
    'path_prefix',
    'aws_s3_region',
    'aws_s3_endpoint',
    'aws_access_key_id',
    'aws_secret_access_key',
  ],
  'google-gcs': ['google_gcs_bucket', 'path_prefix', 'google_service_account_key'],
  'azure-blob': ['azure_container_name', 'path_prefix', 'azure_account_name', 'azure_account_key'],
};

/** Their names begin with that of their cloud. @param {string} type */
const ofOtherStorages = (type) =>
  Object.keys(designs.snapshots).filter(
    (name) => /^(aws|google|azure)_/.test(name) && !type.startsWith(name.split('_')[0]),
  );

/** @param {Schedule} [schedule] none for a new one */
export async function editSchedule(schedule) {
  const { objectForm } = await import('../forms/object-form.js');
  const storage = signal(schedule?.settings?.storage_type ?? 'local');
  void openDialog(
    schedule ? t.edit(schedule.name) : t.add,
    (close) => {
      const formFor = (/** @type {string} */ type) =>
        objectForm({
          path: SCHEDULES + (schedule?.name ?? '{name}'),
          isNew: !schedule,
          usual: ['interval', 'retain', ...(STORAGE_FIELDS[type] ?? [])],
          required: STORAGE_FIELDS[type]?.slice(0, 1),
          preset: schedule ? {} : { storage_type: type, interval: '6h', retain: 28 },
          omit: ['storage_type', ...ofOtherStorages(type)],
          cancel: () => close(),
          saved: () => {
            close();
            refresh();
            toast(t.saved);
          },
        });
      return [
        !schedule && radios(t.storage, Object.entries(t.storages), storage),
        () => {
          const type = storage.value;
          return untracked(() => formFor(type));
        },
      ];
    },
    { kind: 'wide' },
  );
}

/** @param {Schedule} schedule */
async function deleteSchedule({ name }) {
  if (!(await confirm({ title: t.remove(name), text: t.removeText, action: t.removeAction }))) return;
  if (!(await confirmOwned([{ path: SCHEDULES + name, body: null }]))) return;
  await remove(SCHEDULES + name);
  refresh();
  toast(t.removed);
}

/** @param {Schedule} schedule */
function lastOf({ status }) {
  if (!status) return t.unknown;
  return h(
    'div',
    null,
    status.isFailing && [h('span', { class: 'badge error' }, t.fails), ' '],
    status.last ? [time(status.last), `, ${withUnit('memory_bytes', status.bytes)}`] : t.never,
    status.error && h('div', { class: 'small muted' }, status.error),
  );
}

/** @param {Schedule} one */
const actionsOf = (one) =>
  rowMenu(one.name, [
    one.canEdit && { label: t.edit(one.name), icon: 'edit', action: () => editSchedule(one) },
    one.canDelete && { label: t.remove(one.name), icon: 'trash', kind: 'danger', action: () => deleteSchedule(one) },
  ]);

/** @param {Schedule[]} schedules */
export const scheduleTable = (schedules) =>
  table({
    rows: schedules,
    empty: empty({ icon: 'clock', title: t.none, text: t.noneHint }),
    columns: [
      { label: t.name, sort: ({ name }) => name, content: ({ name }) => h('b', null, name) },
      {
        label: t.when,
        content: ({ settings }) =>
          settings?.interval ? t.every(duration(settings.interval)) : (settings?.schedule ?? t.unknown),
      },
      { label: t.storage, content: ({ settings }) => t.storages[settings?.storage_type ?? ''] ?? t.unknown },
      { label: t.last, sort: ({ status }) => status?.last ?? '', content: lastOf },
      { label: t.next, content: ({ status }) => (status ? time(status.next) : t.unknown) },
      { label: t.actions, isActions: true, content: actionsOf },
    ],
  });
