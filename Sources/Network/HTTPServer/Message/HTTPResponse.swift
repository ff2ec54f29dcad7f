internal import Primitives

/// A handler's response. The server sets `Date`, `HTTPConnection`, `Content-Length` and `Transfer-Encoding` itself,
/// and ignores those of the handler.
package struct HTTPResponse: Sendable {
  package enum Body: Sendable {
    case bytes([UInt8])
    /// The closure runs on its own thread while the client reads. If it throws, the response is cut off.
    case stream(@Sendable (any HTTPBodyWriter) throws -> Void)
    case messages(any HTTPMessageSource)
  }

  package var status: Int
  /// When the server sends them, it replaces line breaks and NUL with spaces.
  package var headers: [(name: String, value: String)]
  package var body: Body

  package init(status: Int, headers: [(name: String, value: String)] = [], body: Body = .bytes([])) {
    self.status = status
    self.headers = headers
    self.body = body
  }
}

/// Writes a streamed body, as chunks in HTTP/1.1 and as DATA frames in HTTP/2.
package protocol HTTPBodyWriter {
  /// False after the client has disconnected and while the server stops. An endless stream should end then.
  var isOpen: Bool { get }

  /// Sends the bytes at once instead of collecting them. Blocks while more than about 64 KiB are unsent.
  /// - Throws: `HTTPStreamClosed` if the client has disconnected or reads too slowly for the write timeout.
  func write(_ bytes: [UInt8]) throws
}

/// The client of a streamed body has disconnected or is too slow.
package struct HTTPStreamClosed: Error {
  package init() {}
}
