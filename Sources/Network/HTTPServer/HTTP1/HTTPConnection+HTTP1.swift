internal import Glibc
internal import Primitives

/// HTTP/1: requests one after the other, with or without pipelining.
extension HTTPConnection {
  func serveHTTP1(_ worker: Worker) -> Outcome {
    if !outbound.isEmpty {
      switch flush() {
      case .bytes: break
      case .blocked: return .wait
      case .ended, .failed: return .close
      }
    }
    if closesAfterOutput { return finishOutput(worker) }
    if !leftover.isEmpty {
      let bytes = leftover
      leftover = []
      if let outcome = bytes.withUnsafeBufferPointer({ process($0, worker) }) { return outcome }
    }
    var received = 0
    var last = false
    while !inputEnded, !last {
      if let outcome = admitBody(isDrained: false, worker) { return outcome }
      switch receive(worker, last: &last) {
      case .bytes(let count):
        if case .betweenRequests = parser.phase { requestStart = reactor.now }
        let bytes = UnsafeRawBufferPointer(start: worker.input.baseAddress, count: count)
        if let outcome = process(bytes.bindMemory(to: UInt8.self), worker) { return outcome }
        received += count
        if received >= Self.maxBytesPerPass, !last { return .yield }
      case .blocked: break
      case .ended: inputEnded = true
      case .failed: return .close
      }
    }
    if inputEnded { return .close }
    if reactor.isStopping, case .betweenRequests = parser.phase { return .close }
    return admitBody(isDrained: true, worker) ?? .wait
  }

  /// Nil if the server may read on.
  private func admitBody(isDrained: Bool, _ worker: Worker) -> Outcome? {
    guard case .body = parser.phase else { return nil }
    let (received, length) = parser.bodyProgress
    let wasAdmitted = intake.isAdmitted
    let step = intake.step(
      received: received, of: length, isSpooled: parser.spoolFolder != nil, isDrained: isDrained, now: reactor.now
    ) {
      reactor.reserveBody(of: request(parser.current, body: []), length: length, token: token)
    }
    if intake.isAdmitted, !wasAdmitted { parser.allocateBody() }
    switch step {
    case .read: return nil
    case .wait: return hangup & Self.failureEvents == 0 ? .wait : .close
    case .refuse: return refuseHTTP1(.overloaded, worker)
    }
  }

  /// - Parameter file: has the beginning of a large body. It gets the rest, too.
  private func request(
    _ head: RequestHead, body: [UInt8], after file: SpoolFile? = nil, reservation: (any HTTPBodyReservation)? = nil
  ) -> HTTPRequest {
    file?.append(body[...])
    return HTTPRequest(
      method: head.method, path: head.path, query: head.query, headers: head.headers, body: file == nil ? body : [],
      spooledBody: file, bodyReservation: reservation, listener: listener,
      remoteAddress: peer.host, remotePort: peer.port, isTLS: isTLS,
      protocolName: head.minorVersion == 0 ? "HTTP/1.0" : "HTTP/1.1", clientCertificates: certificates,
      arrived: file == nil ? requestStart : reactor.now, client: client)
  }

  /// Responds to the requests that these bytes complete. Nil if all bytes are processed and all responses are sent.
  private func process(_ bytes: UnsafeBufferPointer<UInt8>, _ worker: Worker) -> Outcome? {
    var rest = bytes
    while !rest.isEmpty {
      let (consumed, event) = parser.consume(rest)
      rest = UnsafeBufferPointer(rebasing: rest[consumed...])
      switch event {
      case .incomplete: break
      case .continueExpected:
        if rest.isEmpty { ResponseEncoder.append("HTTP/1.1 100 Continue\r\n\r\n", to: &worker.output) }
      case .request(let head, let body):
        if let outcome = respond(head, body, rest, worker) { return outcome }
      case .failure(let failure): return refuseHTTP1(failure, worker)
      }
    }
    return sendOrKeep(rest, worker)
  }

