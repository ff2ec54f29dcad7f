// What stands beside the values of a secret. The panels appear together, so that none moves another.

import { read, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { refresh } from '../../lib/router.js';
import { signal } from '../../lib/signals.js';
import { access } from '../../texts/access.js';
import { secrets } from '../../texts/secrets.js';
import { changesOf, stillThere } from '../changes.js';
import { confirm } from '../confirm.js';
import { button, errorText } from '../fields.js';
import { drawUses, readUses } from '../operations/workloads.js';
import { holderName, inOrder, oneRowForEachApplication, oneRowForEachPerson } from '../policies/holders.js';
import { gapsOf, readReview } from '../policies/review.js';
import { time } from '../time.js';
import { describeChanges, readChanges } from './field-changes.js';
import { apiPath, hasPassed, isKeyValue } from './kv.js';
import { dueTime, rotationStatus } from './secret-details.js';

/** @typedef {import('../../lib/dom.js').Child} Child */
/** @typedef {import('./kv.js').Secret} Secret */
/** @typedef {import('./kv.js').Metadata} Metadata */
/** @typedef {() => Promise<(() => Child) | null>} Load Null hides the panel. */

const t = secrets.panels;
const MOST_LINES = 5;

/**
 * @param {Secret} secret
 * @param {Record<string, boolean>} can
 * @param {Promise<Metadata> | null} metadata
 * @param {(tab: string) => unknown} open
 * @returns {Promise<() => Child>}
 */
export async function secretPanels(secret, can, metadata, open) {
  const path = apiPath(secret, 'data');
  const isShared = isKeyValue(secret.mount);
  const link = (/** @type {string} */ label, /** @type {string} */ tab) =>
    button(label, () => open(tab), { kind: 'link' });
  /** @type {[title: string, load: Load | false | null][]} */
  const all = [
    [t.readers, isShared && can.holders && (() => readers(secret, can, link))],
    [
      t.workloads,
      isShared && can.workloads && can.read && (() => readUses(path).then((uses) => uses && (() => drawUses(uses)))),
    ],
    [t.age, metadata && (async () => age(secret, can, await metadata))],
    [t.changes, metadata && (async () => timeline(secret, can, await metadata))],
  ];
  const failed = (/** @type {unknown} */ error) => () => h('p', { class: 'caution' }, errorText(error));
  const drawers = await Promise.all(all.map(([, load]) => (load ? load().catch(failed) : null)));
  return () =>
    drawers.map(
      (draw, index) =>
        draw &&
        h('section', { class: 'card stack tight', 'aria-label': all[index][0] }, h('h2', null, all[index][0]), draw()),
    );
}

/** @typedef {(label: string, tab: string) => Node} Link */

/** @param {Secret} secret @param {Record<string, boolean>} can @param {Link} link @returns {ReturnType<Load>} */
async function readers(secret, can, link) {
  /** @type {import('../policies/path-access.js').Answer | null} */
  const answer = await readReview('sys/policies/who-can', { path: apiPath(secret, 'data'), quick: 'true' });
  if (!answer) return null;
  const all = oneRowForEachApplication(oneRowForEachPerson(answer.holders)).filter((row) =>
    [...row.allowed, ...row.possible].includes('read'),
  );
  // A group reads nothing itself. Its members name it.
  const named = inOrder(all.filter(({ kind }) => kind !== 'token' && kind !== 'group')).slice(0, MOST_LINES);
  const rest = all.filter((row) => row.kind !== 'group' && !named.includes(row));
  const tokens = rest.filter(({ kind }) => kind === 'token').length;
  const line = (/** @type {(typeof all)[number]} */ row) => {
    const groups = row.sources
      .filter(({ kind }) => kind === 'group')
      .map(({ name = '', inherited }) => name + (inherited ? access.review.nested : ''));
    const isCertain = row.allowed.includes('read');
    return h(
      'li',
      null,
      holderName(row),
      (row.conditions.includes('approval') || !isCertain) && [
        ' ',
        h('span', { class: 'badge warning' }, row.conditions.includes('approval') ? t.afterApproval : t.perhaps),
      ],
      h('div', { class: 'small muted' }, t.why(groups, row.policies)),
    );
  };
  return () => [
    gapsOf(answer),
    all.length === 0 && h('p', { class: 'muted' }, t.nobody),
    named.length > 0 && h('ul', { class: 'stack tight' }, named.map(line)),
    h(
      'div',
      { class: 'row spread' },
      link(t.otherReaders(rest.length - tokens, tokens), 'access'),
      can.map && h('a', { href: href('access/map', { path: secret.full }) }, t.map),
    ),
  ];
}

/** @param {Secret} secret @param {Record<string, boolean>} can @param {Metadata} metadata @returns {ReturnType<Load>} */
async function age(secret, can, { custom, updated, versions }) {
  const isTracked = Object.keys(custom).some((name) => name.startsWith('rotation_'));
  const rotation = isTracked ? await rotationStatus(secret) : {};
  const due = dueTime(rotation);
  const known = rotation.known_fields;
  if (!due && !known && !rotation.last_error) return null;
  return () => [
    h('p', null, t.written, ' ', time(rotation.rotated ?? versions[0]?.created ?? updated)),
    due && h('p', null, t.due, ' ', due),
    known && h('p', null, t.known(known)),
    known &&
      can.editMetadata &&
      h(
        'div',
        null,
        button(t.markDone, () => markAsDone(secret, custom, known)),
      ),
    !!rotation.last_error && h('p', { class: 'problem' }, t.rotationFails),
    custom.owner && h('p', { class: 'muted' }, t.owner(custom.owner)),
  ];
}

/**
 * Some known values, such as a host name, never change.
 * @param {Secret} secret
 * @param {Record<string, string>} custom the metadata that the page shows
 * @param {string[]} known
 */
async function markAsDone(secret, custom, known) {
  if (!(await confirm({ title: t.doneTitle, text: t.doneText(known), action: t.markDone, isDangerous: false }))) return;
  const rest = { ...custom };
  delete rest.rotation_due_version;
  delete rest.rotation_due_fields;
  const path = apiPath(secret, 'metadata');
  const body = changesOf({ custom_metadata: custom }, { custom_metadata: rest }, (await stillThere(read(path))).data);
  if (Object.keys(body).length) await write(path, body);
  refresh();
}

/** @param {Secret} secret @param {Record<string, boolean>} can @param {Metadata} metadata @returns {ReturnType<Load>} */
async function timeline(secret, can, { versions }) {
  const count = signal(MOST_LINES);
  const changes = can.read ? await readChanges(secret) : {};
  const line = (/** @type {Metadata['versions'][number]} */ { version, by, created, deleted, isDestroyed }) =>
    h(
      'li',
      null,
      h('b', null, by || t.somebody),
      ' ',
      version === 1 ? t.created : (describeChanges(changes[version]) ?? t.saved),
      h(
        'div',
        { class: 'small muted' },
        secrets.folder.versionNumber(version),
        ' · ',
        time(created),
        isDestroyed ? t.destroyed : hasPassed(deleted) && t.gone,
      ),
    );
  const more = () =>
    button(t.olderVersions(versions.length - count.value), () => (count.value = versions.length), { kind: 'link' });
  return () => [
    h('ol', { class: 'timeline' }, () => versions.slice(0, count.value).map(line)),
    () => versions.length > count.value && h('div', null, more()),
  ];
}
