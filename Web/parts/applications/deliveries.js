// The Kubernetes resources and pods that log in with one role.

import { h } from '../../lib/dom.js';
import { href, namespace } from '../../lib/paths.js';
import { applications } from '../../texts/applications.js';
import { mounts } from '../mounts/mounts.js';
import { gapOf, INTERVAL, readStatus } from '../operations/kubernetes.js';
import { followed } from '../operations/loaded.js';
import { resourceTable } from '../operations/resources.js';
import { section } from '../page.js';
import { message } from '../states.js';

const t = applications.cluster;

/** Nothing if the server watches no cluster. @param {import('./roles.js').Role} role */
export const deliveries = (role) =>
  followed(
    (signal) => Promise.all([readStatus(signal), mounts()]),
    ([status, engines]) => {
      if (status?.state === 'no_cluster') return null;
      if (!status) return section(t.title, message('info', t.forbidden));
      return section(t.title, gapOf(status), status.resources && resourcesOf(role, status.resources, engines));
    },
    { interval: INTERVAL },
  );

/**
 * @param {import('./roles.js').Role} role
 * @param {import('../operations/kubernetes.js').Resource[]} resources
 * @param {import('../mounts/mounts.js').Mount[]} engines
 */
function resourcesOf(role, resources, engines) {
  const names = (/** @type {(typeof resources)[number]} */ { roles }) =>
    roles.filter(({ mount }) => mount === `${namespace}auth/${role.mount}`).map(({ name }) => name);
  const own = resources.filter((one) => names(one).includes(role.name));
  // Connections and templates request nothing, so they have no role either.
  const isOpen = (/** @type {(typeof resources)[number]} */ one) =>
    one.roles.length ? names(one).includes('') : one.paths.length > 0 || !one.paths_are_complete;
  const open = resources.filter((one) => !own.includes(one) && isOpen(one)).length;
  return [
    own.length ? resourceTable(own, engines) : h('p', { class: 'muted' }, t.none),
    open > 0 &&
      h('p', { class: 'sentence' }, t.unattributed(open), ' ', h('a', { href: href('inventory/kubernetes') }, t.all)),
  ];
}
