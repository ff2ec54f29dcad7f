// The form for one path of the API, generated from the server's declarations.

import { ApiError } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { guardWith } from '../../lib/router.js';
import { effect, signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { forms as t } from '../../texts/forms.js';
import { confirm } from '../confirm.js';
import { attempt, button, errorText, form } from '../fields.js';
import { confirmOwned } from '../ownership/owners.js';
import { message } from '../states.js';
import { codeView } from './code-view.js';
import { withDesign } from './designs.js';
import { inputsFor } from './inputs.js';
import { NAME, words } from './kinds.js';
import { labelOf } from './labels.js';
import { loaded } from './loaded.js';
import { membersView } from './members.js';
import { mergedChanges, pathFor, requireAbsent, saveChanges, saveNew } from './saving.js';
import { pathOf, subjectAt } from './subject.js';
import { Conflict } from './update.js';
import { FieldError, isEmpty, NAME_FIELD } from './values.js';

/** @typedef {import('../../lib/api.js').Answer} Answer */
/** @typedef {import('./subject.js').Subject} Subject */
/** @typedef {import('./values.js').Field} Field */
/**
 * @typedef {object} FormOptions
 * @property {string} path Of an object or an action. An object that does not exist is created.
 * @property {boolean} [isNew] Nothing is read, and a `{name}` in the path becomes a field.
 * @property {import('./designs.js').DesignName} [design] Instead of that of its kind.
 * @property {string[]} [usual] The fields that come first.
 * @property {string[]} [required]
 * @property {import('./values.js').Values} [preset] Values that are filled in. `name` is that for `{name}`.
 * @property {string[]} [omit] Fields without an input. Their presets are sent.
 * @property {Record<string, Partial<Field>>} [fields] Additions to the declarations, such as `choices`.
 * @property {{ label?: string, help?: string }} [naming] The texts of the field for `{name}`.
 * @property {string} [label] Of the button.
 * @property {(changes: import('./values.js').Values) => Promise<boolean>} [check] Runs before changes are sent. It
 *   returns false or throws, for example a `FieldError`, to keep the form open.
 * @property {() => void} [cancel]
 * @property {boolean} [showsWarnings] For an action: `saved` shows the server's warnings, so no toast does.
 * @property {boolean} [isGuarded] Asks before the person leaves the page with changes.
 * @property {(answer: Answer, path: string) => unknown} saved The status is 304 if there was nothing to send.
 */

/** @type {Answer} */
const UNCHANGED = {
  status: 304,
  data: null,
  auth: null,
  wrap_info: null,
  warnings: [],
  requestId: '',
  body: null,
};

/** What to tell the person after `saved`. @param {Answer} answer @param {string} name */
export const savedText = (answer, name) => (answer === UNCHANGED ? t.unchanged : t.saved(name));

/** @param {FormOptions} options */
export function objectForm(options) {
  let { preset } = options;
  return loaded(
    async () =>
      adapted(await withDesign(await subjectAt(options.path, options.isNew ?? false), options.design), options),
    (subject, reload) => {
      const { state, kind, data } = subject;
      const startAgain = () => {
        preset = undefined;
        return reload();
      };
      return [
        state === 'stored' && kind.isImmutable
          ? message('info', t.immutable)
          : editor(subject, { ...options, preset }, startAgain),
        membersView(data, words(kind.shows)),
      ];
    },
  );
}

/** @param {Subject} subject @param {FormOptions} options @returns {Subject} */
function adapted(subject, { required = [], preset = {}, fields: additions = {} }) {
  const lacksName = NAME.test(subject.path);
  const unknown = Object.keys(preset).find(
    (key) => !(lacksName && key === 'name') && !subject.fields.some(({ name }) => name === key),
  );
  if (unknown) throw new Error(`${subject.path} has no field ${unknown}`);
  const fields = subject.fields.map((field) => ({
    ...field,
    isRequired: field.isRequired || required.includes(field.name),
    ...additions[field.name],
  }));
  return { ...subject, fields };
}

/** @param {Subject} subject @param {FormOptions} options @param {() => Promise<void>} reload */
function editor(subject, options, reload) {
  const { state, fields, kind, route } = subject;
  const lacksName = state === 'new' && NAME.test(subject.path);
  /** @type {Field} */
  const nameField = {
    name: NAME_FIELD,
    type: 'text',
    label: t.name,
    help: '',
    default: '',
    isRequired: true,
    ...options.naming,
  };
  const inputs = lacksName
    ? inputsFor(
        { ...subject, fields: [nameField, ...fields] },
        { ...options, preset: { ...options.preset, [NAME_FIELD]: options.preset?.name } },
      )
    : inputsFor(subject, options);
  if (!subject.canWrite) {
    if (state !== 'stored') return message('info', texts.errors.denied);
    return h(
      'div',
      { class: 'stack generated' },
      message('info', t.readOnly),
      inputs.element,
      codeView(subject, inputs.changes),
    );
  }
  if (options.isGuarded) guardChanges(inputs.changes);
  const hasConflict = signal(false);
  /** @type {string[]} */
  let withdrawn = [];

  /** @returns {Promise<[Answer, string] | null>} */
  const send = async () => {
    const changes = inputs.changes();
    inputs.requireValid(changes);
    inputs.requireKnown(changes);
    if (options.check && !isEmpty(changes) && !(await options.check(changes))) return null;
    if (state !== 'new' && isEmpty(changes)) return [UNCHANGED, subject.path];
    const mayChange = (/** @type {string} */ path) => !kind.block || confirmOwned([{ path, body: changes }]);
    if (state !== 'new') {
      if (!(await mayChange(pathOf(subject)))) return null;
      const attachments = changedPolicies(subject, changes);
      withdrawn = attachments.removed;
      if (
        attachments.intents.length &&
        !(await confirmAttachments(subject, await mergedChanges(subject, changes), attachments.intents))
      )
        return null;
      return [await saveChanges(subject, changes), subject.path];
    }
    const path = lacksName ? await pathFor(subject, changes[NAME_FIELD].replace(/^\/+|\/+$/g, '')) : subject.path;
    // Some configurations exist from the start, with their defaults.
    const isNamedByPath = !options.isNew || route.pattern.endsWith('}');
    if (isNamedByPath) await requireAbsent(subject, path);
    // Entities and groups are written to their list, with the name in the body.
    const mustBeAbsent = route.isReadable ? isNamedByPath : Boolean(options.isNew) && !route.tellsCreation;
    if (!(await mayChange(path))) return null;
    return [await saveNew(subject, path, changes, { mustBeAbsent, showsWarnings: options.showsWarnings }), path];
  };
  const submit = async () => {
    inputs.blame(null);
    const result = await send().catch((error) => {
      hasConflict.value = error instanceof Conflict;
      if (!inputs.blame(atField(error))) throw error;
    });
    if (!result) return;
    if (!options.isNew && (state === 'stored' || route.isReadable || kind.read)) await reload();
    await options.saved(...result);
    if (withdrawn.length)
      void attempt(async () => (await import('../people/withdrawal.js')).showWhatRemains(subject, withdrawn));
  };
  const resets = fields.filter(({ isResent }) => isResent).map(({ name }) => labelOf(name));
  // A dialog opens before its form is there. Radio buttons that choose the form keep the focus for the arrow keys.
  queueMicrotask(() => {
    if (document.activeElement?.matches('dialog [type=radio]')) return;
    /** @type {HTMLElement | null} */ (
      inputs.element.querySelector('dialog :is(input, select, textarea):enabled')
    )?.focus();
  });
  return form(
    {
      submit,
      class: 'stack generated',
      label: options.label ?? (lacksName ? t.create : t.save),
      kind: kind.isAction && kind.isDangerous ? 'primary danger' : 'primary',
      more: [
        () => hasConflict.value && button(t.loadNewest, reload),
        options.cancel && button(texts.cancel, options.cancel),
      ],
    },
    state === 'unread' && message('warning', subject.replaces ? t.replaceHint : t.unread(resets)),
    state === 'new' && !options.isNew && route.isReadable && subject.name && message('info', t.absent),
    inputs.element,
    codeView(subject, inputs.changes),
  );
}

/** Of a user, a role or an entity. @param {Subject} subject @param {import('./values.js').Values} changes */
function changedPolicies({ path, data }, changes) {
  const key = 'token_policies' in changes ? 'token_policies' : 'policies';
  const isChanged = /^(auth|identity\/entity)\//.test(path) && Array.isArray(changes[key]);
  /** @type {[string[], string[]]} */
  const [before, after] = isChanged ? [[data[key] ?? []].flat(), changes[key]] : [[], []];
  const removed = before.filter((name) => !after.includes(name));
  /** @type {('give' | 'remove')[]} */
  const intents = removed.length ? ['remove'] : [];
  if (after.some((name) => !before.includes(name))) intents.push('give');
  return { removed, intents };
}

/** @param {Subject} subject @param {import('./values.js').Values} changes @param {('give' | 'remove')[]} intents */
async function confirmAttachments({ path }, { policies, token_policies }, intents) {
  const { confirmSurprises, previewOf } = await import('../policies/consequences.js');
  return confirmSurprises(await previewOf({ changes: [{ path, data: { policies, token_policies } }] }), ...intents);
}

/** @param {unknown} error @returns {FieldError | null} */
function atField(error) {
  if (error instanceof FieldError) return error;
  if (!(error instanceof ApiError) || !error.field) return null;
  return new FieldError(
    error.field,
    t.refused(errorText(error).replace(/^.*error converting input for field "\w+": /, '')),
  );
}

/** @param {() => import('./values.js').Values} changes reads signals, and throws for a text that is no value */
function guardChanges(changes) {
  const snapshot = () => {
    try {
      return JSON.stringify(changes());
    } catch {
      return null;
    }
  };
  const first = snapshot();
  effect(() => guardWith(snapshot() === first ? null : () => confirm(texts.discard)));
}
