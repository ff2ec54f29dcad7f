// The editor of a policy. The server checks the text a moment after the last key.

import { create, read, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { onKeys } from '../../lib/keys.js';
import { guardWith } from '../../lib/router.js';
import { forgetRights } from '../../lib/rights.js';
import { effect, onEnd, signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { secrets } from '../../texts/secrets.js';
import { access } from '../../texts/access.js';
import { codeEditor } from '../code-editor.js';
import { confirm } from '../confirm.js';
import { busy, button, errorBox } from '../fields.js';
import { isVersioned, mounts } from '../mounts/mounts.js';
import { problemsIn } from './hcl-colours.js';
import { isJSON, withListMoved, withRule, withSuggestion } from './rule-text.js';

/** @typedef {{ kind: string, line: number, path: string, text: string, suggested_path: string }} Finding */

const t = access.editor;
const PAUSE = 300;

/**
 * @param {string} name
 * @param {AbortSignal} [signal]
 * @returns {Promise<string | null>} the text; null if there is no such policy
 */
export const readPolicy = async (name, signal) =>
  (await read(`sys/policies/acl/${name}`, { signal, accept: [404] })).data?.policy ?? null;

/** @param {string} name @param {string} policy */
export async function writePolicy(name, policy) {
  await write(`sys/policies/acl/${name}`, { policy });
  forgetRights();
}

/** @param {string} name @param {string} policy @param {string} taken the message if it exists */
export async function createPolicy(name, policy, taken) {
  await create(`sys/policies/acl/${name}`, { policy }, { taken: new Error(taken) });
  forgetRights();
}

/**
 * Writes a policy only if nobody has changed it.
 * @param {string} name
 * @param {string | null} expected null if it must not exist
 * @param {string} policy
 */
export async function replacePolicy(name, expected, policy) {
  if (expected === null) return createPolicy(name, policy, texts.changedMeanwhile(name));
  if ((await readPolicy(name))?.trim() !== expected.trim()) throw new Error(texts.changedMeanwhile(name));
  await writePolicy(name, policy);
}

/**
 * @param {{ label: string, text: string, save: (text: string) => Promise<unknown>, cancel?: () => unknown, isNew?:
 *   boolean, hint?: string, name?: () => string }} options `name` is what is typed for a new policy
 */
export function policyEditor({ label, text: saved, save, cancel, isNew = false, name }) {
  const text = signal(saved);
  const problems = signal(/** @type {import('../code-editor.js').Problem[]} */ ([]));
  const warnings = signal(/** @type {string[]} */ ([]));
  const findings = signal(/** @type {Finding[]} */ ([]));
  const state = signal(/** @type {'' | 'valid' | 'wrong' | 'unknown'} */ (''));
  const failure = signal(/** @type {unknown} */ (null));
  const isChanged = () => isNew || text.value !== saved;
  effect(() => {
    // The failure may have been about the previous name.
    name?.();
    failure.value = null;
  });
  const versioned = signal(/** @type {string[]} */ ([]));
  // Without the mounts, one correction is not offered.
  mounts().then(
    (all) => (versioned.value = all.filter(isVersioned).map(({ path }) => path)),
    () => {},
  );

  let number = 0;
  const check = async () => {
    number += 1;
    const mine = number;
    const checked = text.peek();
    const body = { policy: checked, check_paths: true };
    const answer = await write('sys/policies/check', body, { quiet: true }).catch(() => null);
    // Somebody typed meanwhile.
    if (mine !== number) return;
    if (!answer) {
      state.value = 'unknown';
      return;
    }
    problems.value = answer.data.valid ? [] : problemsIn(answer.data.error, checked);
    warnings.value = answer.data.warnings ?? [];
    findings.value = answer.data.findings ?? [];
    state.value = answer.data.valid ? 'valid' : 'wrong';
  };
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  effect(() => {
    void text.value;
    clearTimeout(timer);
    timer = setTimeout(() => void check(), PAUSE);
  });
  onEnd(() => clearTimeout(timer));
  effect(() => {
    guardWith(
      text.value === saved
        ? null
        : () => confirm({ title: texts.discard.title, text: texts.discard.text, action: texts.discard.action }),
    );
  });

  const send = () =>
    busy(saveButton, async () => {
      failure.value = null;
      try {
        if (!text.peek().trim()) throw new Error(t.empty);
        await save(text.peek());
      } catch (error) {
        failure.value = error;
      }
    });
  onKeys('Ctrl+Enter', () => {
    if (isChanged()) void send();
  });
  const saveButton = h(
    'button',
    { type: 'button', class: 'button primary', onclick: send, disabled: () => !isChanged() },
    h('span', null, access.policies.save),
  );
  const reset = () => {
    if (cancel) return cancel();
    text.value = saved;
  };
  const addRule = async () => {
    const rule = await (await import('./rule-dialog.js')).pickRule();
    // The example of a new policy must not become a real rule by accident.
    if (rule) text.value = withRule(isNew && text.peek() === saved ? '' : text.peek(), rule);
  };
  return h(
    'div',
    { class: 'stack' },
    h(
      'div',
      { class: 'toolbar', hidden: () => isJSON(text.value) },
      button(access.rule.title, addRule, { icon: icon('plus') }),
    ),
    codeEditor(label, text, { problems }),
    h('div', { role: 'status' }, () =>
      state.value === 'valid' && !warnings.value.length && !findings.value.length
        ? h('div', { class: 'row good-text' }, icon('check'), t.valid)
        : problems.value.length || warnings.value.length || findings.value.length
          ? h(
              'ul',
              { class: 'stack tight' },
              ...problems.value.map(({ line, text: problem }) =>
                h(
                  'li',
                  { class: 'row fixed problem' },
                  icon('warning'),
                  h('span', null, line ? `${t.line(line)}: ` : '', problem),
                ),
              ),
              ...warnings.value.map((warning) =>
                h('li', { class: 'row fixed warning-text' }, icon('warning'), h('span', null, warning)),
              ),
              ...findings.value.map((finding) => findingRow(finding, text, versioned.value)),
            )
          : h('div', { class: 'row muted' }, state.value === 'unknown' ? t.unchecked : t.checking),
    ),
    () => failure.value && errorBox(failure.value, secrets.edit.kept),
    h('div', { class: 'footer' }, saveButton, () =>
      isChanged() ? button(texts.cancel, reset) : h('span', { class: 'muted' }, access.policies.unchanged),
    ),
  );
}

/**
 * @param {Finding} finding
 * @param {import('../../lib/signals.js').Signal<string>} text
 * @param {string[]} versioned the mounts of KV version 2
 */
function findingRow(finding, text, versioned) {
  const isUnchecked = finding.kind.startsWith('unchecked');
  const isUnused = finding.kind === 'unused_capability';
  const corrected = () =>
    isUnused ? withListMoved(text.peek(), finding, versioned) : withSuggestion(text.peek(), finding);
  return h(
    'li',
    { class: `row fixed rule-finding ${isUnchecked ? 'muted' : 'warning-text'}` },
    icon(isUnchecked ? 'info' : 'warning'),
    h('span', null, `${t.line(finding.line)}: `, finding.text),
    (isUnused || finding.suggested_path) &&
      corrected() !== text.peek() &&
      button(isUnused ? t.moveList : t.correct, () => (text.value = corrected())),
  );
}
