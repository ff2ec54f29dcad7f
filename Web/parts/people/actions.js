// What an administrator does for one person.

import { forgetRights } from '../../lib/rights.js';
import { refresh } from '../../lib/router.js';
import { person } from '../../lib/session.js';
import { people as t } from '../../texts/people.js';
import { isProgram } from '../identity/identity.js';
import { giveAccess } from './give-access.js';
import { offboard } from './offboard.js';
import { removeAccess } from './remove-access.js';

/** @typedef {import('../identity/identity.js').Entity} Entity */

/** @type {import('../../lib/rights.js').Needs} */
export const PEOPLE_NEEDS = {
  change: ['identity/entity/id/*', 'update'],
  review: ['sys/policies/effective/*', 'sudo'],
};

/** Without the right to see all sources, nobody can tell that access has ended. @param {Entity} someone @param {Record<string, boolean>} can */
export function actionsFor(someone, can) {
  const item = (/** @type {string} */ label, /** @type {(someone: Entity) => Promise<unknown>} */ open, kind = '') => ({
    label,
    kind,
    action: () => open(someone).then(forgetRights).then(refresh),
  });
  // People who offboard themselves could not finish it.
  const isOther = !someone.id || someone.id !== person.peek()?.entity;
  return [
    ...(someone.disabled || isProgram(someone) ? [] : [item(t.give.action, giveAccess, 'primary')]),
    ...(can.review ? [item(t.remove.action, removeAccess)] : []),
    ...(can.review && isOther ? [item(t.offboard.action, offboard, 'danger')] : []),
  ];
}
