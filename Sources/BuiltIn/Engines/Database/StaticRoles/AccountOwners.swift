internal import EngineAPI
internal import Primitives
internal import StorageAPI

/// An index of which connections and static roles of a mount use which database accounts. It detects shared accounts,
/// because a password rotation by one role or connection would lock out the others.
struct AccountOwners {
  private var databases: StringMap<any DatabasePlugin> = [:]
  /// The accounts that deleted connections need for their leases.
  private var kept: StringMap<DatabaseAccount> = [:]
  /// The static roles with their accounts, keyed by the account's username.
  private var roles: StringMap<[(name: String, account: DatabaseAccount)]> = [:]

  /// Builds the index from the mount's storage. A damaged connection or role is skipped here, and reported when it is
  /// used.
  init(_ mount: DatabaseMount) throws {
    for name in try mount.connections.names() { databases[name] = try? mount.database(name) }
    for name in try mount.deletedConnections.names() { kept[name] = try? mount.databaseOfLeases(name).ownAccount }
    let unfinished: StoredCollection<RotationIntent> = mount.rotationIntents
    for name in StringSet(try mount.staticRoles.names() + unfinished.names()).sorted() {
      do {
        guard let role = try mount.staticRoles[name].get() ?? unfinished[name].get()?.role,
          let account = account(of: role)
        else { continue }
        roles[account.name, default: []].append((name, account))
      } catch StoreError.damaged {}
    }
  }

  static func dependency(of connection: String, on user: String) -> String {
    "the connection \"\(connection)\" logs in as \"\(user)\", so only rotate-root/\(connection) can change its password"
  }

  var conflicts: [EngineProblem] {
    roles.values.flatMap(\.self).sorted { $0.name < $1.name }.compactMap { name, account in
      conflict(name, account).map { EngineProblem(.conflict, of: name, error: $0) }
    }
  }

  func checkIsFree(_ role: StaticRoleRecord, named name: String) throws(EngineError) {
    if let account = account(of: role), let text = conflict(name, account) { throw .invalid(text) }
  }

  func rival(for account: DatabaseAccount, except name: String = "") -> String? {
    roles[account.name]?.first { $0.name != name && $0.account.overlaps(account) }.map {
      "\"\(account.name)\" is already managed by the static role \"\($0.name)\""
    }
  }

  private func account(of role: StaticRoleRecord) -> DatabaseAccount? {
    databases[role.connection]?.account(role.username, statements: role.rotationStatements)
  }

  private func conflict(_ name: String, _ account: DatabaseAccount) -> String? {
    if let deleted = kept.filter({ $0.value.overlaps(account) }).keys.min() {
      return "the deleted connection \"\(deleted)\" logs in as \"\(account.name)\" until its last lease has ended"
    }
    let connection: String? = databases.filter { $0.value.ownAccount.overlaps(account) }.keys.sorted().first
    return connection.map { Self.dependency(of: $0, on: account.name) } ?? rival(for: account, except: name)
  }
}
