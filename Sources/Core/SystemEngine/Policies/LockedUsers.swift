internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import UserLockout

private enum Fields {
  static let accessor = Field.string("mount_accessor", "The accessor of an auth method.")
  static let alias = Field.string("alias_identifier", "The user's name at the auth method, such as a username.")
}

extension SystemEngine {
  static let lockedUserRoutes: [Route<SystemEngine>] = [
    Route(
      "locked-users", fields: [Fields.accessor.description],
      summary: "List the users who are locked out after failed logins",
      [.read: { try lockedUsers($1) }]),
    Route(
      "locked-users/{mount_accessor}/unlock/{alias_identifier...}",
      fields: [Fields.accessor.description, Fields.alias.description],
      summary: "Unlock a user",
      otherPaths: { _, call in ["locked-users/\(call.capture("mount_accessor"))/unlock/\(spellings(call)[1])"] },
      [
        .update: { _, call in
          for name in spellings(call) {
            try call.namespace.logins.unlock(LoginUser(mountAccessor: call.capture("mount_accessor"), name: name))
          }
          return .none
        }
      ]),
  ]

  /// Users are counted in lower case, and RoleIDs as they are.
  private static func spellings(_ call: Call) -> [String] {
    [call.capture("alias_identifier"), call.capture("alias_identifier").lowercased()]
  }

  private static func lockedUsers(_ call: Call) throws -> Reply {
    let accessor = try call[Fields.accessor] ?? ""
    var mounts = try call.namespace.logins.lockedUsers(accessor: accessor.isEmpty ? nil : accessor, now: call.now)
    // If the request contains an accessor, the response always contains its mount, even if it does not exist.
    if mounts.isEmpty, !accessor.isEmpty { mounts = [(accessor, [])] }
    mounts.sort { $0.names.count > $1.names.count }
    if mounts.isEmpty { return .data(["by_namespace": [], "total": 0]) }
    let total = mounts.reduce(0) { $0 + $1.names.count }
    let byMount = mounts.map { mount -> JSONValue in
      [
        "alias_identifiers": .strings(mount.names), "counts": .int(mount.names.count),
        "mount_accessor": .string(mount.accessor),
      ]
    }
    let namespace: JSONValue = [
      "counts": .int(total), "mount_accessors": .array(byMount), "namespace_id": try call.namespace.id.shown,
      "namespace_path": try call.namespace.path.shown,
    ]
    return .data(["by_namespace": .array(mounts.isEmpty ? [] : [namespace]), "total": .int(total)])
  }
}
