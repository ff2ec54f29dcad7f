internal import EngineAPI
internal import LoginChecks
internal import Primitives
internal import StorageAPI

extension AppRoleMethod {
  static let checkRoute = Route<AppRoleMethod>(
    CheckRoute.path,
    fields: [
      CheckRoute.role.description.asIdentifier, AppRoleFields.roleID.description.asIdentifier,
      AppRoleFields.secretID.description.asIdentifier, CheckRoute.addressDescription,
    ],
    summary: "Check why a program cannot log in", help: "Nothing is changed, and no use of the SecretID is counted.",
    otherPaths: { _, call in try call[CheckRoute.role].map { ["role/" + $0.lowercased()] } ?? [] },
    [.update: { engine, call in try engine.check(call) }])

  private func check(_ call: Call) throws -> Reply {
    let name = try (call[CheckRoute.role] ?? "").lowercased()
    let roleID = try call[AppRoleFields.roleID] ?? ""
    if name.isEmpty && roleID.isEmpty { throw EngineError.invalid("missing role or role_id") }
    let owner = try roleID.isEmpty ? nil : storage.get(Self.roleIDKey(digest(roleID)))?.bytes
    let ownerName = owner.map { String(decoding: $0, as: UTF8.self) }
    var findings: [Finding] = []
    if !roleID.isEmpty {
      findings.append(
        Finding(
          "RoleID", ownerName != nil && (name.isEmpty || ownerName == name),
          expected: name.isEmpty ? "of a role" : "of the role \(name)",
          found: ownerName.map { "of the role \($0)" } ?? "unknown"))
    }
    let roleName = name.isEmpty ? ownerName ?? "" : name
    let role = try roleName.isEmpty ? nil : roles[roleName].get()
    if !roleName.isEmpty {
      findings.append(Finding("role", role != nil, expected: roleName, found: role == nil ? "no such role" : "exists"))
    }
    if let role { findings += try self.findings(role, call) }
    return CheckRoute.reply(findings, lockoutName: roleID.isEmpty ? nil : roleID, accessor: context.accessor)
  }

  private func findings(_ role: AppRoleRecord, _ call: Call) throws -> [Finding] {
    let address = try CheckRoute.address(call)
    func admits(_ name: String, _ blocks: [String]) -> Finding {
      .address(name, address, in: blocks.compactMap { AddressBlock($0) })
    }
    let byRole = admits("client address", role.secretIDBlocks)
    let expected = role.bindsSecretID ? "one that is valid" : "not needed"
    let text = try call[AppRoleFields.secretID] ?? ""
    if !role.bindsSecretID || text.isEmpty {
      let found = role.bindsSecretID ? "none: repeat the check with secret_id" : "not compared"
      return [byRole, Finding("SecretID", .skipped, expected: expected, found: found)]
    }
    guard let secretID = try secretID(digest: digest(secretID: text, of: role), of: role, now: call.now) else {
      return [byRole, Finding("SecretID", .failed, expected: expected, found: "unknown, expired or used up")]
    }
    let end = secretID.expires.map { "expires at \($0.rfc3339)" } ?? "does not expire"
    let uses = secretID.usesLeft == 0 ? "any number of uses" : "uses left: \(secretID.usesLeft)"
    return [
      byRole, Finding("SecretID", .ok, expected: expected, found: "\(end), \(uses)"),
      admits("address for the SecretID", secretID.blocks),
    ]
  }
}
