// Problems first, then the nodes, then charts of the last hour.

import { read, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { refresh } from '../../lib/router.js';
import { rights } from '../../lib/rights.js';
import { chart } from '../../parts/operations/chart.js';
import { nodesOf, problemsOf } from '../../parts/operations/cluster.js';
import { command } from '../../parts/command.js';
import { button, linkButton } from '../../parts/fields.js';
import { mounts } from '../../parts/mounts/mounts.js';
import { page, section } from '../../parts/page.js';
import { empty, message } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { time } from '../../parts/time.js';
import { toast } from '../../parts/toast.js';
import { operations } from '../../texts/operations.js';

export const path = 'operations/health';

const t = operations.health;
export const title = () => t.title;

/** What the page asks for, if the person may read it. @type {Record<string, [path: string, capability: string]>} */
const SOURCES = {
  ha: ['sys/ha-status', 'read'],
  raft: ['sys/storage/raft/configuration', 'read'],
  autopilot: ['sys/storage/raft/autopilot/state', 'read'],
  audit: ['sys/audit', 'sudo'],
  host: ['sys/host-info', 'read'],
  irrevocable: ['sys/leases/count', 'read'],
  locked: ['sys/locked-users', 'read'],
  keys: ['sys/unseal-keys', 'sudo'],
  history: ['sys/metrics/history', 'read'],
};

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({ unlock: ['sys/locked-users/accessor/unlock/name', 'update'] });

/** @param {unknown} _place @param {AbortSignal} signal */
export async function load(_place, signal) {
  const can = await rights(SOURCES);
  const ask = async (/** @type {string} */ path, /** @type {Record<string, string>} */ query = {}) =>
    (await read(path, { signal, query, accept: [400, 403, 404] })).body;
  const answers = await Promise.all(
    Object.entries(SOURCES).map(async ([name, [path]]) => {
      if (!can[name]) return [name, null];
      return [name, (await ask(path, name === 'irrevocable' ? { type: 'irrevocable' } : {}))?.data ?? null];
    }),
  );
  const authorities = (await mounts()).filter(({ type }) => type === 'pki').map((mount) => mount.path);
  const mayRead = await rights(
    Object.fromEntries(authorities.map((mount) => [mount, [`${mount}issuers/expiring`, 'read']])),
  );
  const expiring = authorities
    .filter((mount) => mayRead[mount])
    .map(async (mount) => {
      const found = (await ask(`${mount}issuers/expiring`))?.data?.issuers ?? [];
      return found.map((/** @type {any} */ issuer) => ({ ...issuer, mount }));
    });
  const seesAllIssuers = Object.values(mayRead).every(Boolean);
  const issuers = (await Promise.all(expiring)).flat();
  const [seal, backends] = await Promise.all([ask('sys/seal-status'), ask('sys/seal-backend-status')]);
  return {
    ...Object.fromEntries(answers),
    seal,
    backends,
    issuers,
    seesAllIssuers,
    isComplete: seesAllIssuers && Object.values(can).every(Boolean),
  };
}

/** @param {{ data: import('../../parts/operations/cluster.js').Facts & { history: any, isComplete: boolean }, can: Record<string, boolean> }} shown */
export function render({ data, can }) {
  const problems = problemsOf(data);
  const nodes = nodesOf(data);
  const charts = Object.keys(t.charts).filter((name) =>
    data.history?.[name]?.some((/** @type {any} */ value) => value !== null),
  );
  return page(
    { title: t.title, actions: [button(null, refresh, { icon: icon('reload'), name: t.reload })] },
    problems.length
      ? h(
          'section',
          { class: 'stack tight', 'aria-label': t.problems },
          ...problems.map((one) => drawProblem(one, can)),
        )
      : !data.isComplete
        ? message('info', h('b', null, t.partly), h('div', null, t.partlyText))
        : message('good', h('b', null, t.fine), h('div', null, t.fineText(data.seal?.version ?? ''))),
    nodes.length > 0 &&
      section(
        t.nodes,
        table({
          rows: nodes,
          columns: [
            { label: t.node, sort: ({ name }) => name, content: ({ name }) => h('b', null, name) },
            { label: t.role, sort: ({ role }) => role, content: ({ role }) => t[role] },
            {
              label: t.state,
              sort: ({ isHealthy }) => Number(isHealthy),
              content: ({ isHealthy }) =>
                h('span', { class: `badge ${isHealthy ? 'good' : 'error'}` }, isHealthy ? t.healthy : t.unhealthy),
            },
            { label: t.contact, content: ({ contact }) => (contact ? time(contact) : t.here) },
            { label: t.version, sort: ({ version }) => version, content: ({ version }) => version || '–' },
            { label: t.address, sort: ({ address }) => address, content: ({ address }) => address },
          ],
        }),
      ),
    data.history &&
      section(
        t.lastHour,
        charts.length
          ? h('div', { class: 'charts' }, ...charts.map((name) => chart(name, data.history[name])))
          : empty({ icon: 'pulse', title: t.noCharts, text: t.noChartsHint }),
      ),
  );
}

/** @param {import('../../parts/operations/cluster.js').Problem} problem @param {Record<string, boolean>} can */
function drawProblem({ kind, title, text, command: next, page: where, locked }, can) {
  const people = (locked ?? []).flatMap(({ accessor, names }) => names.map((name) => ({ accessor, name })));
  const unlock = async (/** @type {{ accessor: string, name: string }} */ { accessor, name }) => {
    await write(`sys/locked-users/${accessor}/unlock/${name}`);
    refresh();
    toast(t.unlocked(name));
  };
  return message(
    kind,
    h(
      'div',
      { class: 'stack tight' },
      h('div', null, h('b', null, title), h('div', { class: 'muted' }, text)),
      next && command(next, t.command),
      where && h('div', null, linkButton(t.open, href(where.path, where.query))),
      can.unlock &&
        people.length > 0 &&
        h('div', { class: 'row' }, ...people.map((one) => button(t.unlock(one.name), () => unlock(one)))),
    ),
  );
}
