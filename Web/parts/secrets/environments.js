// Which environments a folder has, and how their fields compare. No page here, so that tests can run it alone.

import { isEqual } from '../../lib/json.js';
import { href } from '../../lib/paths.js';

/**
 * What is known of one secret. Without `fields`, nothing is. Without `content`, the values are not.
 * @typedef {{ fields?: string[], content?: import('./kv.js').Content, obstacle?: 'denied' | 'held' | 'deleted' }} Source
 * @typedef {'missing' | 'set' | 'equal' | 'different' | 'unread' | 'denied' | 'held' | 'deleted'} State
 * @typedef {{ state: State, twin: number }} Cell `twin` is the first other column with the same value, or -1
 * @typedef {{ secret: string, field: string | null, cells: Cell[] }} Row A row without a field is about the secret.
 */

export const MOST_COLUMNS = 12;
/** The usual order from a developer's machine to production. Other names stand before production. */
const STAGES = [/^(local|dev)/i, /^(test|ci|qa)/i, /^(stag|uat|pre)/i, /^(?!prod|prd|live)/i, /^/];

/** The subfolders or the secrets, whichever are more. @param {string[]} names in a folder */
export function environmentsAmong(names) {
  const folders = names.filter((name) => name.endsWith('/'));
  const chosen = folders.length * 2 >= names.length ? folders : names.filter((name) => !name.endsWith('/'));
  const stage = (/** @type {string} */ name) => STAGES.findIndex((pattern) => pattern.test(name));
  return chosen.sort((one, other) => stage(one) - stage(other));
}

/** One path stands for all of its folder. @param {string[]} paths with their mounts */
export function gridAddress(paths) {
  const folder = paths[0].replace(/\/[^/]+\/?$/, '/').replace(/\/?$/, '/');
  return href(`secrets/${folder}`, { grid: paths.length > 1 ? JSON.stringify(paths) : '' });
}

/** @param {string} secret its name below the environments @param {Source[]} sources by column @returns {Row[]} */
export function rowsOf(secret, sources) {
  const names = [...new Set(sources.flatMap(({ fields = [] }) => fields))].sort();
  return (names.length ? names : [null]).map((field) => {
    const has = sources.map(({ fields, content }) => (field === null ? !content?.isAbsent : fields?.includes(field)));
    const known = sources.flatMap(({ content }, column) =>
      has[column] && content?.values && field !== null ? [{ column, value: content.values[field] }] : [],
    );
    /** @type {Cell[]} */
    const cells = sources.map(({ fields, obstacle }, column) => {
      if (!fields) return { state: obstacle ?? 'unread', twin: -1 };
      const own = known.find((one) => one.column === column);
      if (!own || known.length < 2) return { state: has[column] ? 'set' : 'missing', twin: -1 };
      const twin = known.find((one) => one !== own && isEqual(one.value, own.value))?.column ?? -1;
      return { state: twin < 0 ? 'different' : 'equal', twin };
    });
    return { secret, field, cells };
  });
}

/** Whether the row is known to have several values. The first column of each value stands for it. @param {Row} row */
export const differs = ({ cells }) =>
  cells.some(({ state }) => state === 'different') ||
  new Set(cells.flatMap(({ twin }, column) => (twin < 0 ? [] : Math.min(twin, column)))).size > 1;
