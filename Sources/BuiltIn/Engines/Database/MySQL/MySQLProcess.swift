internal import MySQL
internal import Primitives

/// A row of `information_schema.PROCESSLIST`.
///
/// While a session runs a procedure, function, trigger or event, the row shows the account of the routine's definer
/// instead of the session's user and address. So the name in it is not an identity.
struct MySQLProcess {
  /// An account as `mysql.user` and the definers of routines have it.
  struct Account: Equatable {
    let user: String
    let host: String

    static func == (left: Account, right: Account) -> Bool {
      left.user == right.user && left.host.lowercased() == right.host.lowercased()
    }
  }

  enum Owner { case revokedUser, somebodyElse, undecided }

  /// The commands with which a client can enter a routine. Replication and the scheduler have others.
  private static let clientCommands: StringSet = ["Query", "Execute", "Fetch", "Bulk_execute", "Killed"]

  let id: Int64
  let user: String
  /// With the client's port, unless it uses a Unix socket.
  let host: String
  let command: String

  /// The accounts that the row may show. The end of an IPv6 address looks like a port.
  var shownAccounts: [Account] {
    let withoutPort = host.utf8.lastIndex(of: UInt8(ascii: ":")).map { String(host[..<$0]) }
    return [host, withoutPort].compactMap(\.self).map { Account(user: user, host: $0) }
  }

  /// Decides whose session it is.
  /// - Parameter mayBeDefiner: whether a routine may run as one of these accounts.
  func owner(revoking name: String, mayBeDefiner: ([Account]) throws(MySQLError) -> Bool) throws(MySQLError) -> Owner {
    let shown: Owner = user == name ? .revokedUser : .somebodyElse
    if command == "Sleep" || shown == .somebodyElse && !Self.clientCommands.contains(command) { return shown }
    // Only an account has a pattern for its host, and only a role has none.
    let showsAccount = shownAccounts.contains { $0.host.isEmpty } || host.utf8.contains { "%/".utf8.contains($0) }
    if showsAccount { return .undecided }
    return try mayBeDefiner(shownAccounts) ? .undecided : shown
  }
}
