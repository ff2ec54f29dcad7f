// Who gains and who loses by a change of a policy or a group, before it is saved.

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

/** @typedef {import('./policy-holders.js').Row & Record<'gains' | 'loses', import('./rules.js').Rule[]>} Row */
/** @typedef {import('./review.js').Review & { holders: Row[] }} Preview */

const t = access.consequences;
const PREVIEW = 'sys/policies/preview';
const MOST_NAMED = 12;

/** @param {object} change @returns {Promise<Preview | null>} null if the person may not ask */
export const previewOf = async (change) =>
  (await may(PREVIEW, true, 'update')) ? (await write(PREVIEW, change, { quiet: true })).data : null;

/** In a namespace, people from above may be concerned. @param {Preview | null} preview */
export const concernsNobody = (preview) => !namespace && preview?.holders.length === 0 && preview.gaps.length === 0;

/** Those with the same outcome share a paragraph. @param {Preview | null} preview */
export function consequences(preview) {
  if (!preview) return message('info', t.unknown(PREVIEW));
  const rows = inOrder(oneRowForEachPerson(preview.holders));
  const alike = [...Map.groupBy(rows, ({ gains, loses }) => JSON.stringify([gains, loses])).values()];
  const own = [person.peek()?.entity, person.peek()?.accessor];
  return h(
    'div',
    { class: 'stack' },
    gapsOf(preview),
    rows.some(({ id, loses }) => id && own.includes(id) && loses.length) && message('warning', t.yourself),
    rows.length === 0 && h('p', null, t.nobody),
    alike.map(outcome),
    namespace && h('p', { class: 'muted' }, t.above),
    caveatsOf(preview),
  );
}

/** @param {Row[]} rows */
function outcome(rows) {
  const [{ gains, loses }] = rows;
  const names = rows.slice(0, MOST_NAMED).map(holderName);
  if (rows.length > MOST_NAMED) names.push(access.review.more(rows.length - MOST_NAMED));
  const part = (/** @type {string} */ kind, /** @type {string} */ label, /** @type {Row['gains']} */ rules) =>
    rules.length > 0 && h('div', null, h('span', { class: `badge ${kind}` }, label), ruleList(rules));
  return h(
    'div',
    { class: 'card stack tight' },
    h('b', null, names.join(', ')),
    part('good', t.gains, gains),
    part('error', t.loses, loses),
    gains.length + loses.length === 0 && h('div', { class: 'muted' }, t.same),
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
