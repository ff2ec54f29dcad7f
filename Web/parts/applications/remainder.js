// What is left of an application's access after a change. Only this says "Checked", and only if nothing is.

import { h } from '../../lib/dom.js';
import { signal, untracked } from '../../lib/signals.js';
import { applications } from '../../texts/applications.js';
import { people } from '../../texts/people.js';
import { button } from '../fields.js';
import { bullets } from '../page.js';
import { sourceList } from '../people/remove-access.js';
import { message } from '../states.js';
import { mayRevoke, revokeAfterQuestion, tokensFromBefore } from './revocation.js';
import { askSources, sourcesIn } from './sources.js';

/** @typedef {import('./roles.js').Role} Role */
/** @typedef {import('./revocation.js').Revocation} Revocation */
/**
 * @typedef {object} Change
 * @property {import('../people/sources.js').Scope} [removed] the access that should have ended
 * @property {boolean} [isOfWhole] the person has looked at all of the application's access, not at one secret or policy
 * @property {Revocation} [revocation]
 */

const t = applications.remainder;

/** @param {Role} role @param {Change} change */
export async function whatIsLeft(role, { removed, isOfWhole = !removed, revocation }) {
  const [scoped, whole] = await Promise.all([
    removed && askSources(role, removed),
    (isOfWhole || revocation) && askSources(role),
  ]);
  const kept = isOfWhole && whole ? await sourcesIn(role, whole) : [];
  // What the entities add is easily missed, so it counts as left. The role's other policies were kept on purpose.
  const sources = [...(scoped ? await sourcesIn(role, scoped) : []), ...kept.filter(({ isOfRole }) => !isOfRole)];
  const stayed = whole && revocation ? tokensFromBefore(whole, revocation.time) : [];
  const answers = [scoped, whole].flatMap((answer) => answer || []);
  return {
    sources: [...new Map(sources.map((source) => [source.text, source])).values()],
    kept: kept.filter(({ isOfRole }) => isOfRole).flatMap(({ policies }) => policies),
    tokens: Math.max(scoped?.live_tokens?.length ?? 0, stayed.length),
    gaps: [...new Set(answers.flatMap(({ gaps }) => gaps))],
    unexamined: answers[0].unexamined,
    mayRevoke: await mayRevoke(),
  };
}

/** @typedef {Awaited<ReturnType<typeof whatIsLeft>>} Left */

/** @param {Left} left */
export const isNothing = ({ sources, tokens, gaps }) => sources.length + tokens + gaps.length === 0;

/**
 * @param {Role} role
 * @param {Change} first
 * @param {Left} found
 * @param {(scope: import('../people/sources.js').Scope) => Promise<unknown>} [removeMore] opens "Remove access"
 */
export function remainder(role, first, found, removeMore) {
  const state = signal({ change: first, left: found });
  const check = async (/** @type {Change} */ change) =>
    (state.value = { change, left: await whatIsLeft(role, change) });
  const revoke = async () => {
    const revocation = await revokeAfterQuestion(role);
    if (revocation) await check({ ...state.peek().change, revocation });
  };
  const scope = (!first.isOfWhole && first.removed) || {};
  const more = removeMore && (() => removeMore(scope).then(() => check(state.peek().change)));
  return h('div', { class: 'stack', role: 'status' }, () => {
    const { change, left } = state.value;
    return untracked(() => [
      !!change.revocation?.failures.length && message('error', bullets(change.revocation.failures)),
      isNothing(left) ? checked(role, change, left) : offers(role, scope, left, { revoke, more }),
      left.unexamined.length > 0 &&
        h('p', { class: 'muted' }, [people.offboard.unexamined, ...left.unexamined].join(' ')),
    ]);
  });
}

/** @param {Role} role @param {Change} change @param {Left} left */
const checked = ({ name }, { removed, revocation }, { kept }) => [
  revocation && message('good', applications.logins.revoked),
  removed &&
    message('good', removed.path || removed.policies ? t.ended(name, people.remove.what(removed)) : t.allEnded(name)),
  kept.length > 0 && h('p', null, t.kept(kept)),
];

/**
 * @param {Role} role
 * @param {import('../people/sources.js').Scope} scope
 * @param {Left} left
 * @param {{ revoke: () => Promise<unknown>, more?: () => Promise<unknown> }} actions
 */
function offers({ name }, scope, left, { revoke, more }) {
  const { sources, tokens, gaps } = left;
  const hasMore = sources.length + tokens > 0;
  return [
    hasMore &&
      message(
        'warning',
        h('b', null, people.remove.remains(name, people.remove.what(scope))),
        sourceList([...sources, ...(tokens ? [t.tokens(tokens, sources.length === 0)] : [])]),
      ),
    gaps.length > 0 && message('warning', h('b', null, hasMore ? t.incomplete : t.unknown), bullets(gaps)),
    hasMore &&
      h(
        'div',
        { class: 'row' },
        more && sources.some(({ end }) => end) && button(t.removeMore, more, { kind: 'danger' }),
        tokens > 0 && left.mayRevoke && button(applications.logins.revoke, revoke, { kind: 'danger' }),
      ),
  ];
}
