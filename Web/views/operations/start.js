// The first start of a server, and the unsealing after each later one.

import { read, request } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href, safeTarget } from '../../lib/paths.js';
import { go, guardWith } from '../../lib/router.js';
import { checkServer, cluster, isSealed, restore } from '../../lib/session.js';
import { computed, onEnd, signal } from '../../lib/signals.js';
import { confirm } from '../../parts/confirm.js';
import { download } from '../../parts/download.js';
import { button, check, field, form } from '../../parts/fields.js';
import { initialiseForm } from '../../parts/operations/initialise.js';
import { joinForm } from '../../parts/operations/join.js';
import { message } from '../../parts/states.js';
import { tabs } from '../../parts/tabs.js';
import { valueRow } from '../../parts/value-row.js';
import { texts } from '../../texts.js';
import { operations } from '../../texts/operations.js';

export const path = 'start';
export const isPublic = true;
export const title = () => operations.start.title;

const t = operations.start;
/** Other people bring their shares, too. */
const INTERVAL = 3000;

/**
 * @typedef {{ initialized: boolean, sealed: boolean, type: string, t: number, n: number, progress: number,
 *   recovery_seal: boolean, storage_type: string, removed_from_cluster: boolean, initializes_itself?: boolean,
 *   warnings?: string[] }} Status
 */
/** @typedef {import('../../parts/operations/initialise.js').Keys} Keys */

/** Stays when the page is drawn again, which happens as soon as the server is unsealed. */
const keys = signal(/** @type {Keys | null} */ (null));

/** Next steps are for whoever has just set up the server, and not for each later start. */
let isFirstStart = false;

export const load = async () => (await read('sys/seal-status', { token: '', quiet: true })).body;

/** @param {{ place: import('../../lib/paths.js').Place, data: Status }} shown */
export function render({ place, data }) {
  const status = signal(data);
  const refresh = async () => {
    status.value = await load();
    await checkServer();
  };
  // The status arrives again and again, but a form stays until the next step.
  const step = computed(() => {
    if (keys.value) return 'keys';
    if (status.value.removed_from_cluster) return 'removed';
    if (!status.value.initialized) return status.value.initializes_itself ? 'waiting' : 'new';
    return status.value.sealed ? 'sealed' : 'ready';
  });
  const timer = setInterval(() => void refresh().catch(() => {}), INTERVAL);
  onEnd(() => clearInterval(timer));
  return h(
    'main',
    { class: 'gate' },
    h(
      'div',
      { class: 'brand' },
      h('img', { src: import.meta.resolve('../../icon.svg'), alt: '' }),
      h('h1', null, () => (status.value.initialized ? cluster.value || texts.product : t.welcome)),
    ),
    h('div', { class: 'card wide' }, () => {
      switch (step.value) {
        case 'keys':
          return handOut(/** @type {Keys} */ (keys.peek()));
        case 'new':
          return setUp(status.peek(), refresh);
        case 'removed':
          return message('warning', h('b', null, t.removed), h('p', null, t.removedText));
        case 'waiting':
          return message(
            'info',
            h('b', null, t.initialisesItself),
            h('p', null, () => status.value.warnings?.[0] ?? ''),
          );
        case 'sealed':
          return unseal(status, refresh);
        default:
          isSealed.value = false;
          if (isFirstStart) return ready();
          void restore().then(() => go(safeTarget(place.query.get('to')), { replace: true }));
          return h('p', null, t.ready);
      }
    }),
  );
}

/** @param {Status} status @param {() => Promise<void>} refresh */
function setUp(status, refresh) {
  const isRecovery = status.recovery_seal || !['shamir', ''].includes(status.type);
  const initialise = () =>
    initialiseForm(isRecovery, async (made) => {
      isFirstStart = true;
      keys.value = made;
      await refresh();
    });
  return h(
    'div',
    { class: 'stack' },
    h('h2', null, t.initialiseTitle),
    status.storage_type === 'raft'
      ? tabs(t.initialiseTitle, [
          { id: 'new', label: t.newCluster, content: initialise },
          { id: 'join', label: operations.join.title, content: () => joinForm(refresh) },
        ])
      : initialise(),
  );
}

/** @param {Keys} made */
function handOut({ shares, token, isRecovery }) {
  const rows = [...shares, token].map(({ value, recipient }, index) => {
    const name = index < shares.length ? t.share(index + 1) : t.rootToken;
    return [recipient ? t.encryptedFor(name, recipient) : name, value];
  });
  const save = () => download('coffer-keys.txt', rows.map(([name, value]) => `${name}: ${value}\n`).join(''));
  guardWith(async () => {
    const leaves = await confirm({ title: t.leaveTitle, text: t.onlyOnce, action: t.leave });
    if (leaves) keys.value = null;
    return leaves;
  });
  return form(
    {
      label: t.continue,
      submit: (data) => {
        if (!data.kept) throw new Error(t.keepFirst);
        guardWith(null);
        keys.value = null;
      },
    },
    h(
      'div',
      { class: 'stack tight' },
      h('h2', null, isRecovery ? t.recoveryKeys : t.unsealKeys),
      h('p', null, t.handOut),
    ),
    h('div', { class: 'values' }, ...rows.map(([name, value]) => valueRow(name, value).element)),
    [...shares, token].some(({ recipient }) => recipient) && h('p', { class: 'muted' }, t.decryptHint),
    h(
      'div',
      { class: 'row' },
      button(t.download, save, { icon: icon('download') }),
      h('span', { class: 'muted' }, t.downloadHint),
    ),
    message('warning', t.onlyOnce),
    check(t.kept, { name: 'kept' }),
  );
}

/** @param {import('../../lib/signals.js').Signal<Status>} status @param {() => Promise<void>} refresh */
function unseal(status, refresh) {
  if (status.peek().recovery_seal) return message('info', h('b', null, t.sealed), h('p', null, t.automatic));
  return form(
    {
      label: t.unseal,
      more: () =>
        status.value.progress > 0 &&
        button(
          t.startAgain,
          async () => {
            await request('PUT', 'sys/unseal', { body: { reset: true }, token: '' });
            await refresh();
          },
          { kind: 'quiet' },
        ),
      submit: async (data, element) => {
        const before = status.peek().progress;
        const body = { key: data.key.trim() };
        const answer = await request('PUT', 'sys/unseal', { body, token: '' }).catch(async (error) => {
          // The server may have dropped the earlier shares.
          await refresh().catch(() => {});
          throw error;
        });
        element.reset();
        status.value = answer.body;
        if (!answer.body.sealed) await checkServer();
        else if (before > 0 && answer.body.progress === before) throw new Error(t.repeated);
      },
    },
    h('div', { class: 'stack tight' }, h('h2', null, t.sealed), h('p', null, t.sealedText)),
    h(
      'div',
      { class: 'stack tight' },
      () => h('progress', { max: status.value.t, value: status.value.progress, 'aria-label': t.progressName }),
      h('div', { class: 'muted', role: 'status' }, () => t.progress(status.value.progress, status.value.t)),
    ),
    field(t.key, { name: 'key', type: 'password', required: true, autofocus: true }),
  );
}

function ready() {
  onEnd(() => (isFirstStart = false));
  return h(
    'div',
    { class: 'stack' },
    h('div', { class: 'stack tight' }, h('h2', null, t.ready), h('p', null, t.readyText)),
    h(
      'div',
      null,
      button(texts.login.action, () => go(href('login')), { kind: 'primary' }),
    ),
  );
}
