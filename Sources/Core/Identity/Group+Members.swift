internal import Primitives

/// A member of an external group stays for as long as the auth method of the group's alias vouches for it. If that
/// method cannot, any login of the member ends the membership. It does not end at once, because that would lock out the
/// administrator who replaces an auth method.
extension Group {
  /// Whether a login at the mount decides about the membership of its entity.
  /// - Parameter methods: the accessors of the enabled auth methods in which the entity has an alias.
  func followsLogins(at mountAccessor: String, of entityID: String, knownTo methods: StringSet) -> Bool {
    alias?.mountAccessor == mountAccessor || lacksMethod(for: entityID, knownTo: methods)
  }

  /// Whether the group is external, and no auth method vouches for this member.
  func lacksMethod(for entityID: String, knownTo methods: StringSet) -> Bool {
    guard let alias else { return kind == .external }
    return !methods.contains(alias.mountAccessor) || unconfirmedMemberIDs.contains(entityID)
  }

  /// Sets the alias. Members that did not come from its auth method become unconfirmed.
  package mutating func link(to newAlias: Alias) {
    if alias?.mountAccessor != newAlias.mountAccessor { unconfirmedMemberIDs = StringSet(memberEntityIDs) }
    alias = newAlias
  }

  /// Adds the entity, or confirms its membership.
  mutating func admit(_ entityID: String) {
    if !memberEntityIDs.contains(entityID) { memberEntityIDs.append(entityID) }
    unconfirmedMemberIDs.remove(entityID)
  }

  package mutating func removeMember(_ entityID: String) {
    memberEntityIDs.removeAll { $0 == entityID }
    unconfirmedMemberIDs.remove(entityID)
  }

  /// Passes a membership on in a merge of entities. The result is confirmed only if one of theirs was.
  package mutating func replaceMember(_ sourceID: String, by targetID: String) {
    if !unconfirmedMemberIDs.contains(sourceID) {
      admit(targetID)
    } else if !memberEntityIDs.contains(targetID) {
      memberEntityIDs.append(targetID)
      unconfirmedMemberIDs.insert(targetID)
    }
    removeMember(sourceID)
  }
}
