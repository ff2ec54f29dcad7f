internal import EngineAPI
internal import Identity
internal import JSONText
internal import Primitives

/// The entities and groups that can log in to a client.
struct OIDCAssignment: OIDCRecord {
  static let folder = "assignment/"
  static let allowAll = "allow_all"
  static let builtin: StringMap<OIDCAssignment> = [
    allowAll: OIDCAssignment(entityIDs: [OIDCAccess.wildcard], groupIDs: [OIDCAccess.wildcard])
  ]

  var entityIDs: [String] = []
  var groupIDs: [String] = []

  static let schema: RecordSchema<OIDCAssignment> = RecordSchema("an OIDC assignment") { assignment in
    assignment.field(\.entityIDs, "entity_ids", "The ids of entities.").adjusted(normalized).stored(as: "entities")
    assignment.field(\.groupIDs, "group_ids", "The ids of groups.").adjusted(normalized).stored(as: "groups")
  }

  /// Ids are in lower case, so another spelling would match nobody.
  private static func normalized(_ ids: [String]) -> [String] { ids.map { $0.lowercased() }.distinctItems.sorted() }

  /// - Parameter groups: the ids of all groups of the entity, direct and inherited.
  func includes(entityID: String, groups: [String]) -> Bool {
    OIDCAccess.allows(entityIDs, entityID) || groups.contains { OIDCAccess.allows(groupIDs, $0) }
  }
}

extension IdentityEngine {
  static let oidcAssignmentRoutes: [Route<IdentityEngine>] = [
    Route(
      "oidc/assignment/", summary: "The names of all assignments",
      [.list: { engine, _ in .keys(try engine.oidc.names(OIDCAssignment.self)) }]),
    Route(
      "oidc/assignment/{name}", fields: [.name("The name of the assignment.")] + OIDCAssignment.fields,
      summary: "The entities and groups that can log in to a client",
      [
        .read: { try $0.oidc.response(OIDCAssignment.self, $1) }, .update: { try $0.writeAssignment($1) },
        .delete: { try $0.deleteAssignment($1) },
      ]),
  ]

  private func writeAssignment(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    if name == OIDCAssignment.allowAll {
      throw EngineError.invalid("modification of assignment \"\(name)\" not allowed")
    }
    try oidc.change { $0.put(name, try oidc.updated(by: call) as OIDCAssignment) }
    return .none
  }

  private func deleteAssignment(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    if name == OIDCAssignment.allowAll {
      throw EngineError.invalid("deletion of assignment \"\(name)\" not allowed")
    }
    return try oidc.change { changes in
      let clients = try oidc.all(OIDCClient.self).filter { $0.value.assignments.contains(name) }.map(\.name)
      if !clients.isEmpty { throw Self.referenced("assignment", name, by: "clients", clients) }
      changes.delete(OIDCAssignment.self, name)
      return .none
    }
  }

  /// Whether one of the client's assignments includes the entity.
  func isAssigned(_ entity: Entity, to client: OIDCClient, _ identity: IdentityStore) throws -> Bool {
    let groups = identity.groups(of: entity.id).map(\.id)
    for name in client.assignments {
      if let assignment = try oidc.read(OIDCAssignment.self, name),
        assignment.includes(entityID: entity.id, groups: groups)
      {
        return true
      }
    }
    return false
  }
}
