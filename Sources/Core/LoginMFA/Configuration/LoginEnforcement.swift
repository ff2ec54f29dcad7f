package import EngineAPI
internal import JSONText
package import Primitives

/// The properties of a login that decide which enforcements apply to it.
package struct LoginSubject: Sendable, Equatable {
  package let mountAccessor: String
  package let mountType: String
  /// Empty if the login has no entity.
  package let entityID: String
  /// The entities that were merged into it. What was demanded of them is demanded of it.
  package let mergedEntityIDs: [String]
  /// All groups of the entity, direct and inherited.
  package let groupIDs: StringSet

  package init(
    mountAccessor: String, mountType: String, entityID: String, mergedEntityIDs: [String] = [], groupIDs: StringSet
  ) {
    self.mountAccessor = mountAccessor
    self.mountType = mountType
    self.entityID = entityID
    self.mergedEntityIDs = mergedEntityIDs
    self.groupIDs = groupIDs
  }
}

/// A rule that requires a second factor for certain logins. One of its methods is sufficient.
package struct LoginEnforcement: Sendable, Equatable {
  package private(set) var id: String
  package private(set) var name: String
  package var methodIDs: [String] = []
  package var mountAccessors: [String] = []
  package var mountTypes: [String] = []
  package var groupIDs: [String] = []
  package var entityIDs: [String] = []

  package init(id: String, name: String) {
    self.id = id
    self.name = name
  }

  /// The rule applies if any of its four lists matches.
  package func applies(to login: LoginSubject) -> Bool {
    mountAccessors.contains(login.mountAccessor) || mountTypes.contains(login.mountType)
      || (!login.entityID.isEmpty && entityIDs.contains(login.entityID))
      || login.mergedEntityIDs.contains { entityIDs.contains($0) }
      || groupIDs.contains { login.groupIDs.contains($0) }
  }

  /// Whether the rule can apply to any login.
  package var hasSubjects: Bool {
    !mountAccessors.isEmpty || !mountTypes.isEmpty || !groupIDs.isEmpty || !entityIDs.isEmpty
  }
}

extension LoginEnforcement: Record {
  package init() { self.init(id: "", name: "") }

  package static let schema: RecordSchema<LoginEnforcement> = RecordSchema("a login enforcement") { rule in
    rule.state(\.id, "id").essential().shown()
    rule.state(\.name, "name").essential().shown()
    rule.field(\.methodIDs, "mfa_method_ids", "The ids of MFA methods. One of them is sufficient.")
      .distinct().required("missing method ids").stored(as: "methods")
    rule.field(\.mountAccessors, "auth_method_accessors", "Accessors of auth methods.")
      .distinct().stored(as: "mount_accessors")
    rule.field(\.mountTypes, "auth_method_types", "Types of auth methods, such as userpass.")
      .distinct().stored(as: "mount_types")
    rule.field(\.groupIDs, "identity_group_ids", "Ids of groups.").distinct().stored(as: "groups")
    rule.field(\.entityIDs, "identity_entity_ids", "Ids of entities.").distinct().stored(as: "entities")
  }
}
