// An input for the path of a secret or a folder, which suggests names.

import { h } from '../../lib/dom.js';
import { signal } from '../../lib/signals.js';
import { secrets } from '../../texts/secrets.js';
import { field } from '../fields.js';
import { isPlainPath, withoutPadding } from './kv.js';
import { secretTree } from './secret-tree.js';

const MOST_SUGGESTIONS = 50;

/** The names that continue a text. `load` asks for those of its folder. @param {{ value: string }} typed a signal */
export function suggestPaths(typed) {
  const tree = secretTree();
  const folder = () => typed.value.slice(0, typed.value.lastIndexOf('/') + 1);
  return {
    all() {
      void tree.changes.value;
      const [parent, start] = [folder(), typed.value];
      const paths = tree.folders.get(parent)?.names.map((name) => parent + name) ?? tree.mounts.map(({ path }) => path);
      return paths.filter((path) => path.startsWith(start)).slice(0, MOST_SUGGESTIONS);
    },
    load() {
      if (isPlainPath(folder()) && !tree.folders.has(folder())) void tree.load(folder());
    },
  };
}

/**
 * The tree must have been started.
 * @param {string} label
 * @param {{ name: string, value: string, hint?: string }} options
 */
export function pathField(label, options) {
  const tree = secretTree();
  const typed = signal(options.value);
  const error = signal('');
  const suggestions = suggestPaths(typed);
  const list = `paths-${options.name}`;
  const element = field(label, {
    ...options,
    list,
    error: () => error.value,
    oninput: (/** @type {{ target: HTMLInputElement }} */ { target }) => {
      typed.value = withoutPadding(target.value, options.value);
      error.value = '';
      suggestions.load();
    },
  });
  element.append(h('datalist', { id: list }, () => suggestions.all().map((value) => h('option', { value }))));
  /** The path. It is empty if it is wrong, and then the field says why. */
  const read = () => {
    const path = tree.mounts.find((mount) => mount.path === `${typed.peek()}/`)?.path ?? typed.peek();
    error.value = pathProblem(path);
    return error.peek() ? '' : path;
  };
  return { element, typed, error, read };
}

/** Why there can be no secret or folder at a path; empty if there can. @param {string} path */
export function pathProblem(path) {
  if (!secretTree().mountOf(path)) return secrets.edit.noMount;
  return isPlainPath(path) ? '' : secrets.edit.wrongPath;
}
