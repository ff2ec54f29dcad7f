internal import EngineAPI
package import HTTPServer
internal import Kernel
internal import Primitives

/// A stream of the kernel's messages as the body of a response.
struct MessageSource: HTTPMessageSource {
  let stream: any MessageStream

  func start(wake: @escaping @Sendable () -> Void) { stream.start(wake: wake) }

  func next() -> HTTPMessageStep {
    switch stream.next() {
    case .messages(let messages): .messages(messages)
    case .nothing(let time): .nothing(atMost: time)
    case .end(let code, let reason): .end(HTTPStreamEnd(code, reason))
    }
  }

  var endOfServer: HTTPStreamEnd { .serverStops }
}

extension HTTPStreamEnd {
  package static let serverStops: HTTPStreamEnd = HTTPStreamEnd(1001, "the server stops")
  /// The end of a stream that a standby passes on, if the leader has given no reason.
  package static let leaderLost: HTTPStreamEnd = HTTPStreamEnd(1001, "the connection to the leader broke")

  fileprivate init(_ code: UInt16, _ reason: String) {
    self.init(code: code, reason: reason, lastLine: Self.lastLine(reason))
  }

  /// The same object as in other responses with an error. Nothing if the stream ends as planned.
  private static func lastLine(_ reason: String) -> [UInt8] {
    if reason.isEmpty { return [] }
    guard case .bytes(let bytes) = WireResponse.errors(200, [reason]).body else { return [] }
    return Array(bytes.dropLast())
  }
}
