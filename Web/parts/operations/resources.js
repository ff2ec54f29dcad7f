// A table of the Kubernetes resources and pods that get secrets. Those that are out of sync come first.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { signal } from '../../lib/signals.js';
import { operations } from '../../texts/operations.js';
import { fits } from '../filter.js';
import { isVersioned, locate } from '../mounts/mounts.js';
import { empty } from '../states.js';
import { table } from '../table.js';

/** @typedef {import('./kubernetes.js').Resource} Resource */
/** @typedef {import('../mounts/mounts.js').Mount} Mount */

const t = operations.kubernetes;

/** @type {Record<Resource['state'], string>} */
const COLOURS = { NotReady: 'error', NoAgent: 'error', Unknown: 'warning', Ready: 'good' };

/** @param {Resource} resource */
const rankOf = ({ state }) => Object.keys(COLOURS).indexOf(state);

/** A link if the path is in a KV engine that the person sees. @param {string} apiPath @param {Mount[]} engines */
function secretLink(apiPath, engines) {
  const found = locate(engines, apiPath);
  if (found?.mount.type !== 'kv') return apiPath;
  const name = isVersioned(found.mount) ? found.path.replace(/^data\//, '') : found.path;
  return h('a', { href: href(`secrets/${found.mount.path}${name}`.replace(/\/\*$/, '/')) }, apiPath);
}

/** @param {import('../../lib/dom.js').Child[]} items */
const lines = (items) =>
  items.length ? h('div', { class: 'cell-lines' }, ...items.map((item) => item && h('div', null, item))) : '–';

/** @param {string} text */
const note = (text) => text && h('span', { class: 'small muted' }, text);

/** @param {Resource[]} resources @param {Mount[]} engines */
export function resourceTable(resources, engines, filter = signal('')) {
  const sorted = [...resources].sort((one, other) => rankOf(one) - rankOf(other));
  const matches = (/** @type {Resource} */ { name, kind, namespace, state, secret, paths, workloads }) =>
    fits(filter.value, [name, kind, namespace, t.states[state], secret, ...paths, ...workloads]);
  return table({
    rows: () => sorted.filter(matches),
    empty: empty({ icon: 'search', title: t.noMatch }),
    columns: [
      {
        label: t.resource,
        sort: ({ name }) => name,
        content: ({ name, kind }) => lines([h('b', null, name), note(kind)]),
      },
      { label: t.namespace, sort: ({ namespace }) => namespace, content: ({ namespace }) => namespace || '–' },
      {
        label: t.state,
        sort: rankOf,
        content: ({ state, cause }) =>
          lines([h('span', { class: `badge ${COLOURS[state]}` }, t.states[state]), note(cause)]),
      },
      {
        label: t.paths,
        content: ({ paths, paths_are_complete: isComplete }) =>
          lines([...paths.map((one) => secretLink(one, engines)), ...(isComplete ? [] : [note(t.morePaths)])]),
      },
      { label: t.workloads, content: ({ workloads }) => lines(workloads) },
    ],
  });
}
