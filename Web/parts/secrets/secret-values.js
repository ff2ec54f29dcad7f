// The fields of a secret, or why there are none to show.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { onKeys } from '../../lib/keys.js';
import { href } from '../../lib/paths.js';
import { refresh } from '../../lib/router.js';
import { computed, effect, onEnd, signal, untracked } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { secrets } from '../../texts/secrets.js';
import { copy } from '../clipboard.js';
import { button, linkButton } from '../fields.js';
import { filterBox, fits } from '../filter.js';
import { pagedRows } from '../pager.js';
import { empty } from '../states.js';
import { toast } from '../toast.js';
import { showButton, shownSignal } from '../value.js';
import { valueRow } from '../value-row.js';
import { apiPath } from './kv.js';

/** @typedef {import('./kv.js').Secret} Secret */
/** @typedef {import('./kv.js').Content} Content */

const t = secrets.secret;
/** Fewer fields need no filter. */
const MANY_FIELDS = 5;

/** @param {Secret} secret @param {Content} content @param {Record<string, boolean>} can @param {string} edit @param {boolean} isEditable */
export function secretValues(secret, content, can, edit, isEditable) {
  if (content.isDenied) {
    const explain = href('access/map', { explain: '', path: apiPath(secret, 'data'), operation: 'read' });
    return empty({
      icon: 'lock',
      title: t.denied,
      text: can.update || can.create ? t.deniedWriter : t.deniedHint,
      action: [
        content.requestId && h('div', { class: 'small' }, texts.errors.request(content.requestId)),
        can.explain && linkButton(texts.errors.why, explain),
      ],
    });
  }
  if (content.isAbsent) {
    return empty({
      icon: 'search',
      title: t.absent,
      text: t.absentHint,
      action: (can.create || can.update) && linkButton(t.write, edit, { kind: 'primary' }),
    });
  }
  if (!content.values) {
    const restore =
      can.undelete &&
      !content.isDestroyed &&
      button(t.undelete, async () => (await import('./secret-actions.js')).undelete(secret, content.version), {
        kind: 'primary',
      });
    return empty({
      icon: 'trash',
      title: content.isDestroyed ? t.destroyed : t.deleted,
      text: content.isDestroyed ? t.destroyedHint : t.deletedHint,
      action: restore,
    });
  }
  return Object.keys(content.values).length
    ? fieldList(secret, content, isEditable && can)
    : empty({ icon: 'key', title: t.noFields });
}

/** @param {Secret} secret @param {Content} content @param {Record<string, boolean> | false} can false if it is read-only */
function fieldList(secret, content, can) {
  const fields = content.values ?? {};
  /** Draws the form of the field that is being edited. */
  const editing = signal(/** @type {{ name: string, draw: () => Node } | null} */ (null));
  const begin = async (/** @type {string} */ name) => {
    const { fieldForm } = await import('./field-form.js');
    const end = (/** @type {boolean} */ isSaved) => {
      editing.value = null;
      [...rows]
        .find((row) => row.name === name)
        ?.element.querySelector('button')
        ?.focus();
      if (isSaved) refresh();
    };
    if (can) editing.value = { name, draw: () => fieldForm({ secret, content, name, can, end }) };
  };
  const names = Object.keys(fields);
  const filter = signal('');
  const areShown = shownSignal();
  /** Those in the page. @type {Set<ReturnType<typeof valueRow>>} */
  const rows = new Set();
  const draw = (/** @type {string} */ name) => {
    const row = valueRow(
      name,
      fields[name],
      can && button(null, () => begin(name), { kind: 'quiet', icon: icon('edit'), name: t.editField(name) }),
    );
    rows.add(row);
    onEnd(() => rows.delete(row));
    effect(() => row.value.show(areShown.value || row.isPublic));
    const form = computed(() => (editing.value?.name === name ? editing.value.draw : null));
    effect(() => void (row.element.hidden = form.value !== null));
    const inPlace = () =>
      form.value && h('div', { class: 'value-row changing' }, h('div', { class: 'name' }, name), untracked(form.value));
    return h('div', null, row.element, inPlace);
  };
  onKeys('v', () => (areShown.value = !areShown.peek()));
  onKeys('c', async () => {
    const focused = [...rows].find(({ element }) => element.contains(document.activeElement)) ?? [...rows].at(0);
    if (!focused) return;
    await copy(focused.value.text);
    toast(texts.copied(focused.name));
  });
  // Another tab, filter or row would replace the form, and lose what was typed.
  effect(() => {
    const isEditing = editing.value !== null;
    const others = document.querySelectorAll(
      '.page :is(.actions, .tabs, .toolbar, .panels, .values > .pager, .reading)',
    );
    for (const element of others) element.toggleAttribute('inert', isEditing);
  });
  return h(
    'div',
    { class: 'stack tight' },
    h('div', { class: 'toolbar' }, names.length >= MANY_FIELDS && filterBox(filter, t.filter), showButton(areShown)),
    h('div', { class: 'values' }, () => {
      const found = names.filter((name) => fits(filter.value, [name]));
      return found.length ? pagedRows(found, draw) : empty({ icon: 'search', title: secrets.folder.noMatch });
    }),
  );
}
