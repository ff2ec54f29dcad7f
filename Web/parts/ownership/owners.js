// Warns before a change that `coffer config apply` would undo.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { ownership as t } from '../../texts/ownership.js';
import { command } from '../command.js';
import { confirm } from '../confirm.js';

/** @typedef {{ path: string, body: Record<string, any> | null }} Write Without a body, it deletes the object. */
/** @typedef {{ owner: string | null, declared: boolean, position?: string, application?: string }} Claim */

/**
 * Asks if files own one of the objects, and shows the lines that make the change last.
 * @param {Write[]} writes
 * @returns {Promise<'lasting' | 'temporary' | false>} false if the person does not want to go on
 */
async function consentTo(writes) {
  const notices = (await Promise.all(writes.map(noticeFor))).filter(Boolean);
  if (notices.length === 0) return 'lasting';
  const text = h('div', { class: 'stack as-code' }, h('p', null, t.about), notices);
  return (await confirm({ title: t.title, text, action: t.anyway, isWide: true })) && 'temporary';
}

/** @param {Write[]} writes @returns {Promise<boolean>} whether to go on */
export const confirmOwned = async (writes) => Boolean(await consentTo(writes));

/**
 * For forms, which show the error and keep their input.
 * @param {Write[]} writes
 * @returns {Promise<boolean>} whether the files will undo the change
 */
export async function requireConsent(writes) {
  const consent = await consentTo(writes);
  if (!consent) throw new Error(t.unchanged);
  return consent === 'temporary';
}

/** @param {Write} change */
async function noticeFor({ path, body }) {
  /** @type {Claim | null} */
  const claim = (await read('sys/internal/ui/owner', { query: { path }, quiet: true, accept: [404] })).data;
  if (!claim?.owner || (!claim.declared && !body)) return null;
  const place = t.place(claim.owner, claim.position);
  if (claim.application) return h('p', null, t.ofApplication(path, claim.application, place));
  if (!body) return h('p', null, t.remove(place));
  const block = await (await import('./blocks.js')).blockAfter(path, body);
  return h(
    'div',
    { class: 'stack tight' },
    h('p', null, block ? (claim.declared ? t.replace : t.add)(place) : t.edit(path, place)),
    block && command(block, t.lines),
  );
}
