internal import Gateway
internal import HTTPClientAPI
internal import HTTPServer
internal import JSONText
internal import Primitives

/// Passes streamed responses from the leader through a standby: snapshots, logs and events.
///
/// The leader marks such a response with a header field, and the standby passes its body on while it arrives. Each
/// stream has its own connection to the leader, so their number is limited.
final class RelayedStreams: Sendable {
  /// In a response of the leader: `bytes` or `messages`, the kind of its stream.
  static let field: String = "coffer-peer-stream"

  /// Counts a stream for as long as it exists.
  fileprivate final class Relay: Sendable {
    let body: any IncomingBody
    private let streams: RelayedStreams

    init(_ body: any IncomingBody, of streams: RelayedStreams) {
      self.body = body
      self.streams = streams
      streams.count.withLock { $0 += 1 }
    }

    deinit { streams.count.withLock { $0 -= 1 } }
  }

  private let limit: Int
  private let count: Locked<Int> = Locked(0)

  init(limit: Int) { self.limit = limit }

  var hasRoom: Bool { count.withLock { $0 < limit } }

  /// On the leader: returns the response in the form that `body(of:_:)` reads.
  static func marked(_ response: HTTPResponse) -> HTTPResponse {
    var response = response
    switch response.body {
    case .bytes: break
    case .stream: response.headers.append((field, "bytes"))
    case .messages(let source):
      response.headers.append((field, "messages"))
      response.body = .messages(SentMessages(source: source))
    }
    return response
  }

  /// On the standby: returns the body for the client.
  func body(of head: OutboundResponse, _ body: any IncomingBody) -> HTTPResponse.Body {
    let relay = Relay(body, of: self)
    if head[header: Self.field] == "messages" { return .messages(ReceivedMessages(relay)) }
    return .stream { try Self.copy(relay, to: $0) }
  }

  private static func copy(_ relay: Relay, to writer: any HTTPBodyWriter) throws {
    let hasNews = ConditionLocked(false)
    relay.body.start { hasNews.update { $0 = true } }
    while true {
      switch relay.body.next() {
      case .bytes(let bytes): try writer.write(bytes)
      case .end(nil): return
      // The error cuts the response off, so the client can tell that it is incomplete.
      case .end(let error?): throw error
      case .pending:
        let isWoken = hasNews.wait(atMost: .seconds(1)) { hasNews -> Bool? in
          defer { hasNews = false }
          return hasNews ? true : nil
        }
        if isWoken == nil, !writer.isOpen { throw HTTPStreamClosed() }
      }
    }
  }
}

/// The last line between the nodes has the whole reason for the end, because the client may use WebSocket and need its
/// close code. Messages are JSON objects, so none begins like this line.
extension HTTPStreamEnd {
  private static let mark: UInt8 = UInt8(ascii: "!")

  fileprivate var relayed: HTTPStreamEnd {
    let object: JSONObject = ["code": .int(code), "reason": .string(reason), "line": .string(Base64.encode(lastLine))]
    return HTTPStreamEnd(code: code, reason: reason, lastLine: [Self.mark] + JSONText(object).bytes)
  }

  fileprivate init?(relayed line: ArraySlice<UInt8>) {
    guard line.first == Self.mark, let object = try? JSONParser.parse(Array(line.dropFirst())).objectValue,
      let code = object["code"]?.int64Value.flatMap(UInt16.init(exactly:)), let reason = object["reason"]?.stringValue,
      let lastLine = object["line"]?.stringValue.flatMap({ try? Base64.decode($0) })
    else { return nil }
    self.init(code: code, reason: reason, lastLine: lastLine)
  }
}

/// The messages of a stream as the leader sends them to a standby.
private struct SentMessages: HTTPMessageSource {
  let source: any HTTPMessageSource

  var endOfServer: HTTPStreamEnd { source.endOfServer.relayed }

  func start(wake: @escaping @Sendable () -> Void) { source.start(wake: wake) }

  func next() -> HTTPMessageStep {
    let step = source.next()
    guard case .end(let end) = step else { return step }
    return .end(end.relayed)
  }
}

/// The messages of a stream as a standby receives them from the leader, one in each line.
private final class ReceivedMessages: HTTPMessageSource {
  private static let maxLineBytes: Int = 16 << 20
  private static let lineFeed: UInt8 = UInt8(ascii: "\n")

  private let relay: RelayedStreams.Relay
  private let state: Locked<(unfinishedLine: [UInt8], end: HTTPStreamEnd?)> = Locked(([], nil))

  init(_ relay: RelayedStreams.Relay) { self.relay = relay }

  var endOfServer: HTTPStreamEnd { .serverStops }

  func start(wake: @escaping @Sendable () -> Void) { relay.body.start(wake: wake) }

  func next() -> HTTPMessageStep {
    while true {
      if let end = state.withLock({ $0.end }) { return .end(end) }
      switch relay.body.next() {
      case .pending: return .nothing(atMost: .minutes(1))
      case .end: return .end(.leaderLost)
      case .bytes(let bytes):
        let messages = take(bytes)
        if !messages.isEmpty { return .messages(messages) }
      }
    }
  }

  /// Returns the messages that these bytes complete. Empty lines are signs of life, which this node sends by itself.
  private func take(_ bytes: [UInt8]) -> [[UInt8]] {
    state.withLock { state in
      var lines = (state.unfinishedLine + bytes).split(separator: Self.lineFeed, omittingEmptySubsequences: false)
      state.unfinishedLine = Array(lines.removeLast())
      if state.unfinishedLine.count > Self.maxLineBytes { state.end = .leaderLost }
      if let end = lines.last.flatMap(HTTPStreamEnd.init(relayed:)) {
        state.end = end
        lines.removeLast()
      }
      return lines.filter { !$0.isEmpty }.map(Array.init)
    }
  }
}
