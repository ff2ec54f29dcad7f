internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

extension DatabaseMount {
  var connections: StoredCollection<ConnectionRecord> { StoredCollection(storage, Folder.connections) }

  static let connectionRoutes: [Route<DatabaseMount>] = [
    Route("config/", summary: "The names of all connections").listing(\.connections),
    Route(
      "config/{name}", traits: .pluginFields, outbound: [.update], fields: [Fields.name.description] + DriverFields.all,
      summary: "A connection to a database",
      help: """
        A write changes only the fields that it names. All other fields belong to the plugin: connection_url, \
        username, password, username_template and so on. A deleted connection issues and renews nothing, but its \
        login is kept for revocations until its last lease has ended. A new connection of that name takes over the \
        leases.
        """,
      [
        .read: { mount, call in try mount.readConnection(call) },
        .update: { mount, call in try mount.writeConnection(call) },
        .delete: { mount, call in try mount.deleteConnection(call) },
      ]
    ).storing(\.connections),
    Route(
      "reset/{name}", fields: [Fields.name.description],
      summary: "Closes a connection. The next use opens it again",
      help: "It also clears the connection's warning about open sessions.",
      [.update: { mount, call in try mount.resetConnection(call) }]),
    Route(
      "reload/{plugin_name}", fields: [Fields.pluginName.description],
      summary: "Closes all connections of a plugin. The next use opens them again",
      [.update: { mount, call in try mount.reloadPlugin(call) }]),
  ]

  private func readConnection(_ call: Call) throws -> Reply {
    guard let (record, _) = try connection(call.capture("name")) else { return .none }
    return .data(record.responseData(urlFormat(record)))
  }

  private func resetConnection(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    guard try connection(name) != nil else { throw EngineError.list(status: 400, [Self.connectionNotFound(name)]) }
    try storage.transaction { transaction in
      transaction.delete(watchedSessions[name].key)
      try report(ofConnection: name).set([.sessions: nil], in: &transaction)
    }
    databases.close(name)
    try permitOneLogin(to: name)
    return .none.reporting(Self.event("reset", "reset/", name, dataFolder: "config/", isModified: false))
  }

  private func reloadPlugin(_ call: Call) throws -> Reply {
    let plugin = call.capture("plugin_name")
    let names = try storage.list(Folder.connections).filter { try connection($0)?.record.pluginName == plugin }
    let deleted = try deletedConnections.names().filter { try deletedConnections[$0].get()?.pluginName == plugin }
    for name in names + deleted { databases.close(name) }
    return .data(["connections": .strings(names), "count": .int(names.count)])
      .reporting(Self.event("reload", "reload/", plugin, isModified: false))
  }

  // MARK: Writing

