internal import CSystem
internal import Glibc
internal import Primitives

/// A client's connection with its state and its buffers.
///
/// `process` does everything that is possible without waiting for the client.
final class HTTPConnection: @unchecked Sendable {
  // Unchecked because only the thread that has claimed the connection in the registry accesses it.

  enum Stage {
    /// No bytes received yet.
    case opening
    /// In the `HandshakeQueue`.
    case queued
    case handshake
    case http1
    case http2
    /// A separate thread writes a streamed response.
    case streaming
    /// The response is a stream of messages.
    case messages
    /// The last response is sent. The server discards further input, because closing at once could destroy the response
    /// (RFC 9112, section 9.6).
    case lingering
  }

  enum Outcome {
    /// Park the connection until the next event.
    case wait
    /// Let other connections run first, then continue.
    case yield
    /// Another thread owns the connection now.
    case transferred
    case close
  }

  let token: UInt64
  let listener: Int
  let settings: ListenerSettings
  let timeouts: ClientTimeouts
  let peer: PeerAddress
  let reactor: Reactor
  /// For the requests of HTTP/1.
  let client: ClientPresence

  var transport: Transport
  var stage = Stage.opening
  var parser: RequestParser
  /// For the body that `parser` is reading.
  var intake: BodyIntake = BodyIntake()
  var session: HTTP2Session?
  var messages: MessageConnection?
  var certificates: [[UInt8]] = []
  let isTLS: Bool
  /// Received bytes that are not processed yet, because an earlier response is being sent.
  var leftover: [UInt8] = []
  var outbound = SendQueue()
  var closesAfterOutput = false
  var lingersAfterOutput = false
  var inputEnded = false
  /// With HTTP/2: the last read found no more input, and epoll has reported nothing since.
  var isInputDrained: Bool = false
  /// The epoll events that report the end of the connection.
  private(set) var hangup: UInt32 = 0
  /// When the first byte of the current request arrived. For the first request, when the connection was opened.
  var requestStart: UInt64
  var hasServed = false
  /// Whether epoll reports when the socket becomes writable.
  var watchesWritable = false
  private var blockedByTLS = false
  private var writeStart: UInt64 = 0
  private var writtenSinceStart = 0
  private var lingerDeadline: UInt64 = 0
  /// Not yet added to the server's statistics.
  var served = 0
  var failed = 0

  /// The events after which the client can get no response.
  static let failureEvents: UInt32 = EPOLLHUP.rawValue | EPOLLERR.rawValue
  static let hangupEvents = EPOLLRDHUP.rawValue | failureEvents
  /// How many bytes of a client are read before others run.
  static let maxBytesPerPass = 1 << 20
  private static let lingerTime: UInt64 = 2_000_000_000

  init(
    token: UInt64, transport: Transport, listener: Int, settings: ListenerSettings, peer: PeerAddress, reactor: Reactor
  ) {
    self.token = token
    self.transport = transport
    self.listener = listener
    self.settings = settings
    timeouts = settings.timeouts ?? reactor.limits.timeouts
    self.peer = peer
    self.reactor = reactor
    client = ClientPresence(socket: transport.descriptor)
    requestStart = reactor.now
    isTLS = transport.isTLS
    parser = RequestParser(
      headerBytes: reactor.limits.headerBytes, headerCount: reactor.limits.headerCount,
      maxBody: settings.maxRequestBytes,
      spool: { [handler = reactor.handler] head in
        handler.spoolFolder(
          for: HTTPRequest(
            method: head.method, path: head.path, headers: head.headers, listener: listener,
            remoteAddress: peer.host, remotePort: peer.port))
      })
  }

  var descriptor: Int32 { transport.descriptor }
  var needsWritable: Bool { !outbound.isEmpty || blockedByTLS }

  func process(events: UInt32, _ worker: Worker) -> Outcome {
    hangup |= events & Self.hangupEvents
    switch stage {
    case .opening: return open(worker)
    case .queued:
      // A client that has given up is not worth a signature.
      if hangup != 0 { return .close }
      guard events & Reactor.handshakeEvent != 0 else { return .wait }
      stage = .handshake
      return performHandshake(worker)
    case .handshake: return performHandshake(worker)
    case .http1: return serveHTTP1(worker)
    case .http2:
      if events & ~Reactor.wake != 0 { isInputDrained = false }
      return serveHTTP2(worker)
    case .lingering: return linger(worker)
    case .streaming: return .wait
    case .messages: return serveMessages(worker)
    }
  }

