// The step of a guide that uses what it has created, as a client would.

import { write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { signal } from '../../lib/signals.js';
import { guides } from '../../texts/guides.js';
import { button, errorText, form } from '../fields.js';
import { message } from '../states.js';

/** @typedef {import('../../lib/dom.js').Child} Child */
/**
 * As the route `config/check` of auth methods returns it.
 * @typedef {{ name: string, result: 'ok' | 'failed' | 'skipped', found: string, expected?: string }} Finding
 */
/** @typedef {AsyncGenerator<Finding, void>} Findings */
/**
 * @typedef {{ client_token: string, policies: string[], identity_policies?: string[], mfa_requirement?: object }} Login
 */

const t = guides.trial;
const COLOURS = { ok: 'good', failed: 'error', skipped: '' };

/** @param {string} name @param {string} found @param {Finding['result']} [result] @returns {Finding} */
export const finding = (name, found, result = 'ok') => ({ name, found, result });

/**
 * Examines a login, and revokes its token. The token never becomes the session's.
 * @param {Login} login
 * @param {(token: string) => Findings} examine
 * @returns {Findings}
 */
export async function* trialLogin({ client_token: token, policies, mfa_requirement }, examine) {
  if (mfa_requirement) return yield finding(t.login, t.secondFactor, 'skipped');
  try {
    yield finding(t.login, t.policies(policies));
    yield* examine(token);
  } finally {
    await write('auth/token/revoke-self', {}, { token });
  }
  yield finding(t.cleanUp, t.revoked);
}

/**
 * A failure removes what the guide has created, and the next attempt creates it again.
 * @param {Child} introduction
 * @param {{ test: () => Findings, run: import('./run.js').Run, back: Node, next: () => unknown,
 *   startsAtOnce?: boolean, success?: string }} options
 */
export function trial(introduction, { test, run, back, next, startsAtOnce, success = t.verdicts.good }) {
  const verdicts = { ...t.verdicts, good: success };
  const removal = signal('');
  const findings = signal(/** @type {Finding[]} */ ([]));
  const verdict = signal(/** @type {'good' | 'warning' | 'error' | null} */ (null));
  const status = h(
    'div',
    { role: 'status' },
    () => verdict.value && message(verdict.value, verdicts[verdict.value], ' ', removal.value),
  );
  const submit = async () => {
    verdict.value = null;
    findings.value = [];
    removal.value = '';
    const note = (/** @type {Finding} */ one) => (findings.value = [...findings.peek(), one]);
    const has = (/** @type {Finding['result']} */ wanted) => findings.peek().some(({ result }) => result === wanted);
    try {
      await run.create();
      for await (const one of test()) note(one);
      if (!has('failed')) {
        run.keep();
        for (const { kind, name } of await run.create(true)) note(finding(`${kind} ${name}`, t.done));
      }
    } catch (error) {
      note(finding(run.failed ? `${run.failed.kind} ${run.failed.name}` : t.title, errorText(error), 'failed'));
    }
    if (has('failed')) removal.value = (await run.undo()).text;
    verdict.value = has('failed') ? 'error' : has('skipped') ? 'warning' : 'good';
    status.scrollIntoView({ block: 'center' });
  };
  const forward = () =>
    verdict.value && verdict.value !== 'error'
      ? button(guides.next, next, { kind: 'primary' })
      : button(verdict.value ? t.anyway : t.skip, () => run.create().then(next), { kind: 'quiet' });
  const element = form(
    { label: t.run, kind: '', submit, more: [forward, back] },
    introduction,
    () => findings.value.length > 0 && h('ul', { class: 'checklist' }, findings.value.map(row)),
    status,
  );
  if (startsAtOnce) setTimeout(() => element.isConnected && element.requestSubmit());
  return element;
}

/** @param {Finding} finding */
const row = ({ name, result, found, expected }) =>
  h(
    'li',
    null,
    h(
      'div',
      null,
      h('b', null, name[0].toUpperCase() + name.slice(1)),
      ' ',
      h('span', { class: 'muted' }, found),
      result === 'failed' && expected && h('div', { class: 'caution' }, t.expected(expected)),
    ),
    h('span', { class: `badge ${COLOURS[result]}` }, t.results[result]),
  );
