// What a person can really do, to check the result of a task.

import { may } from '../../lib/rights.js';
import { inBatches } from '../batches.js';
import { rulesOf } from '../policies/rules.js';
import { effectiveOf, whoCan } from './sources.js';

/** @param {string} id @param {string} path @param {string[]} actions @returns {Promise<boolean | null>} null if unknown */
export async function canUse(id, path, actions) {
  if (!(await may('sys/policies/who-can', true, 'read'))) return null;
  const { holders, gaps } = await whoCan(path);
  const row = holders.find((holder) => holder.id === id);
  return !row && gaps.length ? null : actions.every((action) => row?.allowed.includes(action));
}

/** @param {string} id @returns {Promise<import('../policies/rules.js').Rule[] | null>} null if some are unknown */
async function rulesHeld(id) {
  if (!(await may(`sys/policies/effective/${id}`, true, 'read'))) return null;
  const policies = (await effectiveOf(id)).policies.filter(({ exists }) => exists);
  const rules = await inBatches(policies, ({ name }) => rulesOf(name));
  return rules.every((some) => some !== null) ? rules.flat() : null;
}

/**
 * The paths at which a rule withholds one of the actions. Null if unknown. `canUse` misses those inside a folder, and
 * is content with one older token that lacks the rule.
 * @param {string} id
 * @param {string} target of the API, a secret or a folder
 * @param {string[]} actions
 */
export async function exceptionsIn(id, target, actions) {
  const rules = (await rulesHeld(id))?.filter(({ path }) =>
    target.endsWith('/') ? path.startsWith(target) : path === target,
  );
  if (!rules) return null;
  return [...Map.groupBy(rules, ({ path }) => path)].flatMap(([path, same]) => {
    const held = same.flatMap(({ capabilities }) => capabilities);
    return held.includes('deny') || !actions.every((action) => held.includes(action)) ? [path] : [];
  });
}

/** Such tokens do not name their creator, so no check finds them. True if unknown. @param {string} id */
export async function mayHaveOrphans(id) {
  if ((await canUse(id, 'auth/token/create-orphan', ['update'])) !== false) return true;
  if (!(await canUse(id, 'auth/token/create', ['update']))) return false;
  return (await rulesHeld(id))?.some(({ capabilities }) => capabilities.includes('sudo')) ?? true;
}
