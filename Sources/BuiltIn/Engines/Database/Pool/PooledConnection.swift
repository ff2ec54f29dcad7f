internal import Primitives

/// A connection that a `ConnectionPool` can keep for the next caller.
protocol PooledConnection: Sendable {
  associatedtype Failure: Error

  /// False after an error of the connection or a timeout.
  var isUsable: Bool { get }
  /// Whether the connection has no unfinished work, such as an open transaction.
  var isIdle: Bool { get }
  /// Whether the server closed the connection while it was idle.
  var isClosedByServer: Bool { get }

  /// The error for a caller that gets no connection in time.
  static func timeout(_ message: String) -> Failure

  /// Whether the server has answered a login with a refusal. A broken connection is none.
  static func refusesPassword(_ error: Failure) -> Bool
}
