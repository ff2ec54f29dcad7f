// How the server is unsealed, and the key that encrypts its data.

import { read, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href, namespace } from '../../lib/paths.js';
import { rights } from '../../lib/rights.js';
import { go, refresh } from '../../lib/router.js';
import { checkServer } from '../../lib/session.js';
import { command } from '../../parts/command.js';
import { confirm } from '../../parts/confirm.js';
import { button } from '../../parts/fields.js';
import { ageAndReload, live } from '../../parts/live.js';
import { onlyInRoot } from '../../parts/namespaces/root-only.js';
import { facts, page, section } from '../../parts/page.js';
import { empty } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { time } from '../../parts/time.js';
import { toast } from '../../parts/toast.js';
import { operations } from '../../texts/operations.js';

export const path = 'operations/seals';

const t = operations.seals;
export const title = () => t.title;

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({ seal: ['sys/seal', 'sudo'], rotate: ['sys/rotate', 'sudo'] });

/** @param {unknown} _place @param {AbortSignal} signal */
export const load = (_place, signal) => (namespace ? null : readState(signal));

/** @typedef {{ seal: any, backends: any[], key: any, sets: [string, any][] }} State */

/** @param {AbortSignal} signal @returns {Promise<State>} */
async function readState(signal) {
  const can = await rights({ key: ['sys/key-status', 'read'], sets: ['sys/unseal-keys', 'root'] });
  const ask = async (/** @type {string} */ path) => (await read(path, { signal, accept: [400, 404] })).body;
  const [seal, backends, key, sets] = await Promise.all([
    ask('sys/seal-status'),
    ask('sys/seal-backend-status'),
    can.key ? ask('sys/key-status') : null,
    can.sets ? ask('sys/unseal-keys') : null,
  ]);
  const info = /** @type {Record<string, any>} */ (sets?.data?.key_info ?? {});
  return {
    seal,
    backends: backends?.backends ?? [],
    key: key?.data && { term: key.data.term, install_time: key.data.install_time },
    sets: Object.entries(info),
  };
}

async function rotate() {
  await write('sys/rotate');
  refresh();
  toast(t.rotated);
}

async function sealServer() {
  if (!(await confirm({ title: t.sealTitle, text: t.sealHint, action: t.sealAction, name: t.sealName }))) return;
  await write('sys/seal');
  await checkServer();
  await go(href('start'), { replace: true });
}

/** @param {{ data: State | null, can: Record<string, boolean> }} shown */
export function render({ data, can }) {
  if (!data) return onlyInRoot(t.title, path);
  const { readAt, problem, part } = live(data, readState);
  const actions = [
    ageAndReload(readAt),
    can.seal && button(t.seal, sealServer, { kind: 'danger', icon: icon('lock') }),
  ];
  return page(
    { title: t.title, about: t.about, actions },
    problem,
    part(
      (state) => state,
      (state) => sections(state, can),
    ),
  );
}

/** @param {State} state @param {Record<string, boolean>} can */
function sections({ seal, backends, key, sets }, can) {
  const isRecovery = seal.recovery_seal;
  const lacksKeys = isRecovery && seal.n === 0;
  const threshold = isRecovery ? t.recoveryThreshold : t.threshold;
  return [
    section(
      t.backends,
      table({
        rows: backends,
        empty: empty({ icon: 'lock', title: t.none }),
        columns: [
          { label: t.name, sort: ({ name }) => name, content: ({ name }) => h('b', null, t.types[name] ?? name) },
          {
            label: t.state,
            content: ({ healthy, disabled }) =>
              disabled
                ? h('span', { class: 'badge' }, t.disabled)
                : h('span', { class: `badge ${healthy ? 'good' : 'error'}` }, healthy ? t.healthy : t.unhealthy),
          },
          { label: t.shares, content: () => (lacksKeys ? t.noRecoveryKeys : threshold(seal.t, seal.n)) },
        ],
      }),
    ),
    sets.length > 1 &&
      section(
        t.sets,
        table({
          rows: sets,
          columns: [
            { label: t.set, sort: ([name]) => name, content: ([name]) => h('b', null, name) },
            { label: t.shares, content: ([, set]) => t.threshold(set.secret_threshold, set.secret_shares) },
            {
              label: t.state,
              content: ([, { counts_from: start }]) =>
                start
                  ? h('span', { class: 'row' }, h('span', { class: 'badge warning' }, t.waiting), time(start))
                  : h('span', { class: 'badge good' }, t.active),
            },
          ],
        }),
      ),
    key &&
      section(
        t.key,
        facts([
          [t.term, key.term],
          [t.since, time(key.install_time)],
        ]),
        can.rotate &&
          h(
            'div',
            { class: 'row' },
            button(t.rotate, rotate, { icon: icon('reload') }),
            h('span', { class: 'muted' }, t.rotateHint),
          ),
      ),
    section(
      t.change,
      h('p', { class: 'muted' }, lacksKeys ? operations.problems.noRecoveryKeysText : t.changeHint),
      command(
        lacksKeys
          ? 'coffer operator recovery-keys create'
          : `coffer operator rekey -init${isRecovery ? ' -target=recovery' : ''}`,
        t.command,
      ),
    ),
  ];
}
