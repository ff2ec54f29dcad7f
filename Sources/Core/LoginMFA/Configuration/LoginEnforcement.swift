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
  package let id: String
  package let name: String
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

extension LoginEnforcement {
  var bytes: [UInt8] {
    JSONText(
      [
        "id": .string(id), "name": .string(name), "methods": .strings(methodIDs),
        "mount_accessors": .strings(mountAccessors), "mount_types": .strings(mountTypes),
        "groups": .strings(groupIDs), "entities": .strings(entityIDs),
      ] as JSONObject
    ).bytes
  }

  init?(bytes: [UInt8]) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited), let id = record["id"]?.stringValue,
      let name = record["name"]?.stringValue
    else { return nil }
    func list(_ name: String) -> [String] { record[name]?.arrayValue?.compactMap(\.stringValue) ?? [] }
    self.init(id: id, name: name)
    methodIDs = list("methods")
    mountAccessors = list("mount_accessors")
    mountTypes = list("mount_types")
    groupIDs = list("groups")
    entityIDs = list("entities")
  }
}
