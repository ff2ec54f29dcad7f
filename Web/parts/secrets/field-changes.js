// Which fields each version of a secret has changed. The server compares the values, so none is read.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { secrets } from '../../texts/secrets.js';

/** @typedef {Record<'added' | 'changed' | 'removed', string[]>} FieldChanges */

const t = secrets.changes;
const KINDS = /** @type {const} */ (['changed', 'added', 'removed']);
const MOST_NAMED = 3;

/** @param {import('./kv.js').Secret} secret @returns {Promise<Record<number, FieldChanges | undefined>>} */
export const readChanges = async ({ mount, path }) =>
  (await read(`${mount.path}field-changes/${path}`, { quiet: true, accept: [403, 404] })).data?.versions ?? {};

/** "changed `a`, `b`, and added `c`". Null if that is unknown, or nothing. @param {FieldChanges | undefined} changes */
export function describeChanges(changes) {
  const parts = KINDS.flatMap((kind) => {
    const names = changes?.[kind] ?? [];
    const named = names.slice(0, MOST_NAMED).map((name, index) => [index > 0 && ', ', h('code', null, name)]);
    return names.length ? [[`${t[kind]} `, named, names.length > MOST_NAMED && t.more(names.length - MOST_NAMED)]] : [];
  });
  return parts.length ? parts.map((part, index) => [index > 0 && t.and, part]) : null;
}
