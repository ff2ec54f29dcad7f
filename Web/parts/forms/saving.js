// Writes what a form has, without replacing what its user has not seen.

import { ApiError, create, write } from '../../lib/api.js';
import { may } from '../../lib/rights.js';
import { forms as t } from '../../texts/forms.js';
import { stillThere } from '../changes.js';
import { confirm } from '../confirm.js';
import { routeAt } from './declarations.js';
import { NAME, withName } from './kinds.js';
import { locationOf, mayRead, pathOf, readObject } from './subject.js';
import { updateOf } from './update.js';
import { bodyOf, FieldError, NAME_FIELD, valuesIn } from './values.js';

/** @typedef {import('./subject.js').Subject} Subject */
/** @typedef {import('./values.js').Values} Values */

/**
 * The path of a new object. Names such as `a/config` or `..` would lead to another route.
 * @param {Subject} subject
 * @param {string} name
 */
export async function pathFor({ path: pattern, route, mount, kind }, name) {
  const path = withName(pattern, name);
  const invalid = new FieldError(NAME_FIELD, t.invalidName);
  if (name.split('/').some((segment) => /^\.{0,2}$/.test(segment))) throw invalid;
  const location = locationOf(mount, path);
  if (pathOf(location) !== path || (NAME.test(kind.path) && location.kind !== kind)) throw invalid;
  const found = await routeAt(path).catch((error) => {
    throw error instanceof ApiError && error.status === 404 ? invalid : error;
  });
  if (found.pattern !== route.pattern) throw invalid;
  return path;
}

/** @param {string} path */
async function confirmReplacing(path) {
  if (!(await confirm({ title: t.replaceTitle(path), text: t.replaceHint, action: t.replace })))
    throw new Error(t.notSaved);
}

/** @param {Subject} subject @param {string} path */
export async function requireAbsent({ mount, kind, route }, path) {
  if (kind.isAction || !(route.isReadable || kind.read)) return;
  const location = locationOf(mount, path);
  if (await mayRead(location, route.isSudo)) {
    if (await readObject(location, true)) throw new FieldError(NAME_FIELD, t.exists);
  } else if (!route.supportsCreateOnly && (await may(path, false, 'update'))) await confirmReplacing(path);
}

/**
 * @param {Subject} subject
 * @param {string} path
 * @param {Values} changes
 * @param {{ mustBeAbsent: boolean, showsWarnings?: boolean }} options
 */
export function saveNew({ kind, route, fields }, path, changes, { mustBeAbsent, showsWarnings }) {
  const body = bodyOf(fields, changes);
  if (!mustBeAbsent || kind.isAction || !route.supportsCreateOnly) return write(path, body, { showsWarnings });
  return create(path, body, { showsWarnings, taken: new FieldError(NAME_FIELD, t.exists) });
}

/** What a write would send now, with what others have saved meanwhile. @param {Subject} subject @param {Values} changes */
export async function mergedChanges(subject, changes) {
  if (subject.state === 'unread') return changes;
  const newest = await stillThere(readObject(subject, true));
  return updateOf(subject, valuesIn(subject.fields, subject.data), changes, newest);
}

/** @param {Subject} subject @param {Values} changes */
export async function saveChanges(subject, changes) {
  const { path, fields, state, kind } = subject;
  if (state === 'unread' && (subject.replaces || kind.isImmutable)) await confirmReplacing(path);
  return write(path, bodyOf(fields, await mergedChanges(subject, changes)));
}
