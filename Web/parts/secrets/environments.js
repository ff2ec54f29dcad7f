// Which environments a folder has, and how their fields compare. No page here, so that tests can run it alone.

import { isEqual } from '../../lib/json.js';
import { href } from '../../lib/paths.js';

/**
 * What is known of one secret. Without `fields`, nothing is. Without `content`, the values are not.
 * @typedef {{ fields?: string[], content?: import('./kv.js').Content, obstacle?: 'denied' | 'held' | 'deleted' }} Source
 * @typedef {'missing' | 'set' | 'equal' | 'different' | 'unread' | 'denied' | 'held' | 'deleted'} State
 * @typedef {{ state: State, twin: number, sharedWith?: number }} Cell `twin` is the first other column with the same
 *   value, or -1. A cell of production has `sharedWith` if another stage has its value.
 * @typedef {{ secret: string, field: string | null, cells: Cell[] }} Row A row without a field is about the secret.
 */

export const MOST_COLUMNS = 12;
/** The words for stages, in their usual order from a developer's machine to production. */
const STAGES = [
  /^(local|dev|devel|develop|development|sandbox)\d*$/,
  /^(test|testing|tst|ci|qa|int|integration|preview)\d*$/,
  /^(stage|staging|stg|uat|acceptance|preprod|preproduction|nonprod)\d*$/,
  /^(prod|production|prd|live)\d*$/,
];
/** Words that tell several copies of one stage apart, as in `prod-eu-1`. */
const PLACE = /^(eu|us|uk|ap|asia|east|west|north|south|central|blue|green|env|\d+)\d*$/;

/** @param {string} path its last name counts @returns {{ stage: number, rest: string }} -1 without a stage */
function parsed(path) {
  const name = path.replace(/\/$/, '').split('/').at(-1) ?? '';
  const words = name
    .toLowerCase()
    .replace(/\b(pre|non)[-_]prod/, '$1prod')
    .split(/[-_. ]/);
  const stageOf = (/** @type {string} */ word) => STAGES.findIndex((pattern) => pattern.test(word));
  const others = words.filter((word) => stageOf(word) < 0 && !PLACE.test(word));
  return { stage: words.map(stageOf).find((stage) => stage >= 0) ?? -1, rest: others.join('-') };
}

/** Other names stand before production. @param {string[]} paths */
export function inOrderOfStages(paths) {
  const rank = (/** @type {string} */ path) => (parsed(path).stage < 0 ? STAGES.length - 1.5 : parsed(path).stage);
  return paths.toSorted((one, other) => rank(one) - rank(other));
}

/**
 * The largest set of folders, or of secrets, whose names differ only in their stage: `dev` and `prod`, or `shop-dev`
 * and `shop-prod`, but not `dev-portal` and `test-runner`. Empty unless there are two.
 * @param {string[]} names in a folder
 */
export function environmentsAmong(names) {
  /** @type {Map<string, string[]>} */
  const sets = new Map();
  for (const name of names) {
    const { stage, rest } = parsed(name);
    const key = JSON.stringify([rest, name.endsWith('/')]);
    if (stage >= 0) sets.set(key, [...(sets.get(key) ?? []), name]);
  }
  const [largest = []] = [...sets.values()].sort((one, other) => other.length - one.length);
  return largest.length > 1 ? inOrderOfStages(largest) : [];
}

/**
 * The columns to show if there are too many. The last ones stay, because production is among them.
 * @param {string[]} paths
 */
export const withinLimit = (paths) => paths.slice(-MOST_COLUMNS);

/**
 * Whether each column is production. If the last names do not tell, as in `prod/shop`, those before them do.
 * @param {string[]} columns paths
 */
export const productionAmong = (columns) =>
  columns.map((path) => {
    const stages = path.split('/').map((name) => parsed(name).stage);
    return stages.findLast((stage) => stage >= 0) === STAGES.length - 1;
  });

/** One path stands for all of its folder. @param {string[]} paths with their mounts */
export function gridAddress(paths) {
  const folder = paths[0].replace(/\/[^/]+\/?$/, '/').replace(/\/?$/, '/');
  return href(`secrets/${folder}`, { grid: paths.length > 1 ? JSON.stringify(paths) : '' });
}

/**
 * @param {string} secret its name below the environments
 * @param {Source[]} sources by column
 * @param {boolean[]} [isProduction] by column
 * @returns {Row[]}
 */
export function rowsOf(secret, sources, isProduction = []) {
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
      const twins = known.filter((one) => one !== own && isEqual(one.value, own.value)).map((one) => one.column);
      const twin = twins[0] ?? -1;
      // An empty value gives nothing away.
      const isExposed = isProduction[column] && own.value !== '' && own.value !== null;
      const sharedWith = isExposed ? twins.findLast((other) => !isProduction[other]) : undefined;
      if (sharedWith !== undefined) return { state: 'equal', twin, sharedWith };
      return { state: twin < 0 ? 'different' : 'equal', twin };
    });
    return { secret, field, cells };
  });
}

/** Whether the row is known to have several values. The first column of each value stands for it. @param {Row} row */
export const differs = ({ cells }) =>
  cells.some(({ state }) => state === 'different') ||
  new Set(cells.flatMap(({ twin }, column) => (twin < 0 ? [] : Math.min(twin, column)))).size > 1;

/** @param {Row} row */
export const isShared = ({ cells }) => cells.some(({ sharedWith }) => sharedWith !== undefined);
