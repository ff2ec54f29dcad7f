// What is left to do: secrets to rotate, certificates that end, and Kubernetes resources that fail.

import { request } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { may } from '../../lib/rights.js';
import { home as t } from '../../texts/home.js';
import { expiringCertificates } from '../inventories/certificates.js';
import { isVersioned, mounts } from '../mounts/mounts.js';
import { readStatus } from '../operations/kubernetes.js';

const MOST_NAMES = 3;

/** @typedef {{ names: string[], isCut?: boolean }} Work `isCut` if there was too much to examine for this page */

/** @param {AbortSignal} signal @returns {Promise<Work>} */
async function dueSecrets(signal) {
  let isCut = false;
  const dueIn = async (/** @type {import('../mounts/mounts.js').Mount} */ { path }) => {
    if (!(await may(`${path}rotation/`, false, 'list'))) return [];
    const { data } = await request('LIST', `${path}rotation`, { signal, query: { quick: 'true' }, accept: [404] });
    isCut ||= Boolean(data?.truncated);
    return /** @type {string[]} */ (data?.keys ?? []).map((name) => path + name);
  };
  const names = (await Promise.all((await mounts()).filter(isVersioned).map(dueIn))).flat();
  return { names, isCut };
}

const endingCertificates = async () => ({
  names: (await expiringCertificates()).map((one) => one.common_name || one.serial_number),
});

/** @param {AbortSignal} signal */
const failingResources = async (signal) => ({
  names: ((await readStatus(signal))?.resources ?? [])
    .filter(({ state }) => state !== 'Ready')
    .map(({ namespace, name }) => (namespace ? `${namespace}/${name}` : name)),
});

/** @type {[keyof typeof t.work, import('../../lib/icons.js').IconName, string, (signal: AbortSignal) => Promise<Work>][]} */
const KINDS = [
  ['secrets', 'clock', 'inventory/old-secrets', dueSecrets],
  ['certificates', 'certificate', 'inventory/certificates', endingCertificates],
  ['kubernetes', 'cube', 'inventory/kubernetes', failingResources],
];

/** A kind has a row only if it has work, or if that is not known. @param {AbortSignal} signal @returns {Promise<(() => Node)[]>} */
export async function openWork(signal) {
  const rows = KINDS.map(async ([kind, image, path, find]) => {
    const work = await find(signal).catch(() => null);
    const names = work && !work.isCut ? work.names : null;
    const about = names ? t.some(names.slice(0, MOST_NAMES), names.length - MOST_NAMES) : work ? t.tooMany : t.failed;
    const text = () =>
      h(
        'div',
        null,
        h('b', null, t.work[kind]),
        h('span', { class: 'hidden-text' }, ': '),
        h('div', { class: 'small muted' }, about),
      );
    const count = () => names && h('span', { class: 'badge warning push' }, names.length);
    return names?.length === 0 ? [] : [() => h('li', null, h('a', { href: href(path) }, icon(image), text(), count()))];
  });
  return (await Promise.all(rows)).flat();
}
