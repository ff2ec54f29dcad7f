// A secret: its values, versions and details, who can read it, and who did.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { onKeys } from '../../lib/keys.js';
import { href } from '../../lib/paths.js';
import { rights } from '../../lib/rights.js';
import { choiceInAddress, go } from '../../lib/router.js';
import { signal, untracked } from '../../lib/signals.js';
import { browse } from '../../parts/secrets/browse.js';
import { copyNotes } from '../../parts/secrets/copy-notes.js';
import { attempt, button, linkButton } from '../../parts/fields.js';
import { apiPath, ENDPOINTS, isKeyValue, readSecret, secretAt, secretNeeds } from '../../parts/secrets/kv.js';
import { menu } from '../../parts/menu.js';
import { isPinned, noteVisit, setPinned } from '../../parts/secrets/favourites.js';
import { pathTitle } from '../../parts/secrets/path-title.js';
import { secretValues } from '../../parts/secrets/secret-values.js';
import { metadataWithAuthors } from '../../parts/secrets/summaries.js';
import { failure, message } from '../../parts/states.js';
import { tabs } from '../../parts/tabs.js';
import { time } from '../../parts/time.js';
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

/** @param {import('../../lib/paths.js').Place} place @returns {Promise<import('../../lib/rights.js').Needs>} */
export const needs = async ({ rest }) => ({
  ...secretNeeds(await secretAt(rest)),
  explain: ['sys/policies/explain-self', 'update'],
  holders: ['sys/policies/who-can', 'sudo'],
  map: ['sys/policies/map', 'sudo'],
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

/** @param {{ data: Data, can: Record<string, boolean> }} shown */
export function render({ data: { secret, content, newest }, can }) {
  const canWrite = can.update || can.patch || (can.create && content.isAbsent);
  const isOld = content.version > 0 && content.version < newest;
  const version = isOld && content.values ? String(content.version) : undefined;
  const edit = href(`secrets/${secret.full}`, { edit: '', version });
  if (canWrite) onKeys('e', () => go(edit));
  const metadata = signal(/** @type {import('../../parts/secrets/kv.js').Metadata | null} */ (null));
  /** @type {Promise<import('../../parts/secrets/kv.js').Metadata> | undefined} */
  let asked;
  const loadMetadata = async () => {
    asked ??= metadataWithAuthors(secret);
    asked.catch(() => (asked = undefined));
    return (metadata.value = await asked);
  };
  noteVisit(secret.full, content);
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
    !content.isAbsent && pinButton(secret.full),
    menu({ name: t.more, items: async () => (await actions()).more(secret, content, can, isOld) }),
  );
  const panels = lazily(async () => {
    const { secretPanels } = await import('../../parts/secrets/secret-panels.js');
    return secretPanels(secret, can, hasMetadata ? loadMetadata() : null, (id) => (selected.value = id));
  });
  const hasPanels = hasMetadata || (isKeyValue(secret.mount) && !content.isAbsent && (can.holders || can.workloads));
  const overview = () =>
    h(
      'div',
      { class: hasPanels && 'with-panels' },
      secretValues(secret, content, can, edit, Boolean(canWrite) && !isOld),
      hasPanels && h('div', { class: 'stack panels' }, panels()),
    );
  const parts = [
    { id: 'values', label: t.values, content: overview },
    ...(hasMetadata ? metadataTabs(secret, can, loadMetadata) : []),
    // The same path of the cubbyhole is another secret for each token.
    ...(isKeyValue(secret.mount) && can.holders ? [accessTab(secret)] : []),
    ...(isKeyValue(secret.mount) && can.audit ? [activityTab(secret)] : []),
  ];
  const selected = choiceInAddress(
    'tab',
    parts.map(({ id }) => id),
  );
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
    parts.length > 1 ? tabs(secret.name, parts, { selected }) : parts[0].content(),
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

/** @param {string} path */
function pinButton(path) {
  const pinned = signal(isPinned(path));
  const toggle = () => setPinned(path, (pinned.value = !pinned.peek()));
  return button(null, toggle, { icon: icon('pin'), name: t.pin, 'aria-pressed': () => String(pinned.value) });
}

/** Content that loads its modules and data when it is first drawn. @param {() => Promise<() => Child>} prepare */
function lazily(prepare) {
  const draw = signal(/** @type {(() => Child) | null} */ (null));
  /** @returns {Promise<void>} */
  const start = async () => {
    draw.value = await prepare().catch((error) => () => failure(error, start));
  };
  return () => {
    if (!draw.peek()) void untracked(start);
    return () => draw.value && untracked(draw.value);
  };
}

/** @param {'versions' | 'details' | 'access' | 'activity'} id @param {() => Promise<() => Child>} prepare */
const lazyTab = (id, prepare) => ({ id, label: t[id], content: () => lazily(prepare)() });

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
    return () => secretAccess(secret);
  });

/** @param {Secret} secret */
const activityTab = (secret) =>
  lazyTab('activity', async () => {
    const { auditEntries } = await import('../../parts/inventories/audit-entries.js');
    return () => auditEntries({ paths: [...new Set(ENDPOINTS.map((endpoint) => apiPath(secret, endpoint)))] });
  });
