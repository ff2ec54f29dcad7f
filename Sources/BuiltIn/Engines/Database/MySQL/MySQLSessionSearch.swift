internal import MySQL
internal import Primitives
internal import SecretMemory

/// Ends the sessions that are certainly those of a revoked user, and waits for those that may be to show their user.
struct MySQLSessionSearch {
  private static let rights: String =
    "the connection's user needs PROCESS, and CONNECTION_ADMIN (in MariaDB: CONNECTION ADMIN)"
  private static let unknownSession: Int = 1094

  private let session: MySQLSession
  private let user: OpenSessions
  /// The sessions that may turn out to be the user's. Nil before the first look, when all may. Later ones cannot,
  /// because the user's login has ended.
  private var candidates: Set<Int64>?
  /// A session that was told to end can still be inside a routine.
  private var own: Set<Int64> = []

  /// - Parameter user: with the sessions that an earlier search has left, if only those are in question.
  init(_ session: MySQLSession, for user: OpenSessions) {
    self.session = session
    self.user = user
    candidates = user.ids.isEmpty ? nil : Set(user.ids)
  }

  /// Returns the sessions that may still be open.
  func endSessions(within timeout: TimeSpan) throws(MySQLError) -> OpenSessions? {
    var search = self
    do throws(MySQLError) {
      // Without this right, the list of sessions is simply empty.
      if try session.globalRights().isDisjoint(with: ["ALL PRIVILEGES", "PROCESS"]) {
        return user.with(user.ids, because: Self.rights)
      }
      return try user.ending(within: timeout, { () throws(MySQLError) in try search.find() }, kill)
    } catch {
      if error.isUnavailable { throw error }
      return user.with(user.ids, because: "\(Self.rights): \(error)")
    }
  }

  private func kill(_ ids: [Int64]) throws(MySQLError) -> String? {
    for id in ids {
      do throws(MySQLError) { try session.run("KILL CONNECTION \(id)") } catch {
        if error.isUnavailable { throw error }
        if error.code != Self.unknownSession { return "\(Self.rights): \(error)" }
      }
    }
    return nil
  }

  private mutating func find() throws(MySQLError) -> (own: [Int64], undecided: [Int64]) {
    let rows = try session.run(
      "SELECT ID, USER, HOST, COMMAND FROM information_schema.PROCESSLIST WHERE ID <> CONNECTION_ID() ORDER BY ID")
    let processes = rows.compactMap { row -> MySQLProcess? in
      guard row.count == 4, let id = row[0].flatMap({ Int64($0) }) else { return nil }
      return MySQLProcess(id: id, user: row[1] ?? "", host: row[2] ?? "", command: row[3] ?? "")
    }.filter { $0.user == user.username || own.contains($0.id) || candidates?.contains($0.id) != false }
    let trueUsers = processes.allSatisfy { $0.command == "Sleep" } ? [:] : try trueUsers()
    var undecided: [Int64] = []
    // Many sessions show the same account.
    var definers: [(account: MySQLProcess.Account, mayBe: Bool)] = []
    for process in processes where !own.contains(process.id) {
      var owner: MySQLProcess.Owner? = trueUsers[process.id].map { $0 == user.username ? .revokedUser : .somebodyElse }
      if owner == nil {
        owner = try process.owner(revoking: user.username) { (accounts) throws(MySQLError) in
          guard let shown = accounts.last else { return true }
          if let known = definers.first(where: { $0.account == shown }) { return known.mayBe }
          let mayBe = try mayBeDefiner(accounts)
          definers.append((shown, mayBe))
          return mayBe
        }
      }
      if owner == .revokedUser { own.insert(process.id) }
      if owner == .undecided { undecided.append(process.id) }
    }
    candidates = Set(undecided)
    return (processes.map(\.id).filter(own.contains), undecided)
  }

  /// The users who have logged in, by session. Empty if the performance schema is off, as in MariaDB by default.
  private func trueUsers() throws(MySQLError) -> [Int64: String] {
    var users: [Int64: String] = [:]
    for row in try attempt("SELECT PROCESSLIST_ID, PROCESSLIST_USER FROM performance_schema.threads") ?? []
    where row.count == 2 {
      if let id = row[0].flatMap({ Int64($0) }) { users[id] = row[1] }
    }
    return users
  }

  /// Any account of another user may have defined a routine that the engine cannot see. The revoked user has its
  /// privileges from the engine, so the engine sees what it has defined.
  private func mayBeDefiner(_ accounts: [MySQLProcess.Account]) throws(MySQLError) -> Bool {
    guard let name = accounts.first?.user else { return true }
    let values = PlaceholderValues(dialect: .mySQL, name: name)
    var hosts: [String]? = []
    if name == user.username {
      let definers = ["ROUTINES", "TRIGGERS", "EVENTS", "VIEWS"].map {
        "SELECT SUBSTRING_INDEX(DEFINER, '@', -1) FROM information_schema.\($0) "
          + "WHERE LEFT(DEFINER, CHAR_LENGTH('{{name}}@')) = '{{name}}@'"
      }
      for query in definers {
        guard let rows = try attempt(query, values) else { return true }
        hosts? += rows.compactMap { $0.first ?? nil }
      }
    } else {
      hosts = try session.hosts(of: values)
    }
    return hosts?.contains { accounts.contains(MySQLProcess.Account(user: name, host: $0)) } ?? true
  }

  /// Nil if the server refuses the query.
  private func attempt(_ query: String, _ values: PlaceholderValues? = nil) throws(MySQLError) -> MySQLConnection.Rows?
  {
    do throws(MySQLError) { return try session.run(query, values) } catch {
      if error.isUnavailable { throw error }
      return nil
    }
  }
}
