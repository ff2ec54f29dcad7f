internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory

/// What a mount does differently for the connections whose plugin is a registered program.
extension DatabaseMount {
  func isExternal(_ connection: String) throws -> Bool {
    try connections[connection].get().flatMap(type)?.isExternal ?? false
  }

  /// Gives a connection that is being written the version of its plugin, so that a later one does not replace it.
  func selectVersion(of record: inout ConnectionRecord) {
    guard type(record)?.isExternal == true,
      let version = context.databases?.version(of: record.pluginName, requested: record.pluginVersion)
    else { return }
    record.pluginVersion = version
  }

  /// Nothing can clean up after an interrupted creation, because the user's name is known only afterwards.
  func issue(
    _ call: Call, role: DatabaseRoleRecord, in connection: ConnectionRecord, by plugin: ExternalPlugin,
    until end: Timestamp
  ) throws -> Reply {
    guard case .password(let policy) = role.credential else { throw CredentialType.unsupported(role.credential.type) }
    let password = try newPassword(policy: policy, connection: connection)
    let subject = UsernameSubject(
      displayName: call.principal?.displayName ?? "", roleName: call.capture("name"), now: call.now)
    let operation = try context.databases?.beginCreation(path: call.path)
    let username: String
    do {
      username = try externalCreations.run(in: role.connection, clock: context.clock) {
        // An earlier deletion has not seen this creation.
        guard try connections[role.connection].exists() else {
          throw DatabaseError(Self.connectionNotFound(role.connection))
        }
        return try plugin.createUser(for: subject, password: password, expiration: end, role: role)
      }
    } catch {
      let wasInterrupted = (error as? DatabaseError).map { $0.isPluginDown && $0.isOutcomeUnknown } ?? false
      if !wasInterrupted { operation?.settle() }
      operation?.end()
      throw error
    }
    let user = LeasedUser(
      username: username, role: subject.roleName, connection: role.connection,
      revocationStatements: role.revocationStatements, isOwn: true)
    var reply = reply(DatabaseCredential(username: username, password: password), for: user, role: role)
    reply.lease?.needsWaitingClient = true
    reply.pluginOperation = operation
    return reply
  }

  /// Makes a planned stop wait until the new password is stored. Nil for a built-in database.
  /// - Throws: 503 during such a stop.
  func beginRotation(on connection: ConnectionRecord) throws(EngineError) -> PluginCalls.Ticket? {
    guard type(connection)?.isExternal == true else { return nil }
    return try context.pluginCalls.beginOperation()
  }

  func pluginProblems() throws -> [EngineProblem] {
    let failures = databases.all.compactMap { name, database in
      (database as? ExternalPlugin)?.failure.map { EngineProblem(.plugin, of: "config/" + name, error: $0) }
    }
    return try failures + (context.databases?.problems() ?? [])
  }
}

extension ConnectionRecord {
  /// Replaces the plugin's own fields, and keeps the secret ones apart.
  mutating func setPluginFields(_ fields: JSONObject) {
    details = [:]
    for member in fields.sorted.members {
      guard Self.secretNames.contains(member.name) else {
        details[member.name] = member.value
        continue
      }
      secrets[member.name] = member.value.stringValue.map { SecretBytes(copying: $0.utf8) } ?? secrets[member.name]
    }
  }
}