  /// Nil if the next request may follow.
  private func respond(
    _ head: RequestHead, _ body: [UInt8], _ rest: UnsafeBufferPointer<UInt8>, _ worker: Worker
  ) -> Outcome? {
    let request = request(head, body: body, after: parser.spooledBody.take(), reservation: intake.reservation)
    intake = BodyIntake()
    guard let response = reactor.respond(to: request, for: .http1(self, unsent: worker.output), worker) else {
      worker.output = []
      return .transferred
    }
    hasServed = true
    served += 1
    if response.status == 101, let handler = reactor.handler as? any HTTPUpgradeHandler {
      guard rest.isEmpty, outbound.isEmpty else { return refuseHTTP1(.badRequest("an upgrade in a pipeline"), worker) }
      return upgrade(request, for: handler, worker)
    }
    let keepsAlive = head.keepsAlive && !reactor.isStopping
    switch response.body {
    case .bytes(let bytes):
      let framing = ResponseEncoder.framing(status: response.status, length: bytes.count)
      appendHead(response, framing, keepsAlive, head.minorVersion, worker)
      if case .length = framing, head.method != "HEAD" { appendBody(bytes, worker) }
    case .stream(let body):
      let isBodyless = ResponseEncoder.framing(status: response.status, length: 0).isNone
      let framing: ResponseEncoder.Framing = isBodyless ? .none : head.minorVersion == 0 ? .untilClose : .chunked
      let persists = keepsAlive && head.minorVersion > 0
      guard isBodyless || head.method == "HEAD" else {
        guard reactor.registry.beginStream() else { return refuseHTTP1(.overloaded, worker) }
        appendHead(response, framing, persists, head.minorVersion, worker)
        return startStream(body, framing, persists, rest, worker)
      }
      appendHead(response, framing, persists, head.minorVersion, worker)
      if !persists { return finish(rest, worker) }
    case .messages(let source):
      guard head.method == "HEAD" else {
        return startMessages(source, response, to: request, minorVersion: head.minorVersion, rest, worker)
      }
      appendHead(response, .none, keepsAlive, head.minorVersion, worker)
    }
    if !keepsAlive { return finish(rest, worker) }
    if rest.isEmpty { return nil }
    requestStart = reactor.now
    if worker.output.count < 64 << 10, outbound.isEmpty { return nil }
    return sendOrKeep(rest, worker)
  }

  private func appendHead(
    _ response: HTTPResponse, _ framing: ResponseEncoder.Framing, _ keepsAlive: Bool, _ minorVersion: Int,
    _ worker: Worker
  ) {
    ResponseEncoder.appendHead(
      response, framing: framing, keepsAlive: keepsAlive, minorVersion: minorVersion, date: worker.date.bytes(),
      to: &worker.output)
  }

  private func appendBody(_ bytes: [UInt8], _ worker: Worker) {
    if bytes.count <= 32 << 10, outbound.isEmpty {
      worker.output.append(contentsOf: bytes)
      return
    }
    // Large bodies are sent without another copy.
    outbound.append(worker.output)
    worker.clearOutput()
    outbound.append(bytes)
  }

  private func sendOrKeep(_ rest: UnsafeBufferPointer<UInt8>, _ worker: Worker) -> Outcome? {
    if worker.output.isEmpty, outbound.isEmpty { return nil }
    switch send(worker) {
    case .bytes: return nil
    case .blocked:
      leftover = [UInt8](rest)
      return .wait
    case .ended, .failed: return .close
    }
  }

  private func finish(_ rest: UnsafeBufferPointer<UInt8>, _ worker: Worker) -> Outcome {
    closesAfterOutput = true
    lingersAfterOutput = !rest.isEmpty
    switch send(worker) {
    case .bytes: return finishOutput(worker)
    case .blocked: return .wait
    case .ended, .failed: return .close
    }
  }

