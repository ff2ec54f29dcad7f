// Who can read or change a path.

import { h } from '../../lib/dom.js';
import { namespace as present } from '../../lib/paths.js';
import { access } from '../../texts/access.js';
import { giveButton, removalColumn } from '../people/buttons.js';
import { message } from '../states.js';
import { holderTables, qualifiedBadges } from './holders.js';
import { review } from './review.js';

/**
 * @typedef {import('./policy-holders.js').Row & { allowed: string[], possible: string[], policies: string[],
 *   policies_below?: import('./holders.js').QualifiedPolicy[], conditions: (keyof typeof t.conditions)[] }} Row
 */
/**
 * @typedef {import('./review.js').Review & { holders: Row[], actions: string[], open_to: '' | keyof typeof t.openTo,
 *   copies?: { from: string, to: string, path: string }[] }} Answer
 */

const t = access.review;

/**
 * @param {string} path of the API, such as `secret/data/team/database`
 * @returns {HTMLElement}
 */
export const pathAccess = (path, followsCopies = true) =>
  review(
    { path: 'sys/policies/who-can', query: { path }, forbidden: t.pathForbidden },
    (/** @type {Answer} */ { holders, actions, open_to: openTo, copies = [] }, reload) => [
      followsCopies && giveButton(path, reload),
      openTo && message('warning', t.openTo[openTo]),
      holderTables(
        holders,
        [
          { label: t.can, content: (row) => actionsOf(row, actions), sort: ({ allowed }) => allowed.length },
          { label: t.policies, content: policiesOf },
        ],
        [removalColumn({ path }, reload)],
      ),
      followsCopies && copies.map((copy) => [h('p', null, h('b', null, t.copy(copy))), pathAccess(copy.path, false)]),
    ],
  );

/** @param {Row} row */
const policiesOf = ({ policies, policies_below: below = [], namespace = present }) =>
  qualifiedBadges([...policies.map((name) => ({ name, namespace })), ...below]);

/** What "Read and write" stands for. Deleting keeps its own badges. */
const WRITING = ['read', 'create', 'update', 'patch', 'update_metadata', 'patch_metadata'];

/** @param {string[]} allowed @param {string[]} all that the path has */
function summarised(allowed, all) {
  // A patch can do nothing that an update cannot.
  const covers = (/** @type {string[]} */ actions) =>
    actions.every((one) => allowed.includes(one.replace('patch', 'update')));
  if (all.length > 1 && covers(all)) return [t.everything];
  return covers(['read', 'create', 'update'])
    ? [t.readAndWrite, ...allowed.filter((one) => !WRITING.includes(one))]
    : allowed;
}

/** @param {Row} row @param {string[]} all */
function actionsOf({ allowed, possible, conditions, policies }, all) {
  const badge = (/** @type {string} */ kind, /** @type {string} */ text) =>
    h('span', { class: `badge ${kind}` }, text.replaceAll('_', ' '));
  if (policies.includes('root')) return badge('error', t.everything);
  return h(
    'div',
    null,
    h(
      'span',
      { class: 'row badges' },
      summarised(allowed, all).map((action) =>
        badge(action === 'read' || action === 'list' ? 'good' : 'warning', action),
      ),
      summarised(possible, all).map((action) => badge('', t.perhaps(action))),
    ),
    conditions.map((condition) => h('div', { class: 'small muted' }, t.conditions[condition])),
  );
}
