// Changes a secret, or writes a new one. Somebody else's changes since then are merged.

import { h } from '../../lib/dom.js';
import { isEqual } from '../../lib/json.js';
import { onKeys } from '../../lib/keys.js';
import { href } from '../../lib/paths.js';
import { go, guardWith } from '../../lib/router.js';
import { effect, signal } from '../../lib/signals.js';
import { browse } from '../../parts/secrets/browse.js';
import { copyNotes } from '../../parts/secrets/copy-notes.js';
import { confirm } from '../../parts/confirm.js';
import { openDialog } from '../../parts/dialog.js';
import { diff } from '../../parts/secrets/diff.js';
import { parseObject } from '../../parts/secrets/env-paste.js';
import { busy, button, errorBox, linkButton } from '../../parts/fields.js';
import { readSecret, secretAt, secretNeeds } from '../../parts/secrets/kv.js';
import { pathTitle } from '../../parts/secrets/path-title.js';
import { saveSecret } from '../../parts/secrets/saving.js';
import { SecretFields } from '../../parts/secrets/secret-fields.js';
import { secretTree } from '../../parts/secrets/secret-tree.js';
import { empty, message } from '../../parts/states.js';
import { tabs } from '../../parts/tabs.js';
import { showButton, shownSignal } from '../../parts/value.js';
import { valueInput } from '../../parts/secrets/value-input.js';
import { texts } from '../../texts.js';
import { secrets } from '../../texts/secrets.js';

/** @typedef {import('../../parts/secrets/kv.js').Secret} Secret */
/** @typedef {import('../../parts/secrets/kv.js').Content} Content */

export const path = 'secrets/**?edit';
export const layout = browse;
/** @param {import('../../lib/paths.js').Place} place */
export const title = ({ rest }) => rest;

const t = secrets.edit;

/** @param {import('../../lib/paths.js').Place} place */
export const needs = async ({ rest }) => secretNeeds(await secretAt(rest));

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal */
export async function load({ rest, query }, signal) {
  const secret = await secretAt(rest);
  const version = Number(query.get('version'));
  const content = await readSecret(secret, { signal });
  const old = version && version !== content.version ? await readSecret(secret, { version, signal }) : null;
  if (old && !old.values) throw new Error(secrets.compare.unreadable(version));
  return { secret, content, old };
}

/** @param {{ data: Awaited<ReturnType<typeof load>>, can: Record<string, boolean> }} shown */
export function render({ data: { secret, content, old }, can }) {
  const address = href(`secrets/${secret.full}`);
  if (!can.create && !can.update && !can.patch) {
    const back = linkButton(texts.back, address);
    return h('div', { class: 'page' }, empty({ icon: 'lock', isPage: true, title: t.denied, action: back }));
  }
  const hint = content.isDenied
    ? message('warning', t.blind)
    : content.isAbsent
      ? null
      : content.values
        ? null
        : message('info', t.replacesDeleted);
  return h(
    'div',
    { class: 'page' },
    h(
      'header',
      { class: 'head' },
      h(
        'div',
        { class: 'titles' },
        pathTitle(secret.full),
        h('div', { class: 'muted' }, content.version ? t.basedOn((old ?? content).version) : content.isAbsent && t.new),
      ),
    ),
    old ? message('warning', t.fromOld(old.version, content.version)) : hint,
    copyNotes(content),
    editor({
      secret,
      content,
      start: old?.values,
      can,
      cancel: () => go(address),
      done: () => go(address, { replace: true }),
    }),
  );
}

/**
 * @param {{ secret: Secret, content: Content, can: Record<string, boolean>, cancel: () => unknown, done: () => unknown,
 *   check?: () => Promise<void>, start?: Content['values'] }} options `start` is in the inputs instead of `content`
 */
export function editor({ secret, content, can, cancel, done, check, start }) {
  const base = content.values ?? {};
  const fields = new SecretFields(start ?? base);
  const problem = signal(/** @type {unknown} */ (null));
  const selected = signal('fields');
  /** The text of the JSON tab, while it is open. */
  let json = '';
  const read = () => (selected.peek() === 'json' ? parseObject(json) : fields.read());
  const isChanged = () => {
    try {
      return !isEqual(read(), base);
    } catch {
      return true;
    }
  };
  effect(() => {
    void fields.edits.value;
    void fields.rows.value;
    guardWith(
      isChanged()
        ? () => confirm({ title: texts.discard.title, text: texts.discard.text, action: texts.discard.action })
        : null,
    );
  });

  const save = () =>
    busy(saveButton, async () => {
      problem.value = null;
      try {
        await check?.();
        const values = read();
        if (!isChanged() && content.values) return cancel();
        if (!isChanged() && (content.isDenied || content.version)) throw new Error(t.noFields);
        await saveSecret(secret, content, values, can);
        guardWith(null);
        await secretTree().refresh(secret.full);
        await done();
      } catch (error) {
        problem.value = error;
      }
    });
  onKeys('Ctrl+Enter', save);
  const review = () => {
    try {
      const values = read();
      void openDialog(
        t.review,
        (close) => [
          diff(base, values),
          h(
            'div',
            { class: 'row' },
            button(
              t.save,
              () => {
                close();
                void save();
              },
              { kind: 'primary' },
            ),
            button(texts.cancel, () => close()),
          ),
        ],
        { kind: 'wide' },
      );
    } catch (error) {
      problem.value = error;
    }
  };
  const saveButton = button(t.save, save, { kind: 'primary' });
  const area = () => {
    const areShown = shownSignal();
    const typed = (/** @type {string} */ text) => {
      json = text;
      fields.edits.value += 1;
    };
    const attributes = { rows: 16, 'aria-label': t.json, class: () => (areShown.value ? 'mono' : 'mono masked') };
    return h('div', { class: 'stack' }, valueInput(json, typed, attributes), h('div', null, showButton(areShown)));
  };
  /** A tab with an error stays open, because the other one could not show what was typed. */
  const tab = {
    peek: selected.peek,
    get value() {
      return selected.value;
    },
    set value(next) {
      if (next === selected.peek()) return;
      try {
        if (next === 'json') json = JSON.stringify(read(), null, 2);
        else fields.replace(read());
        problem.value = null;
        selected.value = next;
      } catch (error) {
        problem.value = error;
      }
    },
  };
  return h(
    'div',
    { class: 'stack wide' },
    tabs(
      secret.name,
      [
        { id: 'fields', label: t.fields, content: () => fields.render() },
        { id: 'json', label: t.json, content: area },
      ],
      { selected: tab },
    ),
    () => problem.value && errorBox(problem.value, t.kept),
    h(
      'div',
      { class: 'footer' },
      saveButton,
      button(t.review, review, { kind: 'only-wide' }),
      button(t.reviewShort, review, { kind: 'only-narrow', name: t.review }),
      button(texts.cancel, cancel, { kind: 'quiet' }),
    ),
  );
}
