internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// The user's data in a lease. It is sufficient to delete the user after its role or connection has changed.
struct LeasedUser: Sendable, Equatable {
  var username: String
  var role: String
  var connection: String
  var revocationStatements: [String]
  /// The id of the `CreationRecord` that the lease replaced.
  var creation: String

  init(role: RoleRecord, named name: String, username: String, creation: String) {
    self.username = username
    self.role = name
    connection = role.connection
    revocationStatements = role.revocationStatements
    self.creation = creation
  }

  var data: JSONObject {
    [
      "username": .string(username), "role": .string(role), "db_name": .string(connection),
      "revocation_statements": .strings(revocationStatements), "creation": .string(creation),
    ]
  }

  init?(_ data: JSONObject) {
    guard let username = data["username"]?.stringValue, let role = data["role"]?.stringValue else { return nil }
    self.username = username
    self.role = role
    connection = data["db_name"]?.stringValue ?? ""
    revocationStatements = data.strings("revocation_statements")
    creation = data["creation"]?.stringValue ?? ""
  }
}

extension DatabaseMount {
  static let leaseKind = "creds"

  func revoke(_ lease: LeaseRequest) throws {
    guard let user = LeasedUser(lease.internalData) else { throw EngineError.invalid("the lease contains no username") }
    // Use the role's current statements. If the role was deleted, use those of the lease.
    let role = try role(user.role)
    do {
      try database(user.connection).deleteUser(
        user.username, statements: role?.revocationStatements ?? user.revocationStatements)
    } catch let error as DatabaseError {
      // Without a lease, the cleanup finds the user by its creation record.
      if lease.issued == nil {
        creations.withLock { $0.remove(user.creation) }
        context.requestWork(context.clock.now())
      }
      throw error.leaseFailure
    }
    if lease.issued == nil { try storage.delete(Folder.creations + user.creation) }
  }

  func renew(_ lease: LeaseRequest, increment: TimeSpan) throws -> LeaseRequest {
    guard let user = LeasedUser(lease.internalData) else { throw EngineError.invalid("the lease contains no username") }
    guard let role = try role(user.role) else {
      throw EngineError.invalid("error during renew: could not find role with name \"\(user.role)\"")
    }
    var renewed = lease
    renewed.ttl = increment > .zero ? increment : role.defaultTTL
    renewed.maxTTL = role.maxTTL
    let settings = context.settings()
    var limits = EffectiveTTL.Limits(defaultTTL: settings.defaultTTL, maxTTL: settings.maxTTL)
    limits.methodMaxTTL = role.maxTTL
    let now = context.clock.now()
    // If the lease cannot be extended, the kernel refuses the renewal, and the database needs no update.
    guard let granted = EffectiveTTL.granted(renewed.ttl, within: limits, age: now - (lease.issued ?? now)) else {
      return renewed
    }
    do {
      try database(user.connection).updateUser(
        user.username, .expiration(now + granted.ttl + Self.grace), statements: role.renewStatements)
    } catch let error as DatabaseError {
      throw error.leaseFailure
    }
    return renewed
  }
}
