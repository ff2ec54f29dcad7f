// Who cannot log in under a login enforcement. No page here, so that tests can run it alone.

/** @typedef {import('./identity.js').Entity} Entity */
/**
 * @typedef {Record<'mfa_method_ids' | 'auth_method_accessors' | 'auth_method_types' | 'identity_group_ids' |
 *   'identity_entity_ids', string[]>} Rule
 */
/** @typedef {Record<string, Set<string>>} Enrolments The IDs of entities, by the ID of the method. */

/**
 * The entities to which the rule applies, and which are enrolled in none of its methods.
 * @param {Rule} rule
 * @param {Entity[]} entities
 * @param {Enrolments} enrolments
 * @param {(id: string) => Promise<import('./identity.js').WholeGroup | null>} readGroup
 * @returns {Promise<Entity[] | null>} null if a group cannot be read
 */
export async function lockedOut(rule, entities, enrolments, readGroup) {
  const named = new Set(rule.identity_entity_ids);
  // The loop also reaches the subgroups that it adds.
  const groupIds = new Set(rule.identity_group_ids);
  for (const id of groupIds) {
    const group = await readGroup(id);
    if (!group) return null;
    group.member_entity_ids?.forEach((member) => named.add(member));
    group.member_group_ids?.forEach((member) => groupIds.add(member));
  }
  const enrolled = new Set(rule.mfa_method_ids.flatMap((id) => [...(enrolments[id] ?? [])]));
  const isCovered = (/** @type {import('./identity.js').Alias} */ alias) =>
    rule.auth_method_accessors.includes(alias.mount_accessor) || rule.auth_method_types.includes(alias.mount_type);
  return entities.filter(
    ({ id, aliases, disabled }) => !disabled && !enrolled.has(id) && (named.has(id) || aliases?.some(isCovered)),
  );
}