  func refuseHTTP1(_ failure: HTTPFailure, _ worker: Worker) -> Outcome {
    let response = reactor.handler.failure(failure, listener: listener)
    failed += 1
    parser.fail(failure)
    intake = BodyIntake()
    var body: [UInt8] = []
    if case .bytes(let bytes) = response.body { body = bytes }
    let framing = ResponseEncoder.framing(status: response.status, length: body.count)
    appendHead(response, framing, false, 1, worker)
    if case .length = framing { appendBody(body, worker) }
    closesAfterOutput = true
    lingersAfterOutput = true
    switch send(worker) {
    case .bytes: return finishOutput(worker)
    case .blocked: return .wait
    case .ended, .failed: return .close
    }
  }

  // MARK: Streams

  private func startStream(
    _ body: @escaping @Sendable (any HTTPBodyWriter) throws -> Void, _ framing: ResponseEncoder.Framing,
    _ keepsAlive: Bool, _ rest: UnsafeBufferPointer<UInt8>, _ worker: Worker
  ) -> Outcome {
    outbound.append(worker.output)
    worker.clearOutput()
    leftover = [UInt8](rest)
    stage = .streaming
    let reactor = reactor
    reactor.liveThreads.update { $0 += 1 }
    let started = ServingThread.start("http-stream") { [self] in
      stream(body, framing, keepsAlive)
      reactor.registry.endStream()
      reactor.liveThreads.update { $0 -= 1 }
    }
    if started { return .transferred }
    reactor.registry.endStream()
    reactor.liveThreads.update { $0 -= 1 }
    return .close
  }

  private func stream(
    _ body: (any HTTPBodyWriter) throws -> Void, _ framing: ResponseEncoder.Framing, _ keepsAlive: Bool
  ) {
    var isChunked = false
    if case .chunked = framing { isChunked = true }
    let writer = HTTP1BodyWriter(connection: self, isChunked: isChunked)
    do {
      try writer.drain()
      try body(writer)
      try writer.finish()
    } catch {
      // The missing last chunk tells the client that the response is incomplete.
      reactor.close(self)
      return
    }
    stage = .http1
    if !keepsAlive || reactor.isStopping {
      if !isChunked || !leftover.isEmpty { transport.finishSending() }
      reactor.close(self)
      return
    }
    let reactor = reactor
    let token = token
    reactor.registry.unclaim(token)
    reactor.jobs.push(.resume(token: token))
  }
}

extension ResponseEncoder.Framing {
  var isNone: Bool {
    if case .none = self { return true }
    return false
  }
}

/// Writes a streamed response on the stream's own thread, which owns the connection and may wait for the client.
private struct HTTP1BodyWriter: HTTPBodyWriter {
  let connection: HTTPConnection
  let isChunked: Bool

  var isOpen: Bool {
    let events = connection.reactor.registry.pendingEvents(of: connection.token)
    return (connection.hangup | events) & HTTPConnection.hangupEvents == 0 && !connection.reactor.isStopping
  }

  func write(_ bytes: [UInt8]) throws {
    if bytes.isEmpty { return }
    if isChunked {
      var chunk: [UInt8] = []
      chunk.reserveCapacity(bytes.count + 24)
      ResponseEncoder.appendChunk(bytes, to: &chunk)
      connection.outbound.append(chunk)
    } else {
      connection.outbound.append(bytes)
    }
    try drain()
  }

  func finish() throws {
    guard isChunked else { return }
    connection.outbound.append(ResponseEncoder.lastChunk)
    try drain()
  }

  func drain() throws {
    let deadline = HTTPConnection.deadline(connection.reactor.now, connection.timeouts.write)
    while true {
      switch connection.flush() {
      case .bytes: return
      case .ended, .failed: throw HTTPStreamClosed()
      case .blocked: break
      }
      let now = connection.reactor.now
      guard now < deadline else { throw HTTPStreamClosed() }
      let timeout = deadline == .max ? -1 : Int32(clamping: (deadline - now) / 1_000_000 + 1)
      var socket = pollfd(fd: connection.descriptor, events: Int16(POLLOUT), revents: 0)
      poll(&socket, 1, timeout)
    }
  }
}
