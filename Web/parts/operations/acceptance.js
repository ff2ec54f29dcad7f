// Accepts a warning for a time, and takes that back.

import { write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { refresh } from '../../lib/router.js';
import { signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { operations } from '../../texts/operations.js';
import { radios } from '../choices.js';
import { openDialog } from '../dialog.js';
import { button, field, form } from '../fields.js';
import { duration, time } from '../time.js';
import { toast } from '../toast.js';

/** @typedef {import('./problems.js').Problem} Problem */

const t = operations.acceptance;
const DAY = 86_400;

/** @param {import('./problems.js').Acceptance} acceptance */
export const acceptanceNote = ({ by, reason, until }) =>
  h('div', { class: 'muted' }, h('span', { class: 'badge' }, t.badge), ' ', t.by(by, reason), time(until), '.');

/** @param {Problem} problem */
export function acceptanceButton(problem) {
  const { id, title, accepted, acceptable } = problem;
  if (!id || (!acceptable && !accepted)) return null;
  const label = accepted ? t.reopen : t.accept;
  const action = () => (accepted ? write('sys/problems/reopen', { id }).then(refresh) : accept(problem));
  return button(label, action, { kind: 'quiet', name: `${label}: ${title}` });
}

/** @param {Problem} problem */
const accept = ({ id, title }) =>
  openDialog(t.title, (close) => {
    const ttl = signal(String(30 * DAY));
    const submit = async (/** @type {Record<string, string>} */ { reason }) => {
      if (!reason.trim()) throw new Error(texts.errors.missing(t.reason));
      await write('sys/problems/accept', { id, reason, ttl: ttl.peek() });
      close();
      refresh();
      toast(t.done);
    };
    return form(
      { label: t.accept, submit, more: button(texts.cancel, () => close()) },
      h('p', null, h('b', null, title)),
      h('p', { class: 'muted' }, t.about),
      field(t.reason, { name: 'reason', required: true, autofocus: true, hint: t.reasonHint }),
      radios(
        t.time,
        [1, 7, 30, 365].map((days) => [String(days * DAY), duration(days * DAY)]),
        ttl,
      ),
    );
  });
