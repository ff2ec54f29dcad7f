internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

extension SSHMount {
  static let roleRoutes: [Route<SSHMount>] = [
    Route(
      "roles/", fields: ListPage.fields, summary: "List the roles",
      [.list: { engine, call in try engine.listRoles(call) }]),
    Route(
      "roles/{role:any}", traits: .replacesObject, fields: SSHRole.fields, summary: "Read, write and delete a role",
      help: "A write replaces the complete role. Fields that the request does not contain get their defaults.",
      [
        .read: { engine, call in try engine.role(named: roleName(call)).map { .data($0.responseFields) } ?? .none },
        .update: { engine, call in try engine.writeRole(call) },
        .delete: { engine, call in try engine.deleteRole(call) },
      ]
    ).refusing(contradictionsOf: RoleRequest.self).reporting(in: { try $0.zeroAddressRoles() }) { engine, name in
      guard try engine.zeroAddressRoles().contains(name) else { return [] }
      return try engine.role(named: name)?.contradictions(asZeroAddressRole: name) ?? []
    },
    Route(
      "tidy/dynamic-keys", summary: "Delete the keys of roles of type dynamic, which are no longer supported",
      [.delete: { _, _ in .data(["message": "Removed 0 of 0 host keys."]) }]),
  ]

  /// The name of the role in the path. It consists of letters, digits, `_`, `-`, `.` and `@`. The first and the last
  /// character are letters, digits or `_`.
  static func roleName(_ call: Call) throws(EngineError) -> String {
    let name = call.capture("role")
    func isWordCharacter(_ c: UInt8) -> Bool { c.isASCIIAlphanumeric || c == UInt8(ascii: "_") }
    guard let first = name.utf8.first, let last = name.utf8.last, isWordCharacter(first), isWordCharacter(last),
      name.utf8.count <= 256, name.utf8.allSatisfy({ isWordCharacter($0) || "-.@".utf8.contains($0) })
    else { throw .unsupportedPath }
    return name
  }

  func role(named name: String) throws -> SSHRole? {
    try storage.get(Self.roleKey(name)).map { try SSHRole($0.bytes) }
  }

  private func listRoles(_ call: Call) throws -> Reply {
    let names = try ListPage(call).names(Self.roles, in: storage)
    let info = try names.compactMap { name in
      try role(named: name).map { (name, ["key_type": .string($0.kind)] as JSONValue) }
    }
    return .keys(names, info: JSONObject(info)).filtered()
  }

  private func writeRole(_ call: Call) throws -> Reply {
    let name = try Self.roleName(call)
    let role = try SSHRole(from: call)
    _ = try RoleRequest(from: call)
    // A write also repairs a damaged role.
    let stored = try storage.get(Self.roleKey(name)).flatMap { try? SSHRole($0.bytes) }
    if try zeroAddressRoles().contains(name) {
      try call.refuse(
        role.contradictions(asZeroAddressRole: name), unlessAmong: stored?.contradictions(asZeroAddressRole: name) ?? []
      )
    }
    // The other type has other fields, which nobody has chosen.
    let old = stored?.kind == role.kind ? stored?.responseFields : nil
    try call.noteResets(among: SSHRole.fields, from: old, to: role.responseFields)
    try storage.put(Self.roleKey(name), role.encoded)
    return .none
  }

  private func deleteRole(_ call: Call) throws -> Reply {
    let name = try Self.roleName(call)
    try storage.transaction { transaction in
      transaction.delete(Self.roleKey(name))
      // A new role with the same name must not inherit this permission.
      let roles = try Self.zeroAddressRoles(try transaction.get(Self.zeroAddressKey))
      if roles.contains(name) {
        transaction.put(Self.zeroAddressKey, JSONText(.strings(roles.filter { $0 != name })).bytes)
      }
    }
    return .none
  }
}
