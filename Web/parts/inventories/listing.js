// Lists that the server sends in pages.

import { request } from '../../lib/api.js';
import { signal } from '../../lib/signals.js';

/**
 * Returns the next page with each call. `isPartial` if policies hide some rows.
 * @template T
 * @typedef {() => Promise<{ rows: T[], hasMore: boolean, isPartial: boolean }>} Source
 */
/**
 * @template T
 * @typedef {object} Listing
 * @property {import('../../lib/signals.js').Signal<T[]>} rows
 * @property {import('../../lib/signals.js').Signal<boolean>} hasMore
 * @property {import('../../lib/signals.js').Signal<boolean>} isPartial
 * @property {() => Promise<void>} more
 */

/** The pages of each source that are loaded before the person has to ask for more. */
const PAGES = 10;

/**
 * The rows of a path that answers with `key_info` and `next`.
 * @template T
 * @param {string} path
 * @param {(key: string) => Partial<T>} added what a row has beside its `key_info`
 * @param {AbortSignal} [signal]
 * @returns {Source<T>}
 */
export function pagesOf(path, added, signal) {
  /** @type {string | undefined} */
  let after;
  return async () => {
    const { data, warnings } = await request('LIST', path, { signal, query: { after }, accept: [404] });
    after = data?.next;
    const rows = Object.entries(data?.key_info ?? {}).map(([key, details]) => ({ ...details, ...added(key) }));
    return { rows, hasMore: Boolean(after), isPartial: warnings.length > 0 };
  };
}

/**
 * @template T
 * @param {Source<T>[]} sources
 * @param {boolean} [lacksSources] The person may not read some other sources.
 * @returns {Promise<Listing<T>>}
 */
export async function gather(sources, lacksSources = false) {
  const open = new Set(sources);
  const [rows, hasMore, isPartial] = [signal(/** @type {T[]} */ ([])), signal(false), signal(lacksSources)];
  const advance = async (/** @type {Source<T>} */ source) => {
    for (let count = 0; count < PAGES && open.has(source); count += 1) {
      const page = await source();
      rows.value = [...rows.peek(), ...page.rows];
      if (page.isPartial) isPartial.value = true;
      if (!page.hasMore) open.delete(source);
    }
  };
  const more = async () => {
    // All have to end first, or another attempt would fetch a page twice.
    const results = await Promise.allSettled([...open].map(advance));
    hasMore.value = open.size > 0;
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  };
  await more();
  return { rows, hasMore, isPartial, more };
}
