// A secret: its values, versions and details.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { onKeys } from '../../lib/keys.js';
import { href } from '../../lib/paths.js';
import { go } from '../../lib/router.js';
import { signal } from '../../lib/signals.js';
import { browse } from '../../parts/secrets/browse.js';
import { copy } from '../../parts/clipboard.js';
import { attempt, button, linkButton } from '../../parts/fields.js';
import { apiPath, readMetadata, readSecret, secretAt, secretNeeds } from '../../parts/secrets/kv.js';
import { menu } from '../../parts/menu.js';
import { pathTitle } from '../../parts/secrets/path-title.js';
import { empty, failure, message } from '../../parts/states.js';
import { tabs } from '../../parts/tabs.js';
import { time } from '../../parts/time.js';
import { toast } from '../../parts/toast.js';
import { valueRow } from '../../parts/value-row.js';
import { texts } from '../../texts.js';
import { secrets } from '../../texts/secrets.js';

/** @typedef {import('../../parts/secrets/kv.js').Secret} Secret */
/** @typedef {import('../../parts/secrets/kv.js').Content} Content */
/** @typedef {{ secret: Secret, content: Content }} Data */

export const path = 'secrets/**';
export const layout = browse;
/** @param {import('../../lib/paths.js').Place} place */
export const title = ({ rest }) => rest;

const t = secrets.secret;

// The values appear without waiting for these.
const actions = () => import('../../parts/secrets/secret-actions.js');
const history = () => import('../../parts/secrets/secret-history.js');

/** The open tab stays when the page is drawn again after a change. Each new visit has its own `query`. */
let visit = { query: new URLSearchParams(), selected: signal('values') };

/** @param {import('../../lib/paths.js').Place} place @returns {Promise<import('../../lib/rights.js').Needs>} */
export const needs = async ({ rest }) => ({
  ...secretNeeds(await secretAt(rest)),
  explain: ['sys/policies/explain-self', 'update'],
});

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal @returns {Promise<Data>} */
export async function load({ rest, query }, signal) {
  const secret = await secretAt(rest);
  return { secret, content: await readSecret(secret, { version: query.get('version') ?? '', signal }) };
}

/** @param {{ place: import('../../lib/paths.js').Place, data: Data, can: Record<string, boolean> }} shown */
export function render({ place, data: { secret, content }, can }) {
  const canWrite = can.update || can.patch || (can.create && content.isAbsent);
  const edit = href(`secrets/${secret.full}`, { edit: '' });
  if (canWrite) onKeys('e', () => go(edit));
  const metadata = signal(/** @type {import('../../parts/secrets/kv.js').Metadata | null} */ (null));
  const panels = signal(/** @type {Awaited<ReturnType<typeof history>> | null} */ (null));
  const problem = signal(/** @type {unknown} */ (null));
  const loadHistory = async () => {
    problem.value = null;
    try {
      metadata.value = await readMetadata(secret);
      panels.value = await history();
    } catch (error) {
      problem.value = error;
    }
  };
  if (can.metadata && !content.isAbsent) void loadHistory();
  /** @param {'versions' | 'details'} name */
  const panel = (name) => () => () =>
    problem.value ? failure(problem.value, loadHistory) : panels.value?.[name](secret, can, metadata);
  const share = async () => (await actions()).share(secret, content);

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
    ...(can.metadata && !content.isAbsent
      ? [
          { id: 'versions', label: t.versions, content: panel('versions') },
          { id: 'details', label: t.details, content: panel('details') },
        ]
      : []),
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
    older(secret, content, metadata),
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

/** @param {Secret} secret @param {Content} content @param {import('../../lib/signals.js').Signal<any>} metadata */
const older = (secret, content, metadata) => () => {
  const current = metadata.value?.current;
  return (
    content.version > 0 &&
    current > content.version &&
    message('info', t.older(content.version), ' ', h('a', { href: href(`secrets/${secret.full}`) }, t.newest(current)))
  );
};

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
  const names = Object.keys(content.values);
  if (!names.length) return empty({ icon: 'key', title: t.noFields });
  const rows = names.map((name) => valueRow(name, content.values?.[name]));
  onKeys('v', () => {
    const isHidden = rows.some(({ value }) => !value.isShown);
    rows.forEach(({ value }) => value.show(isHidden));
  });
  onKeys('c', async () => {
    const focused = rows.find(({ element }) => element.contains(document.activeElement)) ?? rows[0];
    await copy(focused.value.text);
    toast(texts.copied(focused.name));
  });
  return h('div', { class: 'values' }, ...rows.map(({ element }) => element));
}
