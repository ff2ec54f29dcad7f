internal import Primitives

/// Processes requests. Fibers of several carriers call it at the same time. It may wait for a `Latch`. Other operations
/// that may take long belong into `Blocking.run`.
package protocol HTTPHandler: Sendable {
  func handle(_ request: HTTPRequest) -> HTTPResponse

  /// The response to a request that the server refused before it was complete, or that `handle` took too long for. The
  /// body must be `.bytes`. The connection closes after it.
  func failure(_ failure: HTTPFailure, listener: Int) -> HTTPResponse

  /// Reserves the memory for a large body, before most of it is read. Nil lets the server read it at once.
  /// - Parameters:
  ///   - head: the request without its body.
  ///   - length: nil if the client has not declared it.
  ///   - wake: tells the server, from any thread, that a reservation no longer waits.
  func reserveBody(of head: HTTPRequest, length: Int?, wake: @escaping @Sendable () -> Void)
    -> (any HTTPBodyReservation)?

  /// The folder for a large body, before it is read. Nil keeps the body in memory. With a folder, only free space
  /// limits the size, and the upload may take as long as it keeps arriving. So the request must be authorised.
  func spoolFolder(for head: HTTPRequest) -> SpoolFolder?
}

extension HTTPHandler {
  package func spoolFolder(for head: HTTPRequest) -> SpoolFolder? { nil }

  package func reserveBody(
    of head: HTTPRequest, length: Int?, wake: @escaping @Sendable () -> Void
  ) -> (any HTTPBodyReservation)? { nil }
}

/// Why the server responds to a request in the place of the handler.
package enum HTTPFailure: Error, Sendable, Equatable {
  /// Not HTTP, or ambiguous: two programs could read it as different requests.
  case badRequest(String)
  case bodyTooLarge
  case headersTooLarge
  /// The client took too long to send the request.
  case timeout
  /// A transfer coding other than `chunked`.
  case notImplemented
  case unsupportedVersion
  /// The limit of unfinished requests or of streams is reached, or the handler has no memory for the body.
  case overloaded
  /// The handler has not responded within `ListenerSettings.handlerTimeout`. It still runs.
  case tooSlow

  package var status: Int {
    switch self {
    case .badRequest: 400
    case .bodyTooLarge: 413
    case .headersTooLarge: 431
    case .timeout: 408
    case .notImplemented: 501
    case .unsupportedVersion: 505
    case .overloaded, .tooSlow: 503
    }
  }
}
