// A secret: its values, versions and details, who can read it, and who did.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { onKeys } from '../../lib/keys.js';
import { href } from '../../lib/paths.js';
import { rights } from '../../lib/rights.js';
import { go } from '../../lib/router.js';
import { effect, onEnd, signal, untracked } from '../../lib/signals.js';
import { browse } from '../../parts/secrets/browse.js';
import { copyNotes } from '../../parts/secrets/copy-notes.js';
import { copy } from '../../parts/clipboard.js';
import { attempt, button, linkButton } from '../../parts/fields.js';
import { filterBox, fits } from '../../parts/filter.js';
import { apiPath, ENDPOINTS, isKeyValue, readSecret, secretAt, secretNeeds } from '../../parts/secrets/kv.js';
import { menu } from '../../parts/menu.js';
import { pagedRows } from '../../parts/pager.js';
import { pathTitle } from '../../parts/secrets/path-title.js';
import { metadataWithAuthors } from '../../parts/secrets/summaries.js';
import { empty, failure, message } from '../../parts/states.js';
import { tabs } from '../../parts/tabs.js';
import { time } from '../../parts/time.js';
import { toast } from '../../parts/toast.js';
import { showButton, shownSignal } from '../../parts/value.js';
import { valueRow } from '../../parts/value-row.js';
import { texts } from '../../texts.js';
import { secrets } from '../../texts/secrets.js';

/** @typedef {import('../../parts/secrets/kv.js').Secret} Secret */
/** @typedef {import('../../parts/secrets/kv.js').Content} Content */
/** @typedef {{ secret: Secret, content: Content, newest: number }} Data */
/** @typedef {import('../../lib/dom.js').Child} Child */

export const path = 'secrets/**';
export const layout = browse;
/** @param {import('../../lib/paths.js').Place} place */
export const title = ({ rest }) => rest;

const t = secrets.secret;

// The values appear without waiting for menus, dialogs and the other tabs.
const actions = () => import('../../parts/secrets/secret-actions.js');

/** Fewer fields need no filter. */
const MANY_FIELDS = 5;

/** The open tab stays when the page is drawn again after a change. Each new visit has its own `query`. */
let visit = { query: new URLSearchParams(), selected: signal('values') };

/** @param {import('../../lib/paths.js').Place} place @returns {Promise<import('../../lib/rights.js').Needs>} */
export const needs = async ({ rest }) => ({
  ...secretNeeds(await secretAt(rest)),
  explain: ['sys/policies/explain-self', 'update'],
  holders: ['sys/policies/who-can', 'sudo'],
  workloads: ['sys/kubernetes/workloads', 'read'],
  audit: ['sys/audit-entries', 'sudo'],
});

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal @returns {Promise<Data>} */
export async function load({ rest, query }, signal) {
  const secret = await secretAt(rest);
  const version = query.get('version') ?? '';
  const [content, newest] = await Promise.all([
    readSecret(secret, { version, signal }),
    version ? newestVersion(secret, signal) : 0,
  ]);
  return { secret, content, newest };
}

/**
 * From the metadata if possible: the audit log should not name a read of values that nobody sees.
 * @param {Secret} secret
 * @param {AbortSignal} signal
 */
async function newestVersion(secret, signal) {
  if (!(await rights(secretNeeds(secret))).metadata) return (await readSecret(secret, { signal })).version;
  return (await read(apiPath(secret, 'metadata'), { signal, accept: [404] })).data?.current_version ?? 0;
}

/** @param {{ place: import('../../lib/paths.js').Place, data: Data, can: Record<string, boolean> }} shown */
export function render({ place, data: { secret, content, newest }, can }) {
  const canWrite = can.update || can.patch || (can.create && content.isAbsent);
  const isOld = content.version > 0 && content.version < newest;
  const version = isOld && content.values ? String(content.version) : undefined;
  const edit = href(`secrets/${secret.full}`, { edit: '', version });
  if (canWrite) onKeys('e', () => go(edit));
  const metadata = signal(/** @type {import('../../parts/secrets/kv.js').Metadata | null} */ (null));
  const loadMetadata = async () => (metadata.value = metadata.peek() ?? (await metadataWithAuthors(secret)));
  const hasMetadata = can.metadata && !content.isAbsent;
  // The tabs that need it try again, and show the error.
  if (hasMetadata) loadMetadata().catch(() => {});
  const restore = async () => (await import('../../parts/secrets/restore.js')).restore(secret, content.version);
  const share = async () => (await import('../../parts/inventories/share.js')).share(secret.full, content.values ?? {});

  const buttons = h(
    'div',
    { class: 'actions bar' },
    canWrite &&
      !content.isAbsent &&
      linkButton(content.values ? t.edit : t.write, edit, { kind: 'primary', icon: icon('edit') }),
    content.values && can.wrap && button(t.share, () => void attempt(share), { icon: icon('link') }),
    menu({ name: t.more, items: async () => (await actions()).more(secret, content, can) }),
  );
  const parts = [
    { id: 'values', label: t.values, content: () => values(secret, content, can, edit) },
    ...(hasMetadata ? metadataTabs(secret, can, loadMetadata) : []),
    // The same path of the cubbyhole is another secret for each token.
    ...(isKeyValue(secret.mount) && (can.holders || can.workloads) ? [accessTab(secret)] : []),
    ...(isKeyValue(secret.mount) && can.audit ? [activityTab(secret)] : []),
  ];
  if (visit.query !== place.query) visit = { query: place.query, selected: signal('values') };
  return h(
    'div',
    { class: 'page' },
    h(
      'header',
      { class: 'head' },
      h(
        'div',
        { class: 'titles' },
        pathTitle(secret.full),
        h('div', { class: 'muted row' }, ...about(content, metadata)),
      ),
      buttons,
    ),
    isOld &&
      message(
        'info',
        h(
          'div',
          { class: 'row' },
          t.older(content.version),
          h('a', { href: href(`secrets/${secret.full}`) }, t.newest(newest)),
          content.values &&
            can.update &&
            button(secrets.compare.restore(content.version), restore, { kind: 'push', icon: icon('history') }),
        ),
      ),
    copyNotes(content),
    parts.length > 1 ? tabs(secret.name, parts, { selected: visit.selected }) : parts[0].content(),
  );
}

