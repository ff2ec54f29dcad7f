// When the secrets of all versioned KV engines got their current values.

import { request } from '../../lib/api.js';
import { rights } from '../../lib/rights.js';
import { isVersioned, mounts } from '../mounts/mounts.js';
import { gather, pagesOf } from './listing.js';

/** @typedef {{ path: string, owner?: string, rotation_interval: string, rotated?: string, due?: string | null }} Secret */
/** @typedef {Secret & { state: 'overdue' | 'current' | 'untracked' }} Aged */

/** @param {AbortSignal} [signal] @returns {Promise<import('./listing.js').Listing<Secret>>} */
export async function secretAges(signal) {
  const engines = (await mounts()).filter(isVersioned).map(({ path }) => path);
  const sources = await Promise.all(
    engines.map(async (mount) => {
      const can = await rights({
        all: [`${mount}ages/`, 'list'],
        sudo: [`${mount}ages/`, 'sudo'],
        tracked: [`${mount}rotation/`, 'list'],
      });
      if (can.all && can.sudo)
        return [pagesOf(`${mount}ages`, (key) => /** @type {Partial<Secret>} */ ({ path: mount + key }), signal)];
      return can.tracked ? [withIntervals(mount, signal)] : [];
    }),
  );
  return gather(
    sources.flat(),
    sources.some(({ length }) => !length),
  );
}

/** @param {string} mount @param {AbortSignal} [signal] @returns {import('./listing.js').Source<Secret>} */
const withIntervals = (mount, signal) => async () => {
  const { data, warnings } = await request('LIST', `${mount}rotation`, { signal, query: { all: 'true' } });
  const unreadable = Object.entries(data.unreadable ?? {}).map(([key, text]) => [key, { rotation_interval: text }]);
  /** @type {Record<string, Secret>} */
  const all = { ...Object.fromEntries(unreadable), ...data.key_info };
  const rows = Object.entries(all).map(([key, details]) => ({ ...details, path: mount + key }));
  return { rows, hasMore: false, isPartial: warnings.length > 0 || rows.length < data.secrets };
};

/** The overdue ones first, then the oldest. @param {Secret[]} secrets @param {number} now @returns {Aged[]} */
export function byAge(secrets, now) {
  /** @type {Aged[]} */
  const all = secrets.map((one) => ({
    ...one,
    state: !one.due ? 'untracked' : Date.parse(one.due) <= now ? 'overdue' : 'current',
  }));
  const rank = (/** @type {Aged} */ { state }) => (state === 'overdue' ? 0 : 1);
  return all.sort((one, other) => rank(one) - rank(other) || age(other, now) - age(one, now));
}

/** @param {Secret} secret @param {number} now */
const age = ({ rotated }, now) => (rotated ? now - Date.parse(rotated) : 0);
