// The list of what needs attention.

import { read, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { readIfAllowed, rights } from '../../lib/rights.js';
import { refresh } from '../../lib/router.js';
import { operations } from '../../texts/operations.js';
import { command } from '../command.js';
import { button, errorText, linkButton } from '../fields.js';
import { message } from '../states.js';
import { time } from '../time.js';
import { toast } from '../toast.js';
import { acceptanceButton, acceptanceNote } from './acceptance.js';
import { loaded } from './loaded.js';
import { problemsOf } from './problems.js';

/** @typedef {import('./problems.js').Finding} Finding */
/** @typedef {import('./problems.js').LockedUsers} LockedUsers */

const t = operations.attention;
const OPEN_LINES = 2;

/**
 * A failure is a gap like others, so that the page still shows the states of the nodes.
 * @param {boolean} quick
 * @param {AbortSignal} signal
 * @returns {Promise<{ findings?: Finding[], gaps: string[] }>} `gaps` says what was not checked
 */
async function askDoctor(quick, signal) {
  const can = await rights({ read: ['sys/doctor', 'read'] });
  if (!can.read) return { gaps: [t.forbidden(['sys/doctor'])] };
  try {
    /** @type {{ findings: Finding[], forbidden: string[] }} */
    const { findings, forbidden } = (await read('sys/doctor', { signal, query: { quick: String(quick) } })).data;
    const skipped = findings.filter(({ result }) => result === 'skipped').map((one) => `${one.check}: ${one.message}`);
    return { findings, gaps: forbidden.length ? [t.forbidden(forbidden), ...skipped] : skipped };
  } catch (error) {
    return { gaps: [errorText(error)] };
  }
}

/** @param {import('./cluster.js').Cluster} cluster @param {boolean} isQuick @param {AbortSignal} signal */
export async function examine(cluster, isQuick, signal) {
  const [{ findings, gaps }, seals, users, can] = await Promise.all([
    askDoctor(isQuick, signal),
    read('sys/seal-backend-status', { signal }),
    readIfAllowed('sys/locked-users', signal),
    rights({ unlock: ['sys/locked-users/accessor/unlock/name', 'update'], accept: ['sys/problems/accept', 'sudo'] }),
  ]);
  /** @type {{ name: string, healthy: boolean, disabled: boolean }[]} */
  const backends = seals.body.backends ?? [];
  /** @type {{ mount_accessors: LockedUsers[] }[]} */
  const namespaces = users?.by_namespace ?? [];
  const problems = problemsOf(cluster, {
    findings,
    failingSeals: backends.filter(({ healthy, disabled }) => !healthy && !disabled).map(({ name }) => name),
    locked: namespaces.flatMap((namespace) => namespace.mount_accessors),
  });
  return { problems, gaps, can };
}

/** @typedef {Awaited<ReturnType<typeof examine>>} Examination */
/** @typedef {import('./problems.js').Problem} Problem */

/** @param {Examination} examination @param {string} fine for a list without problems */
export function attention({ problems, gaps, can }, fine) {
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

/** Failures, and what only the slow checks find. Home has the rest. @param {import('./cluster.js').Cluster} cluster */
export const furtherChecks = (cluster) =>
  loaded(
    (signal) => Promise.all([examine(cluster, true, signal), examine(cluster, false, signal)]),
    ([quick, full]) => {
      const key = (/** @type {Problem} */ { id, title, lines }) => id ?? JSON.stringify([title, lines]);
      const problems = full.problems.filter(
        (problem) => problem.kind === 'error' || !quick.problems.map(key).includes(key(problem)),
      );
      const count = quick.problems.filter(({ kind }) => kind === 'warning').length;
      return [
        count > 0 && message('warning', h('a', { href: href('home') }, t.onHome(count))),
        attention({ ...full, problems }, quick.problems.length ? t.furtherFine : t.fine),
      ];
    },
    message('info', t.checking),
  );

/** @param {string} line */
const drawLine = (line) => h('div', { class: 'muted' }, line);

/** Only a failure is bold and has a full button. @param {Problem} problem @param {Examination['can']} can */
function drawProblem(problem, can) {
  const { kind, title, id, lines, since, command: next, remedy, locked, accepted } = problem;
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
      next && command(next, t.command),
      can.unlock && locked && h('div', { class: 'row' }, locked.map(unlockButtons)),
    ),
    remedy &&
      remedy.href !== location.pathname &&
      linkButton(remedy.label, remedy.href, { kind: kind === 'error' ? '' : 'link' }),
    can.accept && acceptanceButton(problem),
  );
}

/** @param {LockedUsers} mount */
const unlockButtons = ({ mount_accessor: accessor, alias_identifiers: names }) =>
  names.map((name) =>
    button(t.unlock(name), async () => {
      await write(`sys/locked-users/${accessor}/unlock/${name}`);
      refresh();
      toast(t.unlocked(name));
    }),
  );
