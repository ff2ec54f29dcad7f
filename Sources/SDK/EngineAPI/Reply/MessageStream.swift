package import Primitives

/// A response that consists of messages over time, such as events. The client stays connected. Between two messages,
/// the stream occupies no thread and no fiber.
///
/// The stream ends when the server releases this object.
package protocol MessageStream: Sendable {
  /// The server calls this once, before the first `next`. `wake` tells it from any thread that `next` has news.
  func start(wake: @escaping @Sendable () -> Void)

  /// The next messages. Does not wait for new ones.
  func next() -> MessageStep
}

package enum MessageStep: Sendable {
  /// JSON texts without line feeds.
  case messages([[UInt8]])
  /// There is nothing to send. The server asks again when it is woken, and at the latest after this time.
  case nothing(atMost: TimeSpan)
  /// Closes the stream. The code is one of WebSocket (RFC 6455, section 7.4.1).
  case end(code: UInt16, reason: String)
}
