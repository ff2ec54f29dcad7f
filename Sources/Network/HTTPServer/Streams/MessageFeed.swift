internal import Primitives

/// The sending side of a stream of messages. It converts messages to the client's format, and adds a sign of life when
/// there was nothing to send for a while.
struct MessageFeed {
  enum Format {
    /// A line for each message.
    case lines
    case webSocket
  }

  /// Nanoseconds without a message after which the client gets a sign of life.
  static let silence: UInt64 = 20_000_000_000

  private let source: any HTTPMessageSource
  private let format: Format
  private var lastSent: UInt64
  /// When to call `append` again, in monotonic nanoseconds.
  private(set) var deadline: UInt64 = 0
  /// The client has got everything, including the reason for the end.
  private(set) var isFinished = false
  /// Signs of life since the last `heard`.
  private(set) var outstandingPings = 0

  /// Starts the source.
  init(
    _ source: any HTTPMessageSource, as format: Format, now: UInt64, wake: @escaping @Sendable () -> Void
  ) {
    self.source = source
    self.format = format
    lastSent = now
    source.start(wake: wake)
  }

  /// What tells the client that the source has started: it misses no message from now on. A client with WebSocket knows
  /// it from the response to its handshake.
  var opening: [UInt8] { format == .lines ? [Self.lineFeed] : [] }

  /// Appends what the client has to get now. If this appends nothing, there is nothing more until `deadline`.
  mutating func append(to out: inout [UInt8], now: UInt64, isStopping: Bool) {
    if isFinished { return }
    if isStopping { return finish(source.endOfServer, &out) }
    switch source.next() {
    case .messages(let messages):
      for message in messages { append(message, to: &out) }
      lastSent = now
      deadline = now
    case .nothing(let time):
      if now &- lastSent >= Self.silence {
        appendSignOfLife(to: &out)
        lastSent = now
        outstandingPings += 1
      }
      deadline = min(lastSent &+ Self.silence, HTTPConnection.deadline(now, max(time, .milliseconds(1))))
    case .end(let end): finish(end, &out)
    }
  }

  /// The client has sent something.
  mutating func heard() { outstandingPings = 0 }

  /// Nothing more is sent, because the client has ended the stream.
  mutating func abandon() { isFinished = true }

  private static let lineFeed = UInt8(ascii: "\n")

  private func append(_ message: [UInt8], to out: inout [UInt8]) {
    // Clients with WebSocket get a line feed, too, because some of them print messages as they are.
    let line = message + [Self.lineFeed]
    switch format {
    case .lines: out.append(contentsOf: line)
    case .webSocket: WebSocketFrame.append(.text, line, to: &out)
    }
  }

  private func appendSignOfLife(to out: inout [UInt8]) {
    switch format {
    case .lines: out.append(Self.lineFeed)
    case .webSocket: WebSocketFrame.append(.ping, [], to: &out)
    }
  }

  private mutating func finish(_ end: HTTPStreamEnd, _ out: inout [UInt8]) {
    isFinished = true
    switch format {
    case .lines: if !end.lastLine.isEmpty { append(end.lastLine, to: &out) }
    case .webSocket: WebSocketFrame.appendClose(end.code, end.reason, to: &out)
    }
  }
}
