// Who gains and who loses by a change of policies, groups or attachments, before it is saved. The server works it out.

import { write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { namespace } from '../../lib/paths.js';
import { may } from '../../lib/rights.js';
import { person } from '../../lib/session.js';
import { access } from '../../texts/access.js';
import { confirm } from '../confirm.js';
import { message } from '../states.js';
import { holderName, inOrder, oneRowForEachPerson } from './holders.js';
import { caveatsOf, gapsOf } from './review.js';
import { ruleList } from './rules.js';

/** @typedef {import('./rules.js').Rule} Rule */
/** @typedef {keyof typeof access.consequences.effects} Effect */
/** @typedef {import('./policy-holders.js').Row & Record<Effect, Rule[]>} Row */
/**
 * @typedef {import('./review.js').Review & { holders: Row[], policy?: string, repeated?: Rule[],
 *   exceptions?: Record<'denied' | 'missing' | 'approval' | 'limited', Rule[]> }} Preview
 */

const t = access.consequences;
const PREVIEW = 'sys/policies/preview';
const MOST_NAMED = 12;
const EFFECTS = /** @type {Effect[]} */ (Object.keys(t.effects));
/** @type {Partial<Record<Effect, string>>} */
const LOOKS = { gains: 'good', added_approvals: 'warning', changed_limits: 'warning' };
/** What people expect when they give access, and when they remove it. @type {Record<'give' | 'remove', Effect[]>} */
const EXPECTED = { give: ['gains'], remove: ['loses', 'added_approvals'] };

/** @param {object} change @returns {Promise<Preview | null>} null if the person may not ask */
export const previewOf = async (change) =>
  (await may(PREVIEW, true, 'update')) ? (await write(PREVIEW, change, { quiet: true })).data : null;

/** The field `changes` of a preview. @param {import('../ownership/owners.js').Write[]} writes */
export const changesOf = (writes) => writes.map(({ path, body }) => ({ path, data: body }));

/** @param {Preview | null} preview */
export const concernsNobody = (preview) => !namespace && preview?.holders.length === 0 && preview.gaps.length === 0;

/** @param {Preview} preview */
export const costsOwnAccess = ({ holders }) =>
  holders.some(({ id, loses }) => id && [person.peek()?.entity, person.peek()?.accessor].includes(id) && loses.length);

/** Those with the same outcome share a paragraph. @param {Preview | null} preview */
export function consequences(preview) {
  if (!preview) return message('info', t.unknown(PREVIEW));
  const rows = inOrder(oneRowForEachPerson(preview.holders));
  const alike = [...Map.groupBy(rows, (row) => JSON.stringify(EFFECTS.map((effect) => row[effect]))).values()];
  return h(
    'div',
    { class: 'stack' },
    gapsOf(preview),
    costsOwnAccess(preview) && message('warning', t.yourself),
    rows.length === 0 && preview.gaps.length === 0 && h('p', null, t.nobody),
    alike.map(outcome),
    caveatsOf(preview),
  );
}

/** @param {Row[]} rows */
function outcome(rows) {
  const names = rows.slice(0, MOST_NAMED).map(holderName);
  if (rows.length > MOST_NAMED) names.push(access.review.more(rows.length - MOST_NAMED));
  const parts = EFFECTS.filter((effect) => rows[0][effect].length).map((effect) =>
    h(
      'div',
      null,
      h('span', { class: `badge ${LOOKS[effect] ?? 'error'}` }, t.effects[effect]),
      ruleList(rows[0][effect]),
    ),
  );
  return h(
    'div',
    { class: 'card stack tight' },
    h('b', null, names.join(', ')),
    parts.length ? parts : h('div', { class: 'muted' }, t.same),
  );
}

/** @param {object} change the fields of the preview @returns {Promise<boolean>} */
export async function confirmConsequences(change) {
  const preview = await previewOf(change);
  return (
    concernsNobody(preview) ||
    confirm({ title: t.title, text: consequences(preview), action: t.save, isDangerous: false, isWide: true })
  );
}

/**
 * Asks only if the change does more than what was meant, or if that is unknown.
 * @param {Preview | null} preview
 * @param {('give' | 'remove')[]} intents
 * @returns {Promise<boolean>}
 */
export async function confirmSurprises(preview, ...intents) {
  const others = EFFECTS.filter((effect) => !intents.some((intent) => EXPECTED[intent].includes(effect)));
  const isSurprising = preview?.holders.some((row) => others.some((effect) => row[effect].length));
  if (preview && !isSurprising && preview.gaps.length === 0) return true;
  const text = h('div', { class: 'stack' }, h('p', null, isSurprising ? t.surprise : t.unsure), consequences(preview));
  return confirm({ title: t.title, text, action: t.anyway, isWide: true, isDoubt: true });
}
