// The upper part of the home page: problems, figures, and the guides for a fresh server.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { readIfAllowed, rights } from '../../lib/rights.js';
import { home as t } from '../../texts/home.js';
import { operations } from '../../texts/operations.js';
import { allowedAreas } from '../frame/areas.js';
import { mounts, plainType } from '../mounts/mounts.js';
import { section } from '../page.js';
import { message } from '../states.js';
import { ago } from '../time.js';
import { attention, examine } from './attention.js';
import { readCluster } from './cluster.js';
import { readStatus } from './kubernetes.js';
import { loaded } from './loaded.js';
import { readSchedules } from './schedules.js';

/** @typedef {import('./cluster.js').Cluster} Cluster */
/** @typedef {{ figure: string, lines: string[], isAlarming?: boolean }} Summary */
/**
 * @typedef {[title: string, icon: import('../../lib/icons.js').IconName, page: string,
 *   load: (signal: AbortSignal) => Promise<Summary | null>]} Card
 */

const MOST_NAMES = 3;
const BUILT_IN = ['cubbyhole', 'identity', 'system', 'token'];

/** @param {string} moment */
const relative = (moment) => ago(Date.parse(moment) - Date.now());

/**
 * Nothing found in a part of a list is "unknown", not zero.
 * @param {string[]} names of what needs attention
 * @param {boolean} isIncomplete
 * @param {string} allWell
 * @returns {Summary}
 */
export function countOf(names, isIncomplete, allWell) {
  const count = names.length;
  if (!count) return isIncomplete ? { figure: t.unknown, lines: [t.partly] } : { figure: '0', lines: [allWell] };
  const lines = count > MOST_NAMES ? [...names.slice(0, MOST_NAMES - 1), t.more(count - MOST_NAMES + 1)] : names;
  return { figure: isIncomplete ? t.atLeast(count) : String(count), lines, isAlarming: true };
}

/** @param {Cluster} cluster @returns {Summary} */
function ofNodes({ seal, nodes, isComplete }) {
  const ill = nodes.filter(({ state }) => state !== 'healthy');
  const names = ill.map(({ name, state }) => `${name}: ${operations.nodes.states[state]}`);
  if (!isComplete) return { figure: t.unknown, lines: [t.partly] };
  return {
    ...countOf(names, false, t.version(seal.version)),
    figure: t.share(nodes.length - ill.length, nodes.length),
  };
}

/** @param {Cluster} cluster @param {AbortSignal} signal @returns {Promise<Summary | null>} */
async function ofSnapshots({ seal }, signal) {
  if (seal.storage_type !== 'raft') return null;
  const schedules = await readSchedules(signal);
  // Only the leader's seal status has the time.
  const times = [seal.last_snapshot, ...(schedules ?? []).map(({ status }) => status?.last)].flatMap(
    (one) => one ?? [],
  );
  const [last] = times.sort((one, other) => Date.parse(other) - Date.parse(one));
  if (!last && !schedules?.every(({ status }) => status)) return { figure: t.unknown, lines: [t.partly] };
  const failing = (schedules ?? [])
    .filter(({ status }) => status?.isFailing)
    .map(({ name }) => t.failingSchedule(name));
  const lines = schedules?.length === 0 ? [t.noSchedule] : failing;
  return { figure: last ? relative(last) : t.noSnapshot, lines, isAlarming: !last || lines.length > 0 };
}

async function ofCertificates() {
  const rows = await (await import('../inventories/certificates.js')).expiringCertificates();
  const names = rows.map((row) => `${row.common_name || row.serial_number}, ${relative(row.not_after)}`);
  return countOf(names, rows.isIncomplete, t.noCertificates);
}

async function ofSecrets() {
  const rows = await (await import('../inventories/old-secrets.js')).oldSecrets();
  return countOf(
    rows.map(({ path }) => path),
    rows.isIncomplete,
    t.noSecrets,
  );
}

/** @param {boolean} isUsed @param {AbortSignal} signal @returns {Promise<Summary | null>} */
async function ofKubernetes(isUsed, signal) {
  const status = await readStatus(signal);
  if (!status) return null;
  const { state, resources } = status;
  if (!resources) return state === 'no_cluster' && !isUsed ? null : { figure: t.unknown, lines: [t.noCluster] };
  const names = resources
    .filter((resource) => resource.state !== 'Ready')
    .map(({ namespace, name }) => (namespace ? `${namespace}/${name}` : name));
  return countOf(names, state !== 'complete', t.inSync(resources.length));
}

/** @param {Card} card */
function drawCard([title, iconName, path, load]) {
  const draw = (/** @type {Summary} */ { figure, lines, isAlarming }) =>
    h(
      'a',
      { class: 'card overview', href: href(path) },
      h('div', { class: 'row fixed muted' }, icon(iconName), title, h('span', { class: 'hidden-text' }, ': ')),
      h('div', { class: 'row figure' }, figure, isAlarming && icon('warning')),
      h('div', { class: 'small muted' }, ...lines.map((line) => h('div', null, line))),
    );
  return loaded(load, (summary) => summary && draw(summary));
}

const drawGuides = () =>
  loaded(
    () => import('../guides/guide-cards.js'),
    ({ guideCards }) => section(t.guides, guideCards(h('p', { class: 'muted' }, t.noGuides))),
  );

/**
 * @param {AbortSignal} signal
 * @returns {Promise<() => import('../../lib/dom.js').Child>} draws the parts whose pages the person may open
 */
export async function overview(signal) {
  const [areas, engines, cluster, auth, can] = await Promise.all([
    allowedAreas(),
    mounts(),
    readCluster(signal),
    readIfAllowed('sys/auth', signal),
    rights({ doctor: ['sys/doctor', 'read'] }),
  ]);
  const pages = areas.flatMap((area) => area.pages.map(({ path }) => path));
  /** @type {{ type: string }[] | null} */
  const methods = auth && Object.values(auth);
  const isFresh = [engines, methods].some((all) => all?.every(({ type }) => BUILT_IN.includes(plainType(type))));
  const usesKubernetes = methods?.some(({ type }) => type === 'kubernetes') ?? true;
  /** @type {Card[]} */
  const all = [
    [t.nodes, 'pulse', 'operations/health', async () => ofNodes(cluster)],
    [t.snapshot, 'database', 'operations/snapshots', (signal) => ofSnapshots(cluster, signal)],
    [t.certificates, 'certificate', 'inventory/certificates', ofCertificates],
    [t.secrets, 'clock', 'inventory/old-secrets', ofSecrets],
    [t.kubernetes, 'cube', 'inventory/kubernetes', (signal) => ofKubernetes(usesKubernetes, signal)],
  ];
  const isOperator = can.doctor || pages.includes('operations/health');
  const cards = all.filter(([, , path]) => pages.includes(path));
  /** A card would repeat a problem that leads to the same page. @param {import('./attention.js').Examination} [found] */
  const drawBoth = (found) => {
    const others = cards.filter(([, , path]) => !found?.problems.some(({ remedy }) => remedy?.href === href(path)));
    return [
      found && section(operations.attention.title, attention(found, operations.attention.quickFine)),
      others.length > 0 && section(t.overview, h('div', { class: 'cards overviews' }, others.map(drawCard))),
    ];
  };
  return () => [
    isOperator
      ? loaded((signal) => examine(cluster, true, signal), drawBoth, message('info', operations.attention.checking))
      : drawBoth(),
    isFresh && pages.includes('setup/guides') && drawGuides(),
  ];
}
