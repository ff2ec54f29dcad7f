internal import CMongoDB
internal import Primitives

/// Why a MongoDB command failed. Messages come from the server or libmongoc and contain no passwords.
package struct MongoDBError: Error, Sendable, Equatable, CustomStringConvertible {
  package enum Kind: Sendable, Equatable {
    /// The library is missing, or a setting or the command is invalid. Nothing was sent.
    case usage
    /// No server could be reached. The command was not sent.
    case unreachable
    case loginRefused
    /// The connection broke. The outcome of the command is unknown.
    case broken
    /// The server refused the command.
    case refused(code: Int)
    /// The server executed the command, but not as durably as requested.
    case notReplicated
  }

  package let kind: Kind
  package let description: String

  package init(_ kind: Kind, _ description: String) {
    self.kind = kind
    self.description = description
  }

  init(_ error: coffer_mongodb_error) {
    var error = error
    let message = withUnsafeBytes(of: &error.message) { bytes in
      String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
    }
    let kind: Kind =
      switch Int(error.kind) {
      case Int(coffer_mongodb_usage), Int(coffer_mongodb_forbidden): .usage
      case Int(coffer_mongodb_unreachable): .unreachable
      case Int(coffer_mongodb_login_refused): Self.isOfTransport(message) ? .unreachable : .loginRefused
      case Int(coffer_mongodb_refused): .refused(code: Int(error.code))
      case Int(coffer_mongodb_not_replicated): .notReplicated
      default: .broken
      }
    self.init(kind, Int(error.kind) == Int(coffer_mongodb_forbidden) ? OutboundAccess.refusal(of: message) : message)
  }

  /// libmongoc gives every failed login the same domain and code, even if the connection broke. Only the beginning that
  /// the library itself puts on errors of the transport tells those from a server's response.
  private static func isOfTransport(_ message: String) -> Bool { message.hasPrefix("Failed to send \"") }

  /// The server's error code. 0 for other errors.
  package var code: Int { if case .refused(let code) = kind { code } else { 0 } }
}
