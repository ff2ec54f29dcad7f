internal import EngineAPI
internal import JSONText
internal import Primitives

extension DatabaseMount {
  /// The prefix of the usernames that all default templates generate.
  static let usernamePrefix: String = "v-"

  static let userRoutes: [Route<DatabaseMount>] = [
    Route(
      "users/{name}", outbound: [.read], fields: [Fields.name.description],
      summary: "Lists the generated users of a connection's database, with and without a lease",
      help: "After a restore, the users that are newer than the snapshot have no lease, so nothing deletes them.",
      [.read: { mount, call in try mount.users(of: call.capture("name")) }])
  ]

  private func users(of name: String) throws -> Reply {
    guard try connection(name) != nil else { throw EngineError.invalid(Self.connectionNotFound(name)) }
    let users: [String]?
    // Read the users before the leases, so that a user who is created in between does not seem to lack a lease.
    do { users = try databaseForCheck(name).generatedUsers() } catch let error as DatabaseError {
      context.probes.request(name)
      throw error.response
    }
    guard let users else { return .data(["supported": false, "leased": [], "unleased": []]) }
    let leased = StringSet(try context.leaseData("").compactMap { $0["username"]?.stringValue })
    // PostgreSQL truncates long usernames, so a lease also matches the truncated form of its username.
    let known = leased.union(leased.map(PostgreSQLUsername.truncated))
    return .data([
      "supported": true, "leased": .strings(users.filter(known.contains)),
      "unleased": .strings(users.filter { !known.contains($0) }),
    ])
  }
}
