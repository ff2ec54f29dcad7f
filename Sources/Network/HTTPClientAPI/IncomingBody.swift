internal import Primitives

/// The body of a response that is still arriving. Reading it never waits, so it needs no thread or fiber. Releasing it
/// ends the transfer.
package protocol IncomingBody: Sendable {
  /// Sets the function that tells, from any thread, that `next` has news. The function must not wait.
  func start(wake: @escaping @Sendable () -> Void)

  func next() -> IncomingBodyStep
}

package enum IncomingBodyStep: Sendable {
  case bytes([UInt8])
  /// Nothing more has arrived yet.
  case pending
  /// The body has ended, with an error unless it is complete.
  case end(HTTPClientError?)
}
