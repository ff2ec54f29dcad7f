internal import Primitives

/// The counters and the current state of a server.
package struct ServerStatistics: Sendable, Equatable {
  package var openConnections = 0
  package var acceptedConnections: UInt64 = 0
  /// Connections that were closed at once because the limit was reached.
  package var refusedConnections: UInt64 = 0
  /// Requests that the handler got.
  package var requests: UInt64 = 0
  /// Requests that got the response of `HTTPHandler.failure`.
  package var failures: UInt64 = 0
  /// All fibers, and those that process a request now.
  package var workers = 0
  package var busyWorkers = 0
  /// Running streamed responses.
  package var streams = 0
  /// Bytes of unfinished requests and unsent responses.
  package var bufferedBytes = 0

  package init() {}
}
