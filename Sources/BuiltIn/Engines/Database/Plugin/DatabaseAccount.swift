internal import Primitives

/// Identifies a user of a database server, independently of the configured connection that leads to it.
struct DatabaseAccount: Sendable {
  struct Server: Sendable, Equatable {
    fileprivate let host: String
    fileprivate let port: String

    init(host: String, port: String) {
      let host = host.lowercased()
      self.host = ["127.0.0.1", "::1"].contains(host) ? "localhost" : host
      self.port = port
    }
  }

  let servers: [Server]
  let name: String
  /// What distinguishes users with the same name: their hosts in MySQL, their database in MongoDB. An empty array
  /// matches every user with the name.
  var scopes: [String] = []

  /// What the refusal of its password is stored under.
  var identity: [String] { [name] + scopes + servers.flatMap { [$0.host, $0.port] } }

  func overlaps(_ other: DatabaseAccount) -> Bool {
    name == other.name && servers.contains(where: other.servers.contains)
      && (scopes.isEmpty || other.scopes.isEmpty || scopes.contains { other.scopes.contains($0) })
  }
}