  private func writeConnection(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    let existing = try connection(name)
    var record = existing?.record ?? ConnectionRecord()
    try ConnectionRecord.schema.update(&record, from: call, isNew: false)
    if record.builtInType != nil {
      // A connection stores unknown fields, too, and tools repeat them.
      let new = call.fields.members.filter { existing?.record.details[$0.name] == nil }
      let repeated = call.fields.names.filter { existing?.record.details[$0] != nil }
      let known = (ConnectionRecord.fields + DriverFields.all).map(\.name).filter { !repeated.contains($0) }
      try call.refuseMisspelt(JSONObject(members: new), among: known)
    }
    if record.pluginName != existing?.record.pluginName, call.fields["plugin_version"] == nil {
      record.pluginVersion = ""
    }
    selectVersion(of: &record)
    if let url = record.details["connection_url"], url != existing?.record.details["connection_url"],
      urlFormat(record).hasMaskedPassword(url.stringValue ?? "")
    {
      throw EngineError.invalid(
        "connection_url has \(MaskedURL.mask) as its password, which is what a read shows in place of the real one: "
          + "write the real password or {{password}}, or omit connection_url to keep it"
      ).concerning("connection_url")
    }
    if record.builtInType?.usesOneStatement == true, existing?.record.builtInType?.usesOneStatement != true {
      // Roles can be written before their connection.
      for role in try roles.names().compactMap({ try roles[$0].get() }) where role.connection == name {
        try call.refuse(contradictions(of: role, on: record))
      }
    }

    let account: DatabaseAccount
    do {
      let database = try open(record)
      defer { database.close() }
      // After the plugin's own errors, and before it connects.
      try record.check(replacing: existing?.record, in: call)
      account = database.ownAccount
      if call.fields["username_template"] != nil {
        try (database as? any BuiltInDatabaseDriver)?.checkUsernameTemplate()
      }
      if let plugin = database as? ExternalPlugin {
        record.setPluginFields(try plugin.initialize(verify: record.isVerified))
      } else if record.isVerified {
        do throws(DatabaseError) { try database.verify() } catch {
          let step = type(record)?.verificationError ?? "error verifying connection"
          throw EngineError.invalid("error creating database object: \(step): \(error.message)")
            .because(error.message).concerning(error.field ?? "connection_url")
        }
      }
    } catch let error as DatabaseError {
      throw EngineError.invalid("error creating database object: " + error.message)
    }

    let takeover = existing == nil ? try takeoverWarnings(of: name, by: account) : []
    var batch = WriteBatch()
    batch.put(Folder.connections + name, record.encoded)
    // An interrupted rotation of the previous password is obsolete once the operator sets a new one.
    let replacesPassword = existing == nil || call.fields["password"] != nil
    if replacesPassword { batch.delete(Folder.rootRotations + name) }
    // A new connection takes over the leases of a deleted one.
    if existing == nil { batch.delete(deletedConnections[name].key) }
    // Of two concurrent writes, one fails: it was computed from a record that the other one has replaced.
    let key = Folder.connections + name
    batch.preconditions = [existing.map { .unchanged(key: key, since: $0.stored.index) } ?? .absent(key: key)]
    func commit() throws {
      try rotations.claiming {
        try checkIsFree(account, forConnection: name)
        _ = try storage.commit(batch)
      }
    }
    let changesLogin = replacesPassword || record.rootUsername != existing?.record.rootUsername
    if changesLogin { try betweenRootRotations(of: name, commit) } else { try commit() }
    if replacesPassword {
      try storage.transaction { try report(ofConnection: name).set([.rotation: nil], in: &$0) }
    }
    // Nothing else would end a warning that names no sessions.
    try storage.transaction { try report(ofConnection: name).set([.sessions: nil], in: &$0) }
    if try watchedSessions[name].exists() { sessionRounds.requestSoon() }
    if try savedUsers[name].exists() { saveRounds.requestSoon() }
    if record.isVerified || call.fields["password"] != nil { try brake(record).clear() }
    databases.close(name)
    let event = Self.event("config-write", "config/", name)
    let isExternal = type(record)?.isExternal == true
    var reply = try Reply.written(isExternal ? [] : [Self.rootRotationStatements], call, notes: takeover)
    if record.urlContainsPassword(urlFormat(record)) {
      let warning =
        "Password found in connection_url, use a templated url to enable root rotation and prevent read access to "
        + "password information."
      reply = Reply(.data(.null), warnings: reply.warnings + [warning])
    }
    reply.usesAllFields = isExternal
    return reply.reporting(event)
  }

  /// A connection that has the account already can still be repaired.
  private func checkIsFree(_ account: DatabaseAccount, forConnection name: String) throws {
    guard try !staticRoles.names(limit: 1).isEmpty, (try? database(name))?.ownAccount.overlaps(account) != true,
      let text = try AccountOwners(self).rival(for: account)
    else { return }
    throw EngineError.invalid(text + ", whose next rotation would lock this connection out")
  }

  private static let rootRotationStatements = StatementsField(
    field: Fields.rootRotationStatements, placeholders: [.name, .username, .password])
}