/** "Version 4, 2 hours ago, ada". @param {Content} content @param {import('../../lib/signals.js').Signal<any>} metadata */
function about(content, metadata) {
  if (!content.version) return [];
  return [
    h('span', null, t.version(content.version)),
    h('span', null, '·'),
    time(content.created),
    () => {
      const by = metadata.value?.versions.find((/** @type {any} */ one) => one.version === content.version)?.by;
      return by && [h('span', null, '·'), h('span', null, t.by(by))];
    },
  ];
}

/**
 * A tab that loads its modules and data when somebody opens it.
 * @param {'versions' | 'details' | 'access' | 'activity'} id
 * @param {() => Promise<() => Child>} prepare
 */
function lazyTab(id, prepare) {
  const content = () => {
    const draw = signal(/** @type {() => Child} */ (() => null));
    /** @returns {Promise<void>} */
    const start = async () => {
      draw.value = await prepare().catch((error) => () => failure(error, start));
    };
    void untracked(start);
    return () => untracked(draw.value);
  };
  return { id, label: t[id], content };
}

/**
 * @param {Secret} secret
 * @param {Record<string, boolean>} can
 * @param {() => Promise<import('../../parts/secrets/kv.js').Metadata>} loadMetadata
 */
const metadataTabs = (secret, can, loadMetadata) => [
  lazyTab('versions', async () => {
    const metadata = await loadMetadata();
    const { versions } = await import('../../parts/secrets/secret-history.js');
    return () => versions(secret, can, metadata);
  }),
  lazyTab('details', async () => {
    const metadata = await loadMetadata();
    const { details, engineSettings, rotationStatus } = await import('../../parts/secrets/secret-details.js');
    const [engine, rotation] = await Promise.all([engineSettings(secret), rotationStatus(secret)]);
    return () => details(secret, can, metadata, engine, rotation);
  }),
];

/** @param {Secret} secret */
const accessTab = (secret) =>
  lazyTab('access', async () => {
    const { secretAccess } = await import('../../parts/secrets/secret-access.js');
    return () => secretAccess(apiPath(secret, 'data'));
  });

/** @param {Secret} secret */
const activityTab = (secret) =>
  lazyTab('activity', async () => {
    const { auditEntries } = await import('../../parts/inventories/audit-entries.js');
    return () => auditEntries({ paths: [...new Set(ENDPOINTS.map((endpoint) => apiPath(secret, endpoint)))] });
  });

/** @param {Secret} secret @param {Content} content @param {Record<string, boolean>} can @param {string} edit */
function values(secret, content, can, edit) {
  if (content.isDenied) {
    const explain = href('access/explain', { path: apiPath(secret, 'data'), operation: 'read' });
    return empty({
      icon: 'lock',
      title: t.denied,
      text: can.update || can.create ? t.deniedWriter : t.deniedHint,
      action: [
        content.requestId && h('div', { class: 'small' }, texts.errors.request(content.requestId)),
        can.explain && linkButton(texts.errors.why, explain),
      ],
    });
  }
  if (content.isAbsent) {
    return empty({
      icon: 'search',
      title: t.absent,
      text: t.absentHint,
      action: (can.create || can.update) && linkButton(t.write, edit, { kind: 'primary' }),
    });
  }
  if (!content.values) {
    const restore =
      can.undelete &&
      !content.isDestroyed &&
      button(t.undelete, async () => (await actions()).undelete(secret, content.version), { kind: 'primary' });
    return empty({
      icon: 'trash',
      title: content.isDestroyed ? t.destroyed : t.deleted,
      text: content.isDestroyed ? t.destroyedHint : t.deletedHint,
      action: restore,
    });
  }
  return Object.keys(content.values).length ? fieldList(content.values) : empty({ icon: 'key', title: t.noFields });
}

/** @param {NonNullable<Content['values']>} fields */
function fieldList(fields) {
  const names = Object.keys(fields);
  const filter = signal('');
  const areShown = shownSignal();
  /** Those in the page. @type {Set<ReturnType<typeof valueRow>>} */
  const rows = new Set();
  const draw = (/** @type {string} */ name) => {
    const row = valueRow(name, fields[name]);
    rows.add(row);
    onEnd(() => rows.delete(row));
    effect(() => row.value.show(areShown.value || row.isPublic));
    return row.element;
  };
  onKeys('v', () => (areShown.value = !areShown.peek()));
  onKeys('c', async () => {
    const focused = [...rows].find(({ element }) => element.contains(document.activeElement)) ?? [...rows].at(0);
    if (!focused) return;
    await copy(focused.value.text);
    toast(texts.copied(focused.name));
  });
  return h(
    'div',
    { class: 'stack tight' },
    h('div', { class: 'toolbar' }, names.length >= MANY_FIELDS && filterBox(filter, t.filter), showButton(areShown)),
    h('div', { class: 'values' }, () => {
      const found = names.filter((name) => fits(filter.value, [name]));
      return found.length ? pagedRows(found, draw) : empty({ icon: 'search', title: secrets.folder.noMatch });
    }),
  );
}
