// Warns before a change that `coffer config apply` would undo.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { ownership as t } from '../../texts/ownership.js';
import { command } from '../command.js';
import { confirm } from '../confirm.js';

/**
 * @typedef {object} Write
 * @property {string} path
 * @property {Record<string, any> | null} body Without one, it deletes the object.
 * @property {Write[]} [needs] The policies that its block refers to, and that files have to declare with it.
 * @property {string} [inApplication] The lines that have the same effect in an `app` block.
 */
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

/** @param {Write} change @returns {Promise<Claim | null>} */
const claimTo = async ({ path }) =>
  (await read('sys/internal/ui/owner', { query: { path }, quiet: true, accept: [404] })).data;

/** @param {Write} change @returns {Promise<Node | null>} */
async function noticeFor(change) {
  const { path, body, needs = [], inApplication } = change;
  const claim = await claimTo(change);
  if (!claim?.owner) {
    // Files that prune would still delete a policy that they do not declare.
    for (const needed of needs) if ((await claimTo(needed))?.declared === false) return noticeFor(needed);
    return null;
  }
  if (!claim.declared && !body) return null;
  const place = t.place(claim.owner, claim.position);
  if (claim.application) {
    const lines = inApplication && [h('p', null, t.inApplication), command(inApplication, t.lines)];
    return h('div', { class: 'stack tight' }, h('p', null, t.ofApplication(path, claim.application, place)), lines);
  }
  if (!body) return h('p', null, t.remove(place));
  const block = await (await import('./blocks.js')).blocksAfter(change);
  return h(
    'div',
    { class: 'stack tight' },
    h('p', null, block ? (claim.declared ? t.replace : t.add)(place) : t.edit(path, place)),
    block && needs.length > 0 && h('p', null, t.withPolicy),
    block && command(block, t.lines),
  );
}
