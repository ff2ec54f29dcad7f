// One held request: who asks for what, and who has approved. Links in notifications lead here.

import { write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { asText } from '../../lib/json.js';
import { href, namespace } from '../../lib/paths.js';
import { go, refresh } from '../../lib/router.js';
import { begin, person } from '../../lib/session.js';
import { signal } from '../../lib/signals.js';
import { discard, perform, ticketOf } from '../../parts/approvals/held.js';
import { inOrder, personName, requester, statusBadge, subject } from '../../parts/approvals/requests.js';
import { copyButton } from '../../parts/clipboard.js';
import { openDialog } from '../../parts/dialog.js';
import { button, field, form, linkButton } from '../../parts/fields.js';
import { age, live } from '../../parts/live.js';
import { forgetMounts } from '../../parts/mounts/mounts.js';
import { badges, facts, page, section } from '../../parts/page.js';
import { policyRules } from '../../parts/policies/rules.js';
import { secretTree } from '../../parts/secrets/secret-tree.js';
import { valuesOfWrapped } from '../../parts/secrets/wrapped.js';
import { empty, message } from '../../parts/states.js';
import { time } from '../../parts/time.js';
import { valueRow } from '../../parts/value-row.js';
import { texts } from '../../texts.js';
import { approvals as t } from '../../texts/approvals.js';

/** @typedef {import('../../parts/approvals/requests.js').HeldRequest} HeldRequest */
/** @typedef {import('../../lib/api.js').Answer} Answer */

export const path = 'approvals/:accessor';
export const title = () => t.request;

const POLL_INTERVAL = 5000;

/** @param {string} accessor @param {import('../../lib/api.js').Options} options @returns {Promise<HeldRequest | null>} */
const describe = async (accessor, options) =>
  (await write('sys/control-group/request', { accessor }, { ...options, accept: [400] })).data;

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal */
export const load = ({ params }, signal) => describe(params.accessor, { signal });

/** @param {boolean} isPage */
const gone = (isPage) =>
  empty({ icon: 'clock', isPage, title: t.gone, text: t.goneHint, action: linkButton(t.toInbox, href('approvals')) });

/** @param {{ data: HeldRequest | null }} shown */
export function render({ data: first }) {
  if (!first) return h('div', { class: 'page' }, gone(true));
  const result = signal(/** @type {Answer | null} */ (null));
  /** The server forgets a request that is performed. @type {(signal: AbortSignal) => Promise<HeldRequest | null>} */
  const readAgain = async (signal) =>
    (await describe(first.accessor, { quiet: true, signal })) ?? (result.peek() && data.peek());
  const { data, readAt, problem, part } = live(first, readAgain, POLL_INTERVAL);
  const whole = (/** @type {HeldRequest | null} */ held) => held;
  return page(
    {
      title: subject(first),
      about: part(whole, (held) => held && statusBadge(held)),
      above: [[t.title, 'approvals']],
      actions: [age(readAt)],
      isNarrow: true,
    },
    problem,
    part(whole, (held) =>
      held ? [details(held), () => !result.value && nextStep(held, (answer) => (result.value = answer))] : gone(false),
    ),
    () => result.value && drawResult(first.request_path, result.value),
  );
}

/** @param {HeldRequest} held */
function details(held) {
  const fields = held.kind === 'request' ? (held.request_data ?? {}) : {};
  return [
    facts([
      [t.who, requester(held)],
      [t.reason, held.reason],
      [t.policies, held.policies.length > 0 && badges(held.policies)],
      [t.otherPaths, held.other_paths?.map(inOrder).join(', ')],
      [texts.namespace.label, namespace],
      [t.asked, time(held.creation_time)],
      [t.expires, time(held.expire_time)],
      [t.approvers, held.factors.length > 0 && held.factors.map((factor) => h('div', null, t.progress(factor)))],
      [t.approvedBy, held.authorizations?.map(personName).join(', ')],
      [t.auditId, h('code', null, held.approval_id)],
    ]),
    held.policy_rules && section(t.allows, policyRules(Object.entries(held.policy_rules), t.absentPolicy)),
    Object.keys(fields).length > 0 &&
      section(t.fields, h('pre', { class: 'code-block', tabindex: 0 }, inOrder(asText(fields)))),
  ];
}

/** @param {HeldRequest} held @param {(answer: Answer) => void} performed */
function nextStep(held, performed) {
  const { accessor, denial, status } = held;
  if (denial) return message('info', t.ended(t.states[status], personName(denial), denial.reason));
  if (held.requester_disabled) return message('warning', t.abandoned);
  const approve = async () => {
    await write('sys/control-group/authorize', { accessor });
    refresh();
  };
  const ticket = ticketOf(accessor);
  const isReady = held.own && status === 'approved';
  return [
    held.has_approved && message('good', t.youApproved),
    held.own && !isReady && message('info', t.waiting),
    isReady && !ticket && message('info', t.elsewhere),
    h(
      'div',
      { class: 'row' },
      held.can_approve && !held.has_approved && button(t.approve, approve, { kind: 'primary' }),
      isReady &&
        ticket &&
        button(t.perform[held.kind], async () => performed(await perform(ticket)), { kind: 'primary' }),
      held.own && !isReady && copyButton(() => location.href, t.link, { label: t.copyLink, kind: '' }),
      (held.own || held.can_approve) && button(held.own ? t.withdraw : t.deny, () => end(held), { kind: 'danger' }),
    ),
  ];
}

/** @param {HeldRequest} held */
function end({ accessor, own }) {
  const label = own ? t.withdraw : t.deny;
  return openDialog(label, (close) => {
    const submit = async (/** @type {Record<string, string>} */ { reason }) => {
      await write('sys/control-group/deny', { accessor, reason });
      discard(ticketOf(accessor));
      close();
      refresh();
    };
    return form(
      { label, kind: 'primary danger', submit, more: button(texts.cancel, () => close()) },
      field(t.reason, { name: 'reason', autofocus: true }),
    );
  });
}

/** The page cannot know which members are secret, so it masks all. @param {string} path @param {Answer} answer */
function drawResult(path, answer) {
  const { auth, wrap_info: wrapping } = answer;
  const token = auth?.client_token ?? wrapping?.token;
  const values = Object.entries(token ? { [t.token]: token } : valuesOfWrapped(path, answer));
  const use = async () => {
    await begin(auth, person.peek()?.namespace);
    // The person is the same, but sees other engines and folders.
    forgetMounts();
    await go(href('home'));
    await secretTree().refreshAll();
  };
  return [
    message('good', values.length ? t.shownOnce : t.done),
    h(
      'div',
      { class: 'values', 'data-shown-once': values.length > 0 },
      values.map(([name, value]) => valueRow(name, value).element),
    ),
    auth && h('div', null, button(t.use, use, { kind: 'primary' })),
  ];
}
