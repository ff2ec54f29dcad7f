// JSON whose numbers keep their digits.

/** @typedef {string | number | boolean | null | { [name: string]: any } | any[]} Json */

/** Numbers that JavaScript would change stay as they were written, where the browser can do that. */
const canKeep = 'rawJSON' in JSON;
/**
 * A number with more than 15 digits, perhaps inside a text. Looking at each value makes parsing seven times slower,
 * so it happens only after a match.
 */
const LONG_NUMBER = /(?:^|[\s:,[])-?\d[\d.eE+-]{15}/;
/** Also what JavaScript would spell differently, such as `1.10`, `1e3` and `-0`. */
const UNUSUAL_NUMBER = /(?:^|[\s:,[])(?:-0|-?\d+[.eE][\d.eE+-]+|-?\d{16,})(?:$|[\s,\]}])/;

/**
 * For the values of secrets, whose numbers are written back as they came.
 * @param {string} text
 * @returns {any}
 */
export const parse = (text) => parseKeeping(text, UNUSUAL_NUMBER, () => true);

/**
 * For other answers, with whose numbers the pages calculate.
 * @param {string} text
 * @returns {any}
 */
export const parseAnswer = (text) =>
  parseKeeping(text, LONG_NUMBER, (source) => source.replace(/[^0-9]/g, '').length > 15);

/** @param {string} text @param {RegExp} sign @param {(source: string) => boolean} isKept */
function parseKeeping(text, sign, isKept) {
  if (!canKeep || !sign.test(text)) return JSON.parse(text);
  /** @type {(name: string, value: any, context?: { source?: string }) => any} */
  const keep = (_name, value, { source } = {}) =>
    typeof value === 'number' && source && String(value) !== source && isKept(source)
      ? /** @type {any} */ (JSON).rawJSON(source)
      : value;
  return JSON.parse(text, keep);
}

/** @param {unknown} value */
export const isKeptNumber = (value) => canKeep && /** @type {any} */ (JSON).isRawJSON(value);

/**
 * What a person reads or edits: text as it is, everything else as JSON.
 * @param {Json} value
 * @param {number} [indent]
 */
export const asText = (value, indent = 2) => (typeof value === 'string' ? value : JSON.stringify(value, null, indent));

/**
 * The name of a value's JSON type, for values that are no text.
 * @param {Json} value
 */
export function typeOf(value) {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'list';
  if (isKeptNumber(value)) return 'number';
  return typeof value === 'object' ? 'object' : typeof value;
}

/**
 * @param {Json} left
 * @param {Json} right
 */
export const isEqual = (left, right) => canonical(left) === canonical(right);

/** @param {any} value @returns {string} */
function canonical(value) {
  if (Array.isArray(value)) return `[${value.map(canonical)}]`;
  if (value === null || typeof value !== 'object' || isKeptNumber(value)) return JSON.stringify(value) ?? '';
  return `{${Object.keys(value)
    .sort()
    .map((name) => `${JSON.stringify(name)}:${canonical(value[name])}`)}}`;
}
