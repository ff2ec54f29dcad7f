internal import EngineAPI
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// Creates and updates static roles.
extension DatabaseMount {
  func writeStaticRole(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    var reply = try Reply.written([Self.rotationStatements], call)
    if let existing = try staticRoles[name].get() {
      try rotations.claiming { try updateStaticRole(name, existing, call) }
      if call.has(StaticFields.skipImportRotation) {
        reply = Reply(
          .data(.null), warnings: reply.warnings + ["skip_import_rotation has no effect on updates"])
      }
      reply.event = Self.event("static-role-update", "static-roles/", name)
    } else {
      reply = .warnings(reply.warnings + (try createStaticRole(name, call)))
      reply.event = Self.event("static-role-create", "static-roles/", name)
    }
    return reply
  }

  private static let rotationStatements = StatementsField(
    field: StaticFields.rotationStatements, placeholders: [.name, .username, .password])

  private func createStaticRole(_ name: String, _ call: Call) throws -> [String] {
    if try storage.get(Folder.roles + name) != nil {
      throw EngineError.invalid("Role and Static Role names must be unique")
    }
    var role = try StaticRoleRecord(from: call)
    role.due = role.timing.next(after: context.clock.now())
    let connection = try connection(role.connection, forRole: name)
    if role.isSelfManaged && !connection.usesStoredPassword {
      throw EngineError.invalid("self_managed_password needs {{username}} and {{password}} in the connection_url")
    }
    role.skipsImportRotation =
      try call[StaticFields.skipImportRotation] ?? connection.skipsStaticRoleImportRotation
    if let password = try call[StaticFields.password], !password.isEmpty {
      role.password = SecretBytes(copying: password.utf8)
    }
    if !role.skipsImportRotation { return try rotateForRequest(name, creating: role) }
    var batch = WriteBatch()
    batch.put(Folder.staticRoles + name, role.encoded)
    // Delete the record of an interrupted attempt to create the role.
    batch.delete(Folder.staticRotations + name)
    try commit(batch, creating: role, named: name)
    try storage.transaction { try report(ofRole: name).set([.rotation: nil], in: &$0) }
    enqueue(name, at: role.due)
    return []
  }

  /// Commits only if the role's name and its account are free.
  func commit(_ batch: WriteBatch, creating role: StaticRoleRecord, named name: String) throws {
    var batch = batch
    batch.preconditions = [.absent(key: Folder.staticRoles + name), .absent(key: Folder.roles + name)]
    try rotations.claiming {
      try AccountOwners(self).checkIsFree(role, named: name)
      _ = try storage.commit(batch)
    }
  }

  private func updateStaticRole(_ name: String, _ existing: StaticRoleRecord, _ call: Call) throws {
    if let username = try call[StaticFields.username], username != existing.username {
      throw EngineError.invalid("cannot update static account username")
    }
    let now = context.clock.now()
    let role = try storage.transaction { transaction -> StaticRoleRecord? in
      guard var role = try staticRoles[name].get(in: &transaction) else { return nil }
      try role.update(from: call)
      if role.timing != existing.timing {
        // A period starts at the last rotation. A schedule continues with its next time.
        if case .period = role.timing {
          role.due = role.timing.next(after: role.lastRotation ?? now)
        } else {
          role.due = role.timing.next(after: now)
        }
      }
      if role.connection != existing.connection { _ = try connection(role.connection, forRole: name) }
      if role.connection != existing.connection || role.rotationStatements != existing.rotationStatements {
        try AccountOwners(self).checkIsFree(role, named: name)
      }
      staticRoles[name].put(role, in: &transaction)
      if role.password != existing.password {
        try report(ofRole: name).set([.outdated: nil, .refused: nil, .inconclusive: nil], in: &transaction)
      }
      return role
    }
    if let role { enqueue(name, at: try rotationIntents[name].exists() ? now : role.due) }
  }
}
