// What policies allow, in words.

import { write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { access } from '../../texts/access.js';
import { bullets } from '../page.js';

/** @typedef {{ path: string, capabilities: string[], hidden?: boolean, needs_approval?: boolean }} Rule */

const t = access.consequences;
const FULL = ['create', 'read', 'update', 'delete', 'list'];

/** @param {string[]} capabilities */
function inWords(capabilities) {
  if (capabilities.includes('deny') || capabilities.length === 0) return t.denied;
  if (!FULL.every((one) => capabilities.includes(one))) return capabilities.join(', ');
  return capabilities.includes('sudo') ? t.fullWithSudo : access.review.everything;
}

/** @param {Rule[]} rules */
export const ruleList = (rules) =>
  bullets(
    rules.map(({ path, capabilities, hidden, needs_approval: needsApproval }) => [
      hidden ? t.hidden : path === '*' ? t.everywhere : h('code', null, path),
      `: ${inWords(capabilities)}${needsApproval ? t.afterApproval : ''}`,
    ]),
  );

/** @param {string} policy its text @returns {Promise<Rule[]>} */
export const rulesIn = async (policy) =>
  (await write('sys/policies/check', { policy }, { quiet: true })).data.rules ?? [];

/** @param {[policy: string, rules: Rule[] | null][]} policies @param {string} unknown for one without rules */
export const policyRules = (policies, unknown) =>
  policies.map(([name, rules]) =>
    h('div', null, h('b', null, name), rules ? ruleList(rules) : h('div', { class: 'caution' }, unknown)),
  );
