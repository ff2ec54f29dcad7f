// Revokes the root token that has begun the checklist, or says why it stays.

import { quoted } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { forgetRights } from '../../lib/rights.js';
import { home } from '../../texts/home.js';
import { command } from '../command.js';
import { bullets, facts, section } from '../page.js';
import { resultDialog, taskDialog } from '../people/task-dialog.js';
import { message } from '../states.js';
import { time } from '../time.js';
import { forgetFirstToken } from './first-token.js';
import { inspectRevocation, revokeRootToken } from './root-token.js';

/** @typedef {Awaited<ReturnType<typeof inspectRevocation>>} Inspection */

const t = home.revocation;

/** @param {string} namespace */
const inNamespace = (namespace) => namespace && ` ${t.inNamespace(namespace)}`;

/** @param {import('./root-token.js').Token} token */
const revocation = ({ namespace_path: path, accessor }) =>
  `coffer token revoke ${path && `-namespace=${quoted(path)} `}-accessor ${quoted(accessor)}`;

/** @param {Inspection} inspection */
function obstacles({ safeguards, dependents }) {
  const missing = Object.entries(safeguards).flatMap(([name, isMet]) => (isMet ? [] : t.missing[name]));
  const { children = [], leases = [], truncated = false } = dependents ?? {};
  const child = (/** @type {import('./root-token.js').Token} */ token) => [
    t.child(token.display_name, token.policies),
    inNamespace(token.namespace_path),
    command(revocation(token), t.command),
  ];
  return [
    message('warning', h('b', null, t.kept), missing.length > 0 && bullets(missing)),
    children.length + leases.length > 0 && h('p', null, t.dependents),
    children.length > 0 && section(t.children, bullets(children.map(child))),
    leases.length > 0 &&
      section(t.leases, bullets(leases.map((one) => [h('code', null, one.lease_id), inNamespace(one.namespace_path)]))),
    truncated && h('p', { class: 'muted' }, t.more),
  ];
}

/** @param {string} accessor */
export async function offerRevocation(accessor) {
  const inspect = () => {
    forgetRights();
    return inspectRevocation(accessor);
  };
  const first = await inspect();
  const token = first.dependents?.token;
  if (token === null) {
    forgetFirstToken();
    return resultDialog(t.title, () => message('good', t.gone));
  }
  if (!token || !first.isReady) return resultDialog(t.title, () => obstacles(first));
  return taskDialog(t.title, () => ({
    label: t.action,
    kind: 'primary danger',
    fields: [
      // The text takes the focus, so that a second Enter does not revoke.
      h('p', { class: 'outcome', tabindex: -1, autofocus: true }, t.about),
      facts([
        [t.created, time(token.created)],
        [t.accessor, h('code', null, accessor)],
      ]),
      h('p', null, t.limits),
    ],
    async perform() {
      // The dialog may have been open for long.
      const last = await inspect();
      if (!last.isReady) return () => obstacles(last);
      const isGone = await revokeRootToken(accessor);
      return () => (isGone ? message('good', t.done) : message('warning', t.stillValid));
    },
  }));
}
