// The policy that gives access to one secret or folder.

import { list } from '../../lib/api.js';
import { may } from '../../lib/rights.js';
import { people } from '../../texts/people.js';
import { isVersioned, locate } from '../mounts/mounts.js';
import { readPolicy } from '../policies/policy-editor.js';
import { holdersPath, readReview } from '../policies/review.js';
import { FOLDER_LEVELS, rulesFor } from '../policies/rule-text.js';

/** @typedef {import('../mounts/mounts.js').Mount} Mount */
/** @typedef {{ mount: Mount, key: string, isFolder: boolean }} Target */

const t = people.give;
/** @type {Record<string, string[]>} */
const UNVERSIONED = { read: ['read', 'list'], write: ['read', 'list', 'create', 'update', 'delete'] };

/** @param {string} typed such as `secret/billing/` @param {Mount[]} engines @returns {Target | string} or what is wrong */
export function targetOf(typed, engines) {
  const path = typed.trim().replace(/^\//, '').replace(/\/\*$/, '/');
  const found = locate(engines, path);
  if (found?.mount.type !== 'kv') return t.noEngine(engines.filter(({ type }) => type === 'kv').map((one) => one.path));
  // In a rule, these would match other secrets.
  if (/[*"\\{}]|(^|\/)(\+|\.\.?)(\/|$)|\/\//.test(path)) return t.noWildcards;
  return { mount: found.mount, key: found.path, isFolder: /(^|\/)$/.test(found.path) };
}

/** As people type it. @param {string} path of the API @param {Mount[]} engines */
export function typedForm(path, engines) {
  const found = locate(engines, path);
  if (found?.mount.type !== 'kv') return '';
  return found.mount.path + (isVersioned(found.mount) ? found.path.replace(/^data\//, '') : found.path);
}

/** @param {Target} target @param {string} area */
const pathIn = ({ mount, key }, area) => `${mount.path}${isVersioned(mount) ? `${area}/` : ''}${key}`;

/** Catches a typing error or a forgotten slash, without reading a value. @param {Target} target */
export async function isAbsent(target) {
  const folder = target.key.replace(/[^/]*$/, '');
  const path = pathIn({ ...target, key: folder }, 'metadata');
  if (!target.key || !(await may(path, false, 'list'))) return false;
  const names = await list(path);
  return target.isFolder ? names.length === 0 : !names.includes(target.key.slice(folder.length));
}

/** @param {Target} target @param {string} level @returns {import('../policies/rules.js').Rule[]} */
export const rulesAt = (target, level) =>
  Object.entries(isVersioned(target.mount) ? FOLDER_LEVELS[level] : { '': UNVERSIONED[level] }).map(([area, all]) => ({
    path: pathIn(target, area) + (target.isFolder ? '*' : ''),
    capabilities: all.filter((one) => target.isFolder || one !== 'list'),
  }));

/** @param {Target} target @param {string} level */
export const policyText = (target, level) =>
  rulesAt(target, level)
    .map(({ path, capabilities }) => rulesFor(path, capabilities, []))
    .join('\n');

/**
 * Finds a name for a policy. One with the same text is shared, and one with another text is never replaced.
 * @param {Target} target
 * @param {string} level
 * @param {string} policy
 */
export async function policyFor(target, level, policy) {
  const base =
    `${level} ${target.mount.path}${target.key}`
      .toLowerCase()
      .match(/[a-z0-9_]+/g)
      ?.join('-') ?? level;
  for (let number = 1; ; number += 1) {
    const name = number > 1 ? `${base}-${number}` : base;
    const stored = await readPolicy(name);
    if (stored?.trim() === policy.trim()) return { name, policy, isNew: false };
    // Whoever still has the name of a deleted policy would get the access, too.
    const mayBeHeld = stored !== null || (await isHeld(name));
    if (mayBeHeld === null) return { name: `${base}-${Date.now().toString(36)}`, policy, isNew: true };
    if (!mayBeHeld) return { name, policy, isNew: true };
  }
}

/** @param {string} name @returns {Promise<boolean | null>} null if that is unknown */
async function isHeld(name) {
  /** @type {import('../policies/policy-holders.js').Holders | null} */
  const answer = await readReview(holdersPath(name));
  if (!answer || answer.gaps.length) return null;
  return answer.holders.some(({ kind, direct }) => direct && kind !== 'token_role');
}
