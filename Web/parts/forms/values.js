// The values of fields: from a response into one form for each type, and from there into a request.

import { asText, isEqual } from '../../lib/json.js';
import { forServer, secondsOf } from './durations.js';

/** @typedef {import('../../lib/json.js').Json} Json */
/** @typedef {Record<string, any>} Values By the names of fields. Durations are seconds. */
/**
 * @typedef {object} Field
 * @property {string} name
 * @property {'text' | 'flag' | 'number' | 'duration' | 'list' | 'texts' | 'map' | 'json'} type A `list` is a set of
 *   names. The items of `texts` have an order, and can contain commas and lines.
 * @property {string} help
 * @property {string} [label]
 * @property {Json} [default] Missing if only the server knows it.
 * @property {string[]} [choices]
 * @property {import('../name-picker.js').Choice[]} [among] The IDs that it takes, with the names that people pick.
 * @property {Set<string>} [unoffered] Those of them that a list shows only if it has them already.
 * @property {boolean} [takesOthers] It also takes IDs that are not among those.
 * @property {boolean} [isDesigned] It hides its name in the API, and shows all of `among` as boxes.
 * @property {string} [example]
 * @property {string[]} [shortcuts] Usual values, which a click fills in.
 * @property {string} [anyLabel] Of a box that stands for the list `*`.
 * @property {string} [namesAt] Where the names are listed that it refers to. `{mount}` stands for the mount's path.
 * @property {string} [readAs] Its member in a read, if that has another name.
 * @property {string[]} [sentAt] Its place in a request, if that is inside an object.
 * @property {(read: any) => Json} [decode] For a value that is read in another form.
 * @property {(value: any) => Json} [encode] For a value that is sent in another form.
 * @property {(value: any, all: Values) => string} [problemOf] Why a value that the server accepts must not be saved.
 * @property {string} [resetWith] It goes back to 0 when only the named field changes.
 * @property {boolean} [isSecret]
 * @property {boolean} [isRemovable] False for a secret that can only be replaced.
 * @property {string} [setIf] The member of a read that tells whether the server has this secret.
 * @property {(value: string) => boolean} [isPrintable] For a value that is shown, but kept out of commands and files.
 * @property {boolean} [isRequired]
 * @property {string} [requiredWithout] A new object needs either this field or the named one.
 * @property {boolean} [isFixed] Only a new object takes it.
 * @property {boolean} [isResent] A write without it would reset it, or fail.
 * @property {boolean} [isObsolete] Forms show it only if it has a value.
 * @property {boolean} [isLong] It usually has several lines.
 */

/** The key of the input for `{name}`. No field of the API has it. */
export const NAME_FIELD = '{name}';

/** An error that belongs below one field. */
export class FieldError extends Error {
  /** @param {string} field @param {string} message */
  constructor(field, message) {
    super(message);
    this.field = field;
  }
}

/** @type {Record<Field['type'], Json>} */
export const EMPTY = { text: '', flag: false, number: 0, duration: 0, list: [], texts: [], map: {}, json: null };

/** @param {Json | undefined} value */
export const isEmpty = (value) => !value || (typeof value === 'object' && Object.keys(value).length === 0);

/** The name of an ID. @param {Partial<Field>} field @param {string} id */
export const nameAmong = ({ among }, id) => among?.find(([one]) => one === id)?.[1];

/** Whether a value differs from the default. @param {Field} field @param {Json | undefined} value */
export const isSet = (field, value) =>
  value !== undefined && (isEmpty(field.default) ? !isEmpty(value) : !isEqual(value, field.default ?? null));

/** Responses spell values of one type in several ways. @param {Field} field @param {Json} raw @returns {Json} */
export function normalised({ type }, raw) {
  if (raw === null || raw === '') return EMPTY[type];
  if (type === 'text') return Array.isArray(raw) ? raw.join(',') : asText(raw);
  if (typeof raw !== 'string') return raw;
  if (type === 'duration') return secondsOf(raw) ?? raw;
  if (type === 'flag') return /^(1|t|true)$/i.test(raw);
  if (type === 'number') return Number(raw);
  if (type === 'list') return raw.split(',').map((item) => item.trim());
  return type === 'texts' ? [raw] : raw;
}

/** The fields that a read has. @param {Field[]} fields @param {Values} data @returns {Values} */
export const valuesIn = (fields, data) =>
  Object.fromEntries(
    fields.flatMap((field) => {
      const raw = field.isSecret ? undefined : data[field.readAs ?? field.name];
      return raw === undefined ? [] : [[field.name, normalised(field, field.decode ? field.decode(raw) : raw)]];
    }),
  );

/** @param {Field} field @param {Json} value */
export const withUnit = ({ type }, value) =>
  type === 'duration' && typeof value === 'number' ? forServer(value) : value;

/** The body of a request. @param {Field[]} fields @param {Values} values @returns {Values} */
export function bodyOf(fields, values) {
  /** @type {Values} */
  const body = {};
  for (const field of fields.filter(({ name }) => values[name] !== undefined)) {
    const place = field.sentAt ?? [field.name];
    const parent = place.slice(0, -1).reduce((outer, name) => (outer[name] ??= {}), body);
    const value = withUnit(field, values[field.name]);
    parent[place[place.length - 1]] = field.encode ? field.encode(value) : value;
  }
  return body;
}