  func takeReadyRequests() -> [HTTP2Job] {
    guard let session else { return [] }
    return session.takeReady(token: token)
  }

  func takeCounts() -> (served: Int, failed: Int) {
    defer {
      served = 0
      failed = 0
    }
    return (served, failed)
  }

  /// Call it only after the registry has removed the connection.
  func close() {
    client.end()
    session?.abandon()
    session = nil
    messages = nil
    intake = BodyIntake()
    transport.close()
  }

  // MARK: Opening

  private func open(_ worker: Worker) -> Outcome {
    if reactor.isStopping { return .close }
    let start = transport.peek()
    guard let first = start.first else { return hangup == 0 ? .wait : .close }
    if isTLS {
      if (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(first) { return rejectPlaintext(worker) }
      stage = .queued
      reactor.handshakes.push(token)
      return .wait
    }
    let preface = HTTP2Session.preface
    if preface.starts(with: start) {
      if start.count < preface.count { return hangup == 0 ? .wait : .close }
      return startHTTP2(worker)
    }
    stage = .http1
    return serveHTTP1(worker)
  }

  /// TLS records begin with a byte below 32, so a letter means HTTP without TLS.
  private func rejectPlaintext(_ worker: Worker) -> Outcome {
    transport.dropTLS()
    outbound.append(
      Array("HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n".utf8))
    closesAfterOutput = true
    lingersAfterOutput = true
    stage = .http1
    return serveHTTP1(worker)
  }

  private func performHandshake(_ worker: Worker) -> Outcome {
    switch transport.handshake() {
    case .blocked:
      blockedByTLS = transport.waitsForWritable
      return .wait
    case .failed(let reason):
      reactor.log("debug", "TLS handshake error from \(peer.host):\(peer.port): \(reason)")
      return .close
    case .done:
      blockedByTLS = false
      certificates = transport.peerCertificates
      if transport.negotiatedHTTP2 { return startHTTP2(worker) }
      stage = .http1
      return serveHTTP1(worker)
    }
  }

  private func startHTTP2(_ worker: Worker) -> Outcome {
    guard let session = HTTP2Session(connection: self) else { return .close }
    self.session = session
    stage = .http2
    return serveHTTP2(worker)
  }

  // MARK: Input and output

  /// Reads into the worker's buffer. `last` is true if epoll will report further input.
  func receive(_ worker: Worker, last: inout Bool) -> Transport.Transfer {
    let result = transport.read(into: worker.input)
    switch result {
    case .bytes(let count):
      worker.usedInput = max(worker.usedInput, count)
      // After a short read, the socket is empty. But the end of the stream may have been reported already.
      last = !isTLS && count < worker.input.count && hangup == 0
    case .blocked:
      blockedByTLS = transport.waitsForWritable
      last = true
    case .ended, .failed: last = true
    }
    return result
  }

  /// Returns `bytes` if everything is sent.
  func flush() -> Transport.Transfer {
    if outbound.isEmpty { return .bytes(0) }
    var sent = 0
    let result = outbound.flush(&transport, sent: &sent)
    blockedByTLS = false
    if case .blocked = result {
      // Only 64 KiB restart the timeout, so a client cannot prolong it by reading single bytes.
      writtenSinceStart += sent
      if writeStart == 0 || writtenSinceStart >= 64 << 10 {
        writeStart = reactor.now
        writtenSinceStart = 0
      }
    } else {
      writeStart = 0
      writtenSinceStart = 0
    }
    return result
  }

  /// Sends the worker's output. The rest stays in the queue.
  func send(_ worker: Worker) -> Transport.Transfer {
    defer { worker.clearOutput() }
    guard outbound.isEmpty else {
      outbound.append(worker.output)
      return flush()
    }
    let result = worker.output.withUnsafeBytes { bytes -> Transport.Transfer in
      let result = transport.write(bytes)
      guard case .bytes(let count) = result else {
        if case .blocked = result { outbound.append(bytes) }
        return result
      }
      if count < bytes.count { outbound.append(UnsafeRawBufferPointer(rebasing: bytes[count...])) }
      return result
    }
    if case .failed = result { return result }
    return outbound.isEmpty ? .bytes(0) : flush()
  }

  /// Ends the connection after all output is sent.
  func finishOutput(_ worker: Worker) -> Outcome {
    guard lingersAfterOutput, !inputEnded else { return .close }
    transport.finishSending()
    stage = .lingering
    leftover = []
    let time = reactor.isStopping ? Self.lingerTime / 4 : Self.lingerTime
    lingerDeadline = reactor.now &+ time
    return linger(worker)
  }

  private func linger(_ worker: Worker) -> Outcome {
    var received = 0
    while received < Self.maxBytesPerPass {
      let count = recv(descriptor, worker.input.baseAddress, worker.input.count, 0)
      if count == 0 { return .close }
      if count < 0 { return errno == EAGAIN ? .wait : .close }
      worker.usedInput = max(worker.usedInput, count)
      received += count
    }
    return .yield
  }

  // MARK: Time

  func parking(now: UInt64) -> Registry.Parking {
    let bufferedBytes = parser.bufferedBytes + leftover.count + outbound.count + (session?.bufferedBytes ?? 0)
    var parking = Registry.Parking(deadline: .max, isIdle: false, bufferedBytes: bufferedBytes)
    switch stage {
    case .opening:
      parking.deadline = Self.deadline(requestStart, timeouts.header)
      parking.isIdle = true
    case .queued, .handshake: parking.deadline = Self.deadline(requestStart, timeouts.header)
    case .lingering: parking.deadline = lingerDeadline
    case .http1 where outbound.isEmpty && leftover.isEmpty:
      switch parser.phase {
      case .betweenRequests where hasServed:
        parking.deadline = Self.deadline(now, timeouts.idle)
        parking.isIdle = true
      case .betweenRequests:
        parking.deadline = Self.deadline(requestStart, timeouts.header)
        parking.isIdle = true
      case .head: parking.deadline = Self.deadline(requestStart, timeouts.header)
      case .body, .failed: parking.deadline = min(bodyDeadline, intake.nextStep(after: now))
      }
    case .http2 where outbound.isEmpty: session?.park(&parking, now: now)
    case .messages where outbound.isEmpty:
      parking.deadline = messages?.feed.deadline ?? now
      // Then the server gives the connection back at once, and it says goodbye.
      parking.isIdle = reactor.isStopping
    default: break
    }
    if !outbound.isEmpty, stage != .lingering {
      parking.deadline = Self.deadline(writeStart == 0 ? now : writeStart, timeouts.write)
    }
    return parking
  }

  private var bodyDeadline: UInt64 {
    intake.timeout(Self.deadline(intake.progress?.time ?? requestStart, timeouts.request))
  }

  static func deadline(_ start: UInt64, _ limit: TimeSpan) -> UInt64 {
    limit.nanoseconds > 0 ? start &+ UInt64(limit.nanoseconds) : .max
  }

  /// The deadline that `parking` returned has passed.
  func expire(_ worker: Worker) -> Outcome {
    guard outbound.isEmpty else { return .close }
    switch stage {
    case .http1:
      if case .betweenRequests = parser.phase { return .close }
      // A worker looks at the reservation again.
      if intake.reservation != nil, reactor.now < bodyDeadline { return .yield }
      return refuse(.timeout, worker)
    case .http2: return expireHTTP2(worker)
    // A worker continues, because the source of the messages may need the store.
    case .messages: return .yield
    default: return .close
    }
  }

  /// Refuses unfinished requests. With HTTP/1, the connection closes afterwards.
  func refuse(_ failure: HTTPFailure, _ worker: Worker) -> Outcome {
    switch stage {
    case .http1 where outbound.isEmpty: refuseHTTP1(failure, worker)
    case .http2: refuseHTTP2(failure, worker)
    default: .close
    }
  }
}
