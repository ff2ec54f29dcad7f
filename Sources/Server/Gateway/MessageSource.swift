internal import EngineAPI
internal import HTTPServer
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
    case .end(let code, let reason): .end(Self.end(code, reason))
    }
  }

  var endOfServer: HTTPStreamEnd { Self.end(1001, "the server stops") }

  private static func end(_ code: UInt16, _ reason: String) -> HTTPStreamEnd {
    HTTPStreamEnd(code: code, reason: reason, lastLine: lastLine(reason))
  }

  /// The same object as in other responses with an error. Nothing if the stream ends as planned.
  private static func lastLine(_ reason: String) -> [UInt8] {
    if reason.isEmpty { return [] }
    guard case .bytes(let bytes) = WireResponse.errors(200, [reason]).body else { return [] }
    return Array(bytes.dropLast())
  }
}
