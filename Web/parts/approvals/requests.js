// Held requests, as the server describes them.

import { h } from '../../lib/dom.js';
import { approvals as t } from '../../texts/approvals.js';
import { duration } from '../time.js';

/** @typedef {{ person: string, display_name: string }} Decision */
/** @typedef {{ name: string, group_names: string[], approvals: number, approvals_given: number }} Factor */
/**
 * @typedef {object} HeldRequest
 * @property {string} accessor
 * @property {string} approval_id
 * @property {'request' | 'access'} kind
 * @property {'pending' | 'approved' | 'denied' | 'withdrawn'} status
 * @property {Decision} request_entity
 * @property {boolean} [requester_disabled]
 * @property {Record<string, import('../policies/rules.js').Rule[] | null>} [policy_rules] only for approvers
 * @property {string} request_operation
 * @property {string} request_path
 * @property {Record<string, unknown> | null} [request_data]
 * @property {string[]} [other_paths]
 * @property {string} reason
 * @property {string} role
 * @property {string[]} policies
 * @property {number} access_ttl
 * @property {string} creation_time
 * @property {string} expire_time
 * @property {Factor[]} factors
 * @property {Decision[] | null} authorizations
 * @property {(Decision & { reason: string }) | null} denial
 * @property {boolean} own
 * @property {boolean} can_approve
 * @property {boolean} has_approved
 */

const BADGES = { pending: 'warning', approved: 'good', denied: 'error', withdrawn: '' };

/** Spells out the characters that change the order in which others appear. @param {string} text */
export const inOrder = (text) =>
  text.replace(/\p{Bidi_Control}/gu, (mark) => `\\u${mark.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** People choose the names of their own tokens, so such a name is marked. @param {Decision} signer */
export const personName = ({ person, display_name: token }) => inOrder(person || t.byToken(token));

/** @param {HeldRequest} held */
export const requester = (held) => personName(held.request_entity);

/** @param {HeldRequest} held */
export const subject = (held) =>
  held.kind === 'access'
    ? t.roleFor(held.role, duration(held.access_ttl))
    : `${held.request_operation} ${held.request_path}`;

/** @param {HeldRequest} held */
export const statusBadge = ({ status }) => h('span', { class: `badge ${BADGES[status]}` }, t.states[status]);
