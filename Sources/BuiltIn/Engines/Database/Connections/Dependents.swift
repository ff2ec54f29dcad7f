internal import EngineAPI
internal import JSONText
internal import Primitives

/// Tells what a deletion would affect: that of a connection, and that of a plugin from the catalog.
extension DatabaseMount {
  static let dependentRoutes: [Route<DatabaseMount>] = [
    Route(
      "config/{name}/dependents", fields: [Fields.name.description], summary: "What depends on a connection",
      help: """
        It returns the number of leases, the names of roles and static_roles, and password_rotated: whether \
        rotate-root has set the connection's password, or null if that is not recorded.
        """,
      [.read: { mount, call in try mount.dependents(ofConnection: call.capture("name")) }]),
    Route(
      "plugins/{plugin_name}", fields: [Fields.pluginName.description], summary: "The connections that need a plugin",
      help: "It returns their names and plugin versions. A deleted connection needs its plugin while it has leases.",
      [.read: { mount, call in try mount.dependents(ofPlugin: call.capture("plugin_name")) }]),
  ]

  private func dependents(ofConnection name: String) throws -> Reply {
    guard let record = try connections[name].get() else { return .none }
    let isRotating = try storage.get(Folder.rootRotations + name) != nil
    return .data([
      "leases": .int(try leasedUsers(of: name).count),
      "roles": .strings(try roles.names().filter { try roles[$0].get()?.connection == name }),
      "static_roles": .strings(try staticRoleNames(of: name)),
      "password_rotated": isRotating ? true : record.isPasswordRotated.map(JSONValue.bool) ?? .null,
    ])
  }

  private func dependents(ofPlugin plugin: String) throws -> Reply {
    let deleted = try deletedConnections.names()
    let counts = deleted.isEmpty ? [:] : try userCounts()
    let users = try (connections.names() + deleted.filter { counts[$0] != nil }).compactMap { name -> JSONValue? in
      guard let record = try connectionOfLeases(name)?.record, record.pluginName == plugin else { return nil }
      return .object([
        "name": .string(name), "plugin_version": .string(record.pluginVersion),
        "deleted": .bool(deleted.contains(name)),
      ])
    }
    return .data(["connections": .array(users)])
  }
}
