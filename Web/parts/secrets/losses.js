// What a move or a deletion does, before it happens: who loses access, and which secrets stay.

import { h } from '../../lib/dom.js';
import { tools } from '../../texts/secret-tools.js';
import { inBatches } from '../batches.js';
import { errorText } from '../fields.js';
import { bullets } from '../page.js';
import { pagedRows } from '../pager.js';
import { holderName, inOrder, oneRowForEachApplication, oneRowForEachPerson } from '../policies/holders.js';
import { readReview } from '../policies/review.js';
import { message } from '../states.js';
import { apiPath, isKeyValue, secretAt } from './kv.js';

/** @typedef {import('../policies/path-access.js').Row} Row */
/** @typedef {{ losers: Map<string, string[]>, gaps: string[] }} Losses `losers` has the secrets by people's names. */

const t = tools.losses;
/** The server makes one report for each path, so a large folder is examined only in part. */
const PATIENCE = 10_000;

/** @param {string} path @param {Set<string>} gaps @returns {Promise<Row[]>} */
async function holdersAt(path, gaps) {
  const secret = await secretAt(path);
  // Nobody else has access to a cubbyhole.
  if (!isKeyValue(secret.mount)) return [];
  /** @type {import('../policies/path-access.js').Answer | null} */
  const answer = await readReview('sys/policies/who-can', { path: apiPath(secret, 'data'), quick: 'true' });
  if (!answer) throw new Error(t.forbidden);
  for (const gap of answer.gaps) gaps.add(gap);
  return answer.holders;
}

/** @param {Row} row */
const keyOf = ({ kind, namespace, id, path, name }) => JSON.stringify([kind, namespace, id, path, name]);

/** @param {Row} before @param {Row} [after] */
const loses = (before, after) =>
  ['read', 'update'].some(
    (action) =>
      !after?.allowed.includes(action) &&
      (before.allowed.includes(action) || (before.possible.includes(action) && !after?.possible.includes(action))),
  );

/**
 * A failure is a gap in the answer: it does not keep anybody from moving or deleting.
 * @param {string[]} paths of secrets
 * @param {(path: string) => string} [targetOf] for a move
 * @returns {Promise<Losses>}
 */
export async function lossesOf(paths, targetOf) {
  /** @type {Losses['losers']} */
  const losers = new Map();
  /** @type {Set<string>} */
  const gaps = new Set();
  const examine = async (/** @type {string} */ path) => {
    const [before, after] = await Promise.all([holdersAt(path, gaps), targetOf ? holdersAt(targetOf(path), gaps) : []]);
    // Hidden holders of one kind have the same key, so each row at the new path counts once.
    const kept = Map.groupBy(after, keyOf);
    const lost = before.filter((row) => !row.policies.includes('root') && loses(row, kept.get(keyOf(row))?.pop()));
    for (const name of new Set(inOrder(oneRowForEachApplication(oneRowForEachPerson(lost))).map(holderName)))
      losers.set(name, [...(losers.get(name) ?? []), path]);
  };
  try {
    const { length } = await inBatches(paths, examine, AbortSignal.timeout(PATIENCE));
    if (length < paths.length) gaps.add(t.partly(length, paths.length));
  } catch (error) {
    gaps.add(errorText(error));
  }
  return { losers, gaps: [...gaps] };
}

/** Whether there is more to say than that the person may not ask. @param {Losses} losses */
export const areNotable = ({ losers, gaps }) => losers.size > 0 || gaps.some((gap) => gap !== t.forbidden);

/** Those who lose the same secrets share a line. @param {Losses} losses */
export function lossesView({ losers, gaps }) {
  const alike = Map.groupBy(losers.keys(), (name) => tools.bulk.some(losers.get(name)?.toSorted() ?? [], ', '));
  const lines = [...alike].map(([paths, names]) => [t.names(names), h('div', { class: 'small muted' }, paths)]);
  return [
    lines.length > 0 && message('warning', h('b', null, t.title), bullets(lines)),
    gaps.length > 0 && message('info', h('b', null, t.unknown), bullets(gaps)),
  ];
}

/** @param {Map<string, string>} obstacles the reasons by path */
export const obstaclesView = (obstacles) =>
  obstacles.size > 0 &&
  message(
    'warning',
    h('b', null, t.staying(obstacles.size)),
    pagedRows([...obstacles], ([path, reason]) => h('div', null, h('code', null, path), `: ${reason}`)),
  );

/**
 * @param {string[]} paths
 * @param {(path: string) => Promise<unknown>} check throws why a secret has to stay
 * @param {AbortSignal} [signal]
 * @returns {Promise<Map<string, string>>} the reasons by path
 */
export async function obstaclesOf(paths, check, signal) {
  const reasons = await inBatches(paths, (path) => check(path).then(() => '', errorText), signal);
  return new Map(paths.flatMap((path, index) => (reasons[index] ? [[path, reasons[index]]] : [])));
}
