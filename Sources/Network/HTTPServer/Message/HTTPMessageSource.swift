package import Primitives

/// The body of a response that consists of messages over time. While there are none, the stream occupies no thread and
/// no fiber.
///
/// Clients that ask for WebSocket (RFC 6455) get a text frame for each message. All others get a line for each message.
/// Between messages, an empty line or a ping shows that the stream is alive.
package protocol HTTPMessageSource: Sendable {
  /// The server calls this once, before anything is sent. `wake` tells it from any thread that `next` has news.
  func start(wake: @escaping @Sendable () -> Void)

  /// The next messages. Does not wait for new ones. The server releases the source when the stream has ended.
  func next() -> HTTPMessageStep

  /// What clients get when the server stops.
  var endOfServer: HTTPStreamEnd { get }
}

package enum HTTPMessageStep: Sendable {
  /// Messages in UTF-8 without line feeds.
  case messages([[UInt8]])
  /// There is nothing to send. The server asks again when it is woken, and at the latest after this time.
  case nothing(atMost: TimeSpan)
  case end(HTTPStreamEnd)
}

/// Why the server closes a stream of messages.
package struct HTTPStreamEnd: Sendable, Equatable {
  /// A close code of WebSocket (RFC 6455, section 7.4.1).
  package var code: UInt16
  package var reason: String
  /// The last line for clients without WebSocket.
  package var lastLine: [UInt8]

  package init(code: UInt16, reason: String, lastLine: [UInt8] = []) {
    self.code = code
    self.reason = reason
    self.lastLine = lastLine
  }
}
