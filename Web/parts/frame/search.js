// What a text in the search box finds, best first.

import { write } from '../../lib/api.js';
import { href } from '../../lib/paths.js';
import { may } from '../../lib/rights.js';
import { computed, effect, onEnd, signal, untracked } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { fits } from '../filter.js';
import { cleanPath, isRequestId } from '../secrets/pasted.js';
import { SOURCES, pages } from './search-index.js';

/** @typedef {import('./search-index.js').Result} Result */

const MOST = 50;
const TYPING_PAUSE = 200;
const t = texts.finder;

/**
 * Those that have each typed word. Whole names come first, then parts of names, then matches of kinds and keywords.
 * @param {string} text
 * @param {Result[]} candidates
 */
function ranked(text, candidates) {
  const wanted = text.trim().toLowerCase();
  const rank = (/** @type {Result} */ { label }) => {
    if (`/${label.toLowerCase()}`.endsWith(`/${wanted}`)) return 0;
    return fits(text, [label]) ? 1 : 2;
  };
  return candidates
    .filter(({ label, hint, keywords }) => fits(text, [label, hint, keywords]))
    .sort((one, other) => rank(one) - rank(other));
}

/** @param {string} path @param {string[]} [fields] those of its fields that were found @returns {Result} */
function secretResult(path, fields) {
  const found = { label: path, address: href(`secrets/${path}`) };
  if (path.endsWith('/')) return { ...found, hint: t.folder, icon: 'folder' };
  return { ...found, hint: fields?.length ? t.fields(fields) : t.secret, icon: 'key' };
}

/**
 * Lets the server search all folders, after a pause in typing.
 * @param {() => string} query reads signals
 */
function searchSecrets(query) {
  const nothing = { results: /** @type {Result[]} */ ([]), isComplete: true, isWaiting: false };
  const state = signal(nothing);
  effect(() => {
    const body = { query: query(), limit: MOST, fields: true };
    if (body.query.length < 2) return void (state.value = nothing);
    state.value = { ...state.peek(), isWaiting: true };
    const stale = new AbortController();
    const timer = setTimeout(async () => {
      const options = { quiet: true, signal: stale.signal };
      const data = (await write('sys/internal/ui/search', body, options).catch(() => null))?.data;
      if (stale.signal.aborted) return;
      const results = (data?.keys ?? []).map((/** @type {string} */ key) => secretResult(key, data.fields?.[key]));
      state.value = { results, isComplete: data?.complete ?? false, isWaiting: false };
    }, TYPING_PAUSE);
    onEnd(() => {
      clearTimeout(timer);
      stale.abort();
    });
  });
  return state;
}

/** @param {import('./search-index.js').Source} source @param {AbortSignal} closed */
function loadSource(source, closed) {
  const state = signal({ results: /** @type {Result[]} */ ([]), isComplete: true, isWaiting: true });
  untracked(() => source(closed)).then(
    (results) => (state.value = { results, isComplete: true, isWaiting: false }),
    () => (state.value = { results: [], isComplete: false, isWaiting: false }),
  );
  return state;
}

/**
 * Follows a text until the present scope ends.
 * @param {import('../../lib/signals.js').Signal<string>} text
 * @returns {{ readonly value: { results: Result[], note: string } }}
 */
export function search(text) {
  const closed = new AbortController();
  onEnd(() => closed.abort());
  const [offered, ...others] = [pages, ...SOURCES].map((source) => loadSource(source, closed.signal));
  const secrets = searchSecrets(() => cleanPath(text.value));
  const explainsRefusals = signal(false);
  may('sys/policies/explain/', false, 'sudo').then(
    (isAllowed) => (explainsRefusals.value = isAllowed),
    // The other sources fail, too, and say so.
    () => {},
  );
  return computed(() => {
    const query = cleanPath(text.value);
    if (!query) return { results: offered.value.results, note: '' };
    const states = [offered, ...others, secrets].map(({ value }) => value);
    // The server's result comes later than a rule's for the same secret, and also names the fields.
    const found = new Map(states.flatMap(({ results }) => results).map((one) => [one.address + one.label, one]));
    const all = ranked(query, [...found.values()]);
    const results = all.slice(0, MOST);
    if (isRequestId(query) && explainsRefusals.value)
      results.push({ label: query, hint: t.request, icon: 'shield', address: href(`inventory/audit/${query}`) });
    // Somebody may read a secret without the right to list its folder.
    if (query.includes('/') && !results.some(({ address }) => address === href(`secrets/${query}`)))
      results.push({ ...secretResult(query), hint: t.path, icon: 'right' });
    if (states.some(({ isWaiting }) => isWaiting)) return { results, note: results.length ? '' : t.searching };
    if (all.length > MOST || states.some(({ isComplete }) => !isComplete)) return { results, note: t.incomplete };
    return { results, note: results.length ? '' : t.nothing };
  });
}
