// What a write has changed in a group or a person, as a sentence.

import { h } from '../../lib/dom.js';
import { activity } from '../../texts/activity.js';

/** @typedef {import('../../lib/dom.js').Child} Child */
/** @typedef {{ kind: 'entity' | 'group', id: string, name: string }} Member One from a namespace above has no name. */
/**
 * @typedef {{ object: 'group' | 'entity', name: string, created?: boolean, deleted?: boolean, renamed_from?: string,
 *   disabled?: boolean, metadata_changed?: boolean, policies_added?: string[], policies_removed?: string[],
 *   members_added?: Member[], members_removed?: Member[], omitted?: number }} IdentityChanges
 */

const t = activity.identity;

/** @param {string} name */
const code = (name) => h('code', null, name);

/** @param {Child[]} items @param {string} separator @returns {Child[]} */
const joined = (items, separator) => items.map((item, index) => [index > 0 && separator, item]);

/** @param {Member} member @returns {Child} */
const memberName = ({ kind, id, name }) => [kind === 'group' && `${t.objects.group} `, code(name || id)];

/** @param {string} verb @param {Member[]} [members] @returns {Child} */
const ofMembers = (verb, members = []) => members.length > 0 && [verb, ' ', joined(members.map(memberName), ', ')];

/** @param {string} verb @param {string[]} [names] @returns {Child} */
const ofPolicies = (verb, names = []) =>
  names.length > 0 && [verb, ' ', t.policies(names.length), ' ', joined(names.map(code), ', ')];

/** All but who has done it. @param {IdentityChanges} changes @returns {Child} */
export function describeIdentityChanges(changes) {
  const { created, deleted, disabled, renamed_from: oldName, omitted } = changes;
  const details = [
    oldName && [t.renamed, ' ', code(oldName)],
    ofMembers(t.added, changes.members_added),
    ofMembers(t.removed, changes.members_removed),
    ofPolicies(t.added, changes.policies_added),
    ofPolicies(t.removed, changes.policies_removed),
    changes.metadata_changed && t.metadata,
    omitted && t.omitted(omitted),
  ].filter(Boolean);
  const events = [created && t.created, deleted && t.deleted, disabled !== undefined && t.switched(disabled)];
  const verb = events.filter(Boolean).join(t.and) || (details.length ? t.changed : '');
  const object = [' ', t.objects[changes.object], ' ', code(changes.name)];
  return verb ? [verb, object, details.length > 0 && [': ', joined(details, '; ')]] : [t.saved, object, t.unchanged];
}
