// The list of what needs attention.

import { ApiError, read, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { readIfAllowed, rights } from '../../lib/rights.js';
import { refresh } from '../../lib/router.js';
import { operations } from '../../texts/operations.js';
import { command } from '../command.js';
import { button, linkButton } from '../fields.js';
import { mounts } from '../mounts/mounts.js';
import { message } from '../states.js';
import { time } from '../time.js';
import { toast } from '../toast.js';
import { acceptanceButton, acceptanceNote } from './acceptance.js';
import { askDoctor, withoutListedSecrets } from './doctor.js';
import { loaded } from './loaded.js';
import { problemsOf } from './problems.js';

/** @typedef {import('./problems.js').LockedUsers} LockedUsers */

const t = operations.attention;
const OPEN_LINES = 2;

/** @param {import('./cluster.js').Cluster} cluster @param {boolean} isQuick @param {AbortSignal} signal */
async function examine(cluster, isQuick, signal) {
  const [{ findings, gaps }, seals, users, engines, can] = await Promise.all([
    askDoctor(isQuick, signal),
    read('sys/seal-backend-status', { signal }),
    readIfAllowed('sys/locked-users', signal),
    // They only give links.
    mounts().catch(() => []),
    rights({
      unlock: ['sys/locked-users/accessor/unlock/name', 'update'],
      accept: ['sys/problems/accept', 'sudo'],
      check: ['sys/problems/check', 'update'],
    }),
  ]);
  /** @type {{ name: string, healthy: boolean, disabled: boolean }[]} */
  const backends = seals.body.backends ?? [];
  /** @type {{ mount_accessors: LockedUsers[] }[]} */
  const namespaces = users?.by_namespace ?? [];
  const problems = problemsOf(cluster, {
    findings: findings && (await withoutListedSecrets(findings)),
    failingSeals: backends.filter(({ healthy, disabled }) => !healthy && !disabled).map(({ name }) => name),
    engines: engines.map(({ path }) => path),
    locked: namespaces.flatMap((namespace) => namespace.mount_accessors),
  });
  return { problems, gaps, can };
}

/** @typedef {Awaited<ReturnType<typeof examine>>} Examination */
/** @typedef {import('./problems.js').Problem} Problem */

/** @param {Examination} examination @param {string} fine for a list without problems */
function attention({ problems, gaps, can }, fine) {
  const [open, accepted] = [problems.filter((one) => !one.accepted), problems.filter((one) => one.accepted)];
  const list = (/** @type {Problem[]} */ some) =>
    h(
      'ul',
      { class: 'card findings' },
      some.map((one) => drawProblem(one, can)),
    );
  const fold = (/** @type {string} */ title, /** @type {import('../../lib/dom.js').Child} */ content) =>
    h('details', { class: 'fold' }, h('summary', null, title), content);
  return [
    open.every(({ kind }) => kind === 'info') &&
      (gaps.length ? message('info', t.partly) : message('good', accepted.length ? t.allAccepted : fine)),
    open.length > 0 && list(open),
    accepted.length > 0 && fold(t.accepted(accepted.length), list(accepted)),
    gaps.length > 0 &&
      fold(
        t.gaps,
        gaps.map((gap) => h('p', { class: 'muted' }, gap)),
      ),
  ];
}

/** The quick checks stand in until the slow ones have ended. @param {import('./cluster.js').Cluster} cluster */
export const needsAttention = (cluster) =>
  loaded(
    (signal) => examine(cluster, false, signal),
    (found) => attention(found, t.fine),
    loaded(
      (signal) => examine(cluster, true, signal),
      (found) => attention(found, t.quickFine),
      message('info', t.checking),
    ),
  );

/** @param {string} line */
const drawLine = (line) => h('div', { class: 'muted' }, line);

/** Only a failure is bold and has a full button. @param {Problem} problem @param {Examination['can']} can */
function drawProblem(problem, can) {
  const { kind, title, id, lines, since, command: next, remedy, locked, accepted, causes, canCheck } = problem;
  return h(
    'li',
    { 'data-kind': kind },
    icon(kind === 'info' ? 'info' : 'warning'),
    h(
      'div',
      null,
      h(
        'div',
        null,
        kind === 'error' ? [h('span', { class: 'badge error' }, t.urgent), ' ', h('b', null, title)] : title,
      ),
      accepted && acceptanceNote(accepted),
      // Notifications name these IDs. A fingerprint tells people nothing.
      id && !id.startsWith('warning:') && h('div', { class: 'muted' }, h('code', null, id)),
      since && h('div', { class: 'muted' }, t.began, ' ', time(since)),
      lines.slice(0, OPEN_LINES).map(drawLine),
      lines.length > OPEN_LINES &&
        h(
          'details',
          null,
          h('summary', null, t.more(lines.length - OPEN_LINES)),
          lines.slice(OPEN_LINES).map(drawLine),
        ),
      causes && h('details', null, h('summary', null, t.causes), causes.map(drawLine)),
      id && canCheck && can.check && h('div', null, checkButton(id)),
      next && command(next, t.command),
      can.unlock && locked && h('div', { class: 'row' }, locked.map(unlockButtons)),
    ),
    remedy &&
      remedy.href !== location.pathname &&
      linkButton(remedy.label, remedy.href, { kind: kind === 'error' ? '' : 'link' }),
    can.accept && acceptanceButton(problem),
  );
}

/** Nothing can check an interrupted request, so a person says that it is dealt with. @param {string} id */
const checkButton = (id) =>
  button(id.startsWith('request_interrupted:') ? t.dealtWith : t.checkAgain, async () => {
    const lasts = await write('sys/problems/check', { id }, { showsWarnings: true }).then(
      ({ warnings }) => warnings.length > 0,
      // It has ended by itself since the page has read it.
      (error) => (error instanceof ApiError && error.field === 'id' ? false : Promise.reject(error)),
    );
    refresh();
    toast(lasts ? t.lasts : t.ended);
  });

/** @param {LockedUsers} mount */
const unlockButtons = ({ mount_accessor: accessor, alias_identifiers: names }) =>
  names.map((name) =>
    button(t.unlock(name), async () => {
      await write(`sys/locked-users/${accessor}/unlock/${name}`);
      refresh();
      toast(t.unlocked(name));
    }),
  );
