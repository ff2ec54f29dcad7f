// Writes a new secret into a folder.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { go } from '../../lib/router.js';
import { signal } from '../../lib/signals.js';
import { browse } from '../../parts/secrets/browse.js';
import { isMoreThanName, textOf } from '../../parts/secrets/env-paste.js';
import { errorBox, field } from '../../parts/fields.js';
import { isPlainPath, secretAt, secretNeeds, withoutPadding } from '../../parts/secrets/kv.js';
import { pathTitle } from '../../parts/secrets/path-title.js';
import { secrets } from '../../texts/secrets.js';
import { editor } from './secret-edit.js';

export const path = 'secrets/**/?new';
export const layout = browse;
export const title = () => secrets.folder.create;

/** @param {import('../../lib/paths.js').Place} place */
export const needs = async ({ rest }) => secretNeeds(await secretAt(`${rest}new`));

/** @param {{ place: import('../../lib/paths.js').Place, can: Record<string, boolean> }} shown */
export function render({ place: { rest }, can }) {
  const name = signal('');
  const t = secrets.edit;
  /** Nothing is there yet, and version 0 makes the server check that. */
  const content = { values: null, version: 0, created: '', deleted: '', isDestroyed: false, isNew: true };
  /** @type {import('../../parts/secrets/kv.js').Secret} */
  const secret = /** @type {any} */ ({});
  const rename = async (/** @type {string} */ text) => {
    name.value = withoutPadding(text).replace(/^\/+|\/+$/g, '');
    Object.assign(secret, await secretAt(rest + name.value));
  };
  void rename('');
  const isMisplaced = signal(false);
  const refuseFile = (/** @type {ClipboardEvent | DragEvent} */ event) => {
    isMisplaced.value = isMoreThanName(textOf(event));
    if (isMisplaced.value) event.preventDefault();
  };
  return h(
    'div',
    { class: 'page' },
    h('header', { class: 'head' }, h('div', { class: 'titles' }, pathTitle(rest), h('div', { class: 'muted' }, t.new))),
    field(t.secretName, {
      autofocus: true,
      hint: t.secretNameHint,
      oninput: (/** @type {any} */ event) => rename(event.target.value),
      onpaste: refuseFile,
      ondrop: refuseFile,
    }),
    () => isMisplaced.value && errorBox(new Error(secrets.paste.notHere), secrets.paste.refused),
    editor({
      secret,
      content,
      can,
      cancel: () => go(href(`secrets/${rest}`)),
      check: async () => {
        if (!name.peek()) throw new Error(t.noSecretName);
        if (!isPlainPath(name.peek())) throw new Error(t.wrongPath);
      },
      done: () => go(href(`secrets/${secret.full}`), { replace: true }),
    }),
  );
}
