internal import Primitives

/// The state of a connection whose response is a stream of messages. Such a connection serves no further requests.
final class MessageConnection {
  var feed: MessageFeed
  /// Nil for clients without WebSocket.
  var reader: WebSocketReader?
  let isChunked: Bool

  init(feed: MessageFeed, reader: WebSocketReader?, isChunked: Bool) {
    self.feed = feed
    self.reader = reader
    self.isChunked = isChunked
  }

  /// A client that does not respond to so many pings is gone.
  static let maxOutstandingPings = 3

  var isAbandoned: Bool { reader != nil && feed.outstandingPings >= Self.maxOutstandingPings }
}

/// HTTP/1: streams of messages. Between messages, the connection is parked like an idle one.
extension HTTPConnection {
  func startMessages(
    _ source: any HTTPMessageSource, _ response: HTTPResponse, to request: HTTPRequest, minorVersion: Int,
    _ rest: UnsafeBufferPointer<UInt8>, _ worker: Worker
  ) -> Outcome {
    var format = MessageFeed.Format.lines
    switch WebSocketHandshake(request) {
    case .none:
      ResponseEncoder.appendHead(
        response, framing: minorVersion == 0 ? .untilClose : .chunked, keepsAlive: false, minorVersion: minorVersion,
        date: worker.date.bytes(), to: &worker.output)
    case .valid(let key):
      format = .webSocket
      worker.output += WebSocketHandshake.response(key: key, date: worker.date.bytes())
    case .unsupportedVersion:
      return refuseHTTP1(.badRequest("unsupported version of WebSocket; the server supports version 13"), worker)
    case .malformed: return refuseHTTP1(.badRequest("malformed WebSocket handshake"), worker)
    }
    let jobs = reactor.jobs
    let token = token
    let feed = MessageFeed(source, as: format, now: reactor.now) {
      jobs.push(.resume(token: token))
    }
    let stream = MessageConnection(
      feed: feed, reader: format == .webSocket ? WebSocketReader() : nil,
      isChunked: format == .lines && minorVersion > 0)
    appendPart(feed.opening, of: stream, worker)
    messages = stream
    stage = .messages
    // What follows the request belongs to WebSocket or is ignored.
    if format == .webSocket { leftover = [UInt8](rest) }
    return serveMessages(worker)
  }

  func serveMessages(_ worker: Worker) -> Outcome {
    guard let stream = messages else { return .close }
    for _ in 0..<Self.roundsPerPass {
      if !worker.output.isEmpty || !outbound.isEmpty {
        switch send(worker) {
        case .bytes: break
        case .blocked: return .wait
        case .ended, .failed: return .close
        }
      }
      if stream.feed.isFinished {
        closesAfterOutput = true
        // A server that stops does not wait for the closing handshake.
        lingersAfterOutput = stream.reader != nil && !reactor.isStopping
        return finishOutput(worker)
      }
      if stream.reader != nil {
        guard receiveFrames(stream, worker) else { return .close }
        if !worker.output.isEmpty { continue }
      } else if hangup != 0 {
        return .close
      }
      var part: [UInt8] = []
      stream.feed.append(to: &part, now: reactor.now, isStopping: reactor.isStopping)
      if stream.isAbandoned { return .close }
      appendPart(part, of: stream, worker)
      if stream.feed.isFinished, stream.isChunked { worker.output += ResponseEncoder.lastChunk }
      if part.isEmpty, !stream.feed.isFinished { return .wait }
    }
    // The next event of this worker may belong to another connection.
    outbound.append(worker.output)
    worker.clearOutput()
    return .yield
  }

  /// How often a stream sends before other connections run.
  private static let roundsPerPass = 64

  private func appendPart(_ part: [UInt8], of stream: MessageConnection, _ worker: Worker) {
    if part.isEmpty { return }
    if stream.isChunked { ResponseEncoder.appendChunk(part, to: &worker.output) } else { worker.output += part }
  }

  /// Reads the client's frames and responds to them. False if the client has disconnected.
  private func receiveFrames(_ stream: MessageConnection, _ worker: Worker) -> Bool {
    if !leftover.isEmpty {
      let bytes = leftover
      leftover = []
      bytes.withUnsafeBufferPointer { respond($0, stream, worker) }
    }
    var last = false
    while !last, worker.output.isEmpty, !stream.feed.isFinished {
      switch receive(worker, last: &last) {
      case .bytes(let count):
        let bytes = UnsafeRawBufferPointer(start: worker.input.baseAddress, count: count)
        respond(bytes.bindMemory(to: UInt8.self), stream, worker)
      case .blocked: break
      case .ended, .failed: return false
      }
    }
    return true
  }

  private func respond(_ bytes: UnsafeBufferPointer<UInt8>, _ stream: MessageConnection, _ worker: Worker) {
    var rest = bytes
    while !rest.isEmpty, !stream.feed.isFinished, let (count, event) = stream.reader?.consume(rest) {
      rest = UnsafeBufferPointer(rebasing: rest[count...])
      guard let event else { continue }
      stream.feed.heard()
      switch event {
      case .ping(let payload): WebSocketFrame.append(.pong, payload, to: &worker.output)
      case .pong: break
      case .close(let code):
        WebSocketFrame.appendClose(code ?? 1000, "", to: &worker.output)
        stream.feed.abandon()
      case .failure(let code, let reason):
        WebSocketFrame.appendClose(code, reason, to: &worker.output)
        stream.feed.abandon()
      }
    }
  }
}
