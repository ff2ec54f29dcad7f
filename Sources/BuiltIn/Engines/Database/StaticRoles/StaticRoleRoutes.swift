internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

extension DatabaseMount {
  enum StaticFields {
    static let username = Field.string(
      "username",
      """
      An existing user of the database. A new role needs it, and it cannot be changed. The connection's user must be \
      allowed to change its password, unless the role has `self_managed_password`.
      """)
    static let password = Field.string(
      "password", "The user's current password, for a role that does not rotate it at once.", secret: true
    ).asFreeText
    static let selfManagedPassword = Field.string(
      "self_managed_password", "The user's current password. Rotations log in with it as this user.",
      secret: true)
    static let rotationStatements = Fields.statements(
      "rotation_statements",
      """
      Statements that change the password: {{name}}, {{password}}. By default `ALTER ROLE "{{name}}" WITH \
      PASSWORD '{{password}}'` for PostgreSQL, and `ALTER USER '{{name}}'@'%' IDENTIFIED BY '{{password}}'` for \
      MySQL.
      """)
    static let skipImportRotation = Field.bool(
      "skip_import_rotation", "Whether the user keeps its current password when the role is created.")
  }

  /// How long a request waits for another that changes the same role.
  private static let timeout = TimeSpan.seconds(30)

  static let staticRoleRoutes: [Route<DatabaseMount>] = [
    Route("static-roles/", summary: "The names of all static roles").listing(\.staticRoles),
    Route(
      "static-roles/{name}", outbound: [.update, .delete],
      fields: [
        Fields.name.description, StaticFields.password.description, StaticFields.skipImportRotation.description,
      ],
      summary: "A static role: an existing database user whose password is rotated",
      help: """
        The password is rotated when the role is created, unless skip_import_rotation is set, and then after each \
        rotation_period or by the rotation_schedule. Deleting the role leaves the user as it is.
        """,
      [
        .update: { mount, call in try mount.exclusively(call) { try mount.writeStaticRole(call) } },
        .delete: { mount, call in try mount.exclusively(call) { try mount.deleteStaticRole(call.capture("name")) } },
      ]
    ).storing(\.staticRoles),
    Route(
      "static-creds/{name}", fields: [Fields.name.description], summary: "The current password of a static role",
      [.read: { mount, call in try mount.readStaticCredentials(call) }]),
    Route(
      "rotate-role/{name}", traits: .changesData, outbound: [.update], fields: [Fields.name.description],
      summary: "Rotates the password of a static role now",
      [.update: { mount, call in try mount.exclusively(call) { try mount.rotateNow(call.capture("name")) } }]),
  ]

  private func exclusively(_ call: Call, _ body: () throws -> Reply) throws -> Reply {
    guard let reply = try rotations.withExclusiveAccess(to: call.capture("name"), timeout: Self.timeout, body) else {
      throw EngineError.list(status: 503, ["another request is changing this role; try again"])
    }
    return reply
  }

  private func deleteStaticRole(_ name: String) throws -> Reply {
    try storage.transaction { transaction in
      transaction.delete(Folder.staticRoles + name)
      transaction.delete(Folder.staticRotations + name)
      report(ofRole: name).delete(in: &transaction)
    }
    rotations.conflicts.invalidate()
    rotations.queue.withLock { $0.cancel(name) }
    restored.settle(name)
    return .none.reporting(Self.event("static-role-delete", "static-roles/", name))
  }

  private func readStaticCredentials(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    try restored.requireWorking(name, of: self)
    guard let role = try staticRoles[name].get() else { throw EngineError.invalid("unknown role: \(name)") }
    _ = try connection(role.connection, forRole: name)
    return .data(role.credentials(now: call.now))
      .reporting(Self.event("static-creds-create", "static-creds/", name, isModified: false))
  }

  private func rotateNow(_ name: String) throws -> Reply {
    guard try staticRoles[name].get() != nil else { throw EngineError.invalid("no static role found for role name") }
    return .warnings(try rotateForRequest(name))
  }

  /// Rotates the password for a request, and converts errors to responses.
  func rotateForRequest(_ name: String, creating newRole: StaticRoleRecord? = nil) throws -> [String] {
    try context.refuseWhilePaused()
    do { return try rotate(name, creating: newRole) } catch let failure as RotationFailure {
      if let connection = try newRole?.connection ?? system(ofRole: name) { context.probes.noteFailure(connection) }
      let message = "error setting credentials: \(failure.message)"
      if failure.needsRetry {
        rotations.scheduleRetry(name, context)
        throw EngineError.list(
          status: 500,
          [
            "unable to finish rotating credentials; retries will continue in the background but it is also safe to retry "
              + "manually: \(message)"
          ])
      }
      throw EngineError.list(status: 500, [message])
    } catch let error as StoreError {
      rotations.scheduleRetry(name, context)
      throw error
    }
  }
}
