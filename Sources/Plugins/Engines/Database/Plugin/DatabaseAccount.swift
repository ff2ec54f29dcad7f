internal import Primitives

/// A user of a database server, whichever connection leads to it.
struct DatabaseAccount: Sendable {
  struct Server: Sendable, Equatable {
    private let host: String
    private let port: String

    init(host: String, port: String) {
      let host = host.lowercased()
      self.host = ["127.0.0.1", "::1"].contains(host) ? "localhost" : host
      self.port = port
    }
  }

  let servers: [Server]
  let name: String
  /// What tells users of one name apart: hosts in MySQL, the database in MongoDB. Empty for all of them.
  var scopes: [String] = []

  func overlaps(_ other: DatabaseAccount) -> Bool {
    name == other.name && servers.contains(where: other.servers.contains)
      && (scopes.isEmpty || other.scopes.isEmpty || scopes.contains { other.scopes.contains($0) })
  }
}
