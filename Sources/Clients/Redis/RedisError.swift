internal import Primitives

/// Why a Redis command failed. Messages never contain a command's arguments, unless the server quotes them.
package struct RedisError: Error, Sendable, Equatable, CustomStringConvertible {
  package enum Kind: Sendable, Equatable {
    /// The connection could not be opened or broke. The outcome of the command is unknown.
    case connection
    /// The server refused the command. Nothing has changed.
    case server
  }

  package let kind: Kind
  package let description: String

  package init(_ kind: Kind, _ description: String) {
    self.kind = kind
    self.description = description
  }

  /// The first word of the server's message, such as `WRONGPASS` or `LOADING`. Empty for other errors.
  package var code: String { kind == .server ? description.split(separator: " ").first.map(String.init) ?? "" : "" }

  /// The server is starting, busy or a part of a cluster that is not complete.
  package var isBusy: Bool {
    ["LOADING", "BUSY", "MASTERDOWN", "CLUSTERDOWN", "TRYAGAIN", "READONLY"].contains(code)
      || description.hasPrefix("ERR max number of clients")
  }

  static let invalidReply = RedisError(.connection, "the server does not speak Redis's protocol")
}
