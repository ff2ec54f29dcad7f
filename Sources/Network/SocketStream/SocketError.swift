internal import Primitives

/// Why a connection could not be opened or used. The description never contains what was sent.
package struct SocketError: Error, Sendable, Equatable, CustomStringConvertible {
  package enum Kind: Sendable, Equatable {
    case unreachable
    case timeout
    /// The other side ended the connection.
    case closed
    /// The certificate is not trusted, or there is no encryption that both sides accept.
    case tls
    /// A setting is invalid. Nothing was sent.
    case usage
  }

  package let kind: Kind
  package let description: String

  package init(_ kind: Kind, _ description: String) {
    self.kind = kind
    self.description = description
  }

  /// - Parameter code: a value of `errno`.
  init(_ kind: Kind, code: Int32) { self.init(kind, SystemError.text(code)) }

  static let connectTimeout = SocketError(.timeout, "no connection within the time limit")
  static let timeout = SocketError(.timeout, "timeout: the server does not respond")
}
