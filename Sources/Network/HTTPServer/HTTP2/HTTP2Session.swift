internal import CNGHTTP2
internal import Glibc
internal import Primitives

/// The server side of an HTTP/2 connection (RFC 9113), without I/O. It converts received frames to requests, and
/// responses to frames.
///
/// Only the thread that owns the connection may call it, except for `deliver`. Handlers run without owning the
/// connection, so the streams of a connection do not wait for each other.
final class HTTP2Session: @unchecked Sendable {
  // Unchecked because only the connection's owner accesses the state. The mailbox has its own lock.

  /// Messages from other threads to the owner.
  enum Delivery: Sendable {
    /// The handler has returned. It has no response if it was overdue.
    case response(Int32, HTTPResponse?)
    /// The handler still runs, and counts against the limit of streams until it returns.
    case overdue(Int32, HTTPResponse)
    /// A streamed response has more bytes or has ended.
    case more(Int32)
  }

  /// RFC 9113, section 3.4.
  static let preface = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)

  private var session: OpaquePointer?
  private var streams: [Int32: HTTP2Stream] = [:]
  private var ready: [(stream: Int32, request: HTTPRequest)] = []
  private let mailbox = Locked<[Delivery]>([])
  /// Requests whose handlers still run, including those whose streams the client has reset.
  private var running = 0
  private var isGoingAway = false
  private var isBroken = false
  private var resets = ResetBudget()
  /// False if all requests are complete, so that no stream needs to be asked.
  private(set) var mayReceiveBodies: Bool = false
  private(set) var bufferedBytes = 0
  private var stallStart: UInt64 = 0
  private var sentSinceStall = 0

  private let reactor: Reactor
  private let timeouts: ClientTimeouts
  private let settings: ListenerSettings
  private let listener: Int
  private let token: UInt64
  private let peer: PeerAddress
  private let isTLS: Bool
  private let certificates: [[UInt8]]
  private var date: DateLine
  /// Not yet added to the server's statistics.
  var served = 0
  var failed = 0

  /// The window of the connection, and of a stream whose body is admitted. Other streams keep the protocol's initial
  /// window, which is what stops a client from sending a body that has to wait.
  private static let windowBytes: Int32 = 1 << 20

  /// Nil if there is no memory.
  init?(connection: HTTPConnection) {
    reactor = connection.reactor
    timeouts = connection.timeouts
    settings = connection.settings
    listener = connection.listener
    token = connection.token
    peer = connection.peer
    isTLS = connection.isTLS
    certificates = connection.certificates
    date = DateLine(clock: connection.reactor.clock)
    guard let session = makeSession() else { return nil }
    self.session = session
    let limits = connection.reactor.limits
    let entries = [
      nghttp2_settings_entry(
        settings_id: Int32(NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS.rawValue),
        value: UInt32(clamping: limits.maxConcurrentHTTP2Streams)),
      nghttp2_settings_entry(
        settings_id: Int32(NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE.rawValue), value: UInt32(clamping: limits.headerBytes)),
    ]
    nghttp2_submit_settings(session, UInt8(NGHTTP2_FLAG_NONE.rawValue), entries, entries.count)
    nghttp2_session_set_local_window_size(session, UInt8(NGHTTP2_FLAG_NONE.rawValue), 0, Self.windowBytes)
  }

  deinit { nghttp2_session_del(session) }

  // MARK: Frames

  /// False if the client has violated the protocol. Frames that are still queued can be sent.
  func receive(_ bytes: UnsafeRawBufferPointer) -> Bool {
    guard let session, !isBroken else { return false }
    let count = nghttp2_session_mem_recv(session, bytes.baseAddress?.assumingMemoryBound(to: UInt8.self), bytes.count)
    if count < 0 { isBroken = true }
    return !isBroken
  }

  /// Appends the next frames, about 64 KiB at most. False if the session has failed.
  func send(to out: inout [UInt8]) -> Bool {
    guard let session else { return false }
    while out.count < 64 << 10 {
      var data: UnsafePointer<UInt8>?
      let count = nghttp2_session_mem_send(session, &data)
      if count < 0 { return false }
      if count == 0 { break }
      out.append(contentsOf: UnsafeBufferPointer(start: data, count: count))
    }
    sentSinceStall += out.count
    return true
  }

  /// The connection can be closed.
  var isFinished: Bool {
    guard let session else { return true }
    if isBroken { return true }
    if isGoingAway, streams.isEmpty { return true }
    return nghttp2_session_want_read(session) == 0 && nghttp2_session_want_write(session) == 0
  }

  /// Refuses new streams from now on.
  func goAway() {
    guard let session, !isGoingAway else { return }
    isGoingAway = true
    let last = nghttp2_session_get_last_proc_stream_id(session)
    nghttp2_submit_goaway(session, UInt8(NGHTTP2_FLAG_NONE.rawValue), last, NGHTTP2_NO_ERROR.rawValue, nil, 0)
    resumeFeeds { _ in true }
  }

  func takeReady(token: UInt64) -> [HTTP2Job] {
    if ready.isEmpty { return [] }
    defer { ready = [] }
    return ready.map {
      HTTP2Job(token: token, session: self, stream: $0.stream, request: $0.request, hasSiblings: running > 1)
    }
  }

  /// The connection is closed.
  func abandon() {
    for stream in streams.values { stream.channel?.close() }
    streams = [:]
    ready = []
    session.map { nghttp2_session_del($0) }
    session = nil
  }

  // MARK: Time

  func park(_ parking: inout Registry.Parking, now: UInt64) {
    if streams.isEmpty, running == 0 {
      parking.deadline = HTTPConnection.deadline(now, timeouts.idle)
      parking.isIdle = true
      return
    }
    var stalled = false
    for stream in streams.values {
      if stream.isReceiving {
        parking.deadline = min(parking.deadline, stream.deadline(timeouts), stream.intake.nextStep(after: now))
      }
      if stream.hasUnsentBytes { stalled = true }
      if let feed = stream.feed, !stream.hasUnsentBytes {
        parking.deadline = min(parking.deadline, feed.deadline)
        // Then the server gives the connection back at once, and the stream ends.
        if reactor.isStopping, !isGoingAway { parking.isIdle = true }
      }
    }
    if !stalled {
      stallStart = 0
    } else {
      if stallStart == 0 || sentSinceStall >= 64 << 10 {
        stallStart = now
        sentSinceStall = 0
      }
      parking.deadline = min(parking.deadline, HTTPConnection.deadline(stallStart, timeouts.write))
    }
  }

  /// Ends the streams whose deadline has passed. False if the whole connection should end.
  func expire(now: UInt64) -> Bool {
    if streams.isEmpty { return false }
    if stallStart != 0, HTTPConnection.deadline(stallStart, timeouts.write) <= now { return false }
    for stream in streams.values where stream.isReceiving && stream.deadline(timeouts) <= now { fail(stream, .timeout) }
    resumeFeeds { $0.deadline <= now }
    return true
  }

  private func resumeFeeds(where condition: (MessageFeed) -> Bool) {
    guard let session else { return }
    for stream in streams.values {
      if let feed = stream.feed, condition(feed) { nghttp2_session_resume_data(session, stream.id) }
    }
  }

  /// Refuses all requests that are not complete.
  func refuseUnfinished(_ failure: HTTPFailure) {
    for stream in streams.values where stream.isReceiving { fail(stream, failure) }
  }

  // MARK: Responses

  /// Any thread can call it. Whoever makes the first of the uncollected deliveries must wake the connection afterwards.
  /// - Returns: the number of uncollected deliveries.
  @discardableResult
  func deliver(_ delivery: Delivery) -> Int {
    mailbox.withLock { mailbox in
      mailbox.append(delivery)
      return mailbox.count
    }
  }

  func collectDeliveries() {
    let deliveries = mailbox.withLock { mailbox in
      defer { mailbox = [] }
      return mailbox
    }
    for delivery in deliveries {
      switch delivery {
      case .response(let id, let response):
        running -= 1
        served += 1
        if let response, let stream = streams[id], !stream.hasResponse { respond(stream, response) }
      case .overdue(let id, let response):
        if let stream = streams[id], !stream.hasResponse { respond(stream, response) }
      case .more(let id):
        if let session, streams[id] != nil { nghttp2_session_resume_data(session, id) }
      }
    }
  }

  private func respond(_ stream: HTTP2Stream, _ response: HTTPResponse) {
    stream.hasResponse = true
    switch response.body {
    case .bytes(let bytes):
      let framing = ResponseEncoder.framing(status: response.status, length: bytes.count)
      if !framing.isNone, !stream.isHead {
        stream.responseBody = bytes
        bufferedBytes += bytes.count
      }
      submit(stream, response, length: framing.isNone ? nil : bytes.count, hasBody: !stream.responseBody.isEmpty)
    case .stream(let body):
      let isBodyless = stream.isHead || ResponseEncoder.framing(status: response.status, length: 0).isNone
      if !isBodyless, !startStream(stream, body) {
        stream.hasResponse = false
        fail(stream, .overloaded)
        return
      }
      submit(stream, response, length: nil, hasBody: !isBodyless)
    case .messages(let source):
      if !stream.isHead { startMessages(stream, source) }
      submit(stream, response, length: nil, hasBody: !stream.isHead)
    }
  }

  private func startMessages(_ stream: HTTP2Stream, _ source: any HTTPMessageSource) {
    let jobs = reactor.jobs
    let token = token
    let id = stream.id
    let feed = MessageFeed(source, as: .lines, now: reactor.now) { [weak self] in
      self?.deliver(.more(id))
      jobs.push(.resume(token: token))
    }
    stream.responseBody = feed.opening
    bufferedBytes += stream.responseBody.count
    stream.feed = feed
  }

  /// Replaces the sent part of the body by the next messages.
  private func takeMessages(_ stream: HTTP2Stream) {
    guard stream.sentBytes == stream.responseBody.count else { return }
    var next: [UInt8] = []
    stream.feed?.append(to: &next, now: reactor.now, isStopping: reactor.isStopping)
    bufferedBytes += next.count - stream.responseBody.count
    stream.responseBody = next
    stream.sentBytes = 0
  }

  private func startStream(
    _ stream: HTTP2Stream, _ body: @escaping @Sendable (any HTTPBodyWriter) throws -> Void
  ) -> Bool {
    guard reactor.registry.beginStream() else { return false }
    let channel = HTTP2BodyChannel(
      reactor: reactor, timeout: timeouts.write, token: token, session: self, stream: stream.id)
    stream.channel = channel
    let reactor = reactor
    reactor.liveThreads.update { $0 += 1 }
    let started = ServingThread.start("http-stream") {
      channel.run(body)
      reactor.registry.endStream()
      reactor.liveThreads.update { $0 -= 1 }
    }
    if started { return true }
    stream.channel = nil
    reactor.registry.endStream()
    reactor.liveThreads.update { $0 -= 1 }
    return false
  }

  /// Responds with an error and ignores the rest of the request.
  private func fail(_ stream: HTTP2Stream, _ failure: HTTPFailure) {
    guard !stream.hasResponse else { return }
    failed += 1
    stream.isRefused = true
    bufferedBytes -= stream.body.count
    stream.body = []
    stream.spooledBody = nil
    stream.intake = BodyIntake()
    var response = reactor.handler.failure(failure, listener: listener)
    switch response.body {
    case .bytes: break
    case .stream, .messages: response.body = .bytes([])
    }
    respond(stream, response)
  }

  private func submit(_ stream: HTTP2Stream, _ response: HTTPResponse, length: Int?, hasBody: Bool) {
    guard let session else { return }
    var block = HeaderBlock()
    block.append(":status", decimal: min(max(response.status, 100), 999))
    for header in response.headers where !ResponseEncoder.isServerManaged(header.name) && !header.name.hasPrefix(":") {
      block.append(header.name, text: header.value)
    }
    block.append("date", bytes: date.bytes())
    if let length { block.append("content-length", decimal: length) }
    block.withFields { fields in
      guard hasBody else {
        nghttp2_submit_response(session, stream.id, fields.baseAddress, fields.count, nil)
        return
      }
      var provider = nghttp2_data_provider()
      provider.read_callback = { _, id, buffer, length, flags, _, owner in
        guard let owner, let buffer, let flags else { return Int(NGHTTP2_ERR_CALLBACK_FAILURE.rawValue) }
        let session = Unmanaged<HTTP2Session>.fromOpaque(owner).takeUnretainedValue()
        return session.readResponseBody(id, UnsafeMutableRawBufferPointer(start: buffer, count: length), flags)
      }
      nghttp2_submit_response(session, stream.id, fields.baseAddress, fields.count, &provider)
    }
  }

  private func readResponseBody(
    _ id: Int32, _ buffer: UnsafeMutableRawBufferPointer, _ flags: UnsafeMutablePointer<UInt32>
  ) -> Int {
    let end = UInt32(NGHTTP2_DATA_FLAG_EOF.rawValue)
    guard let stream = streams[id] else { return Int(NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE.rawValue) }
    if let channel = stream.channel {
      switch channel.read(into: buffer) {
      case .bytes(let count, let isLast):
        if isLast { flags.pointee |= end }
        return count
      case .none: return Int(NGHTTP2_ERR_DEFERRED.rawValue)
      case .failed: return Int(NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE.rawValue)
      }
    }
    if stream.feed != nil {
      takeMessages(stream)
      if stream.responseBody.isEmpty, stream.feed?.isFinished == false { return Int(NGHTTP2_ERR_DEFERRED.rawValue) }
    }
    let count = min(buffer.count, stream.responseBody.count - stream.sentBytes)
    stream.responseBody.withUnsafeBytes { bytes in
      buffer.copyMemory(from: UnsafeRawBufferPointer(rebasing: bytes[stream.sentBytes..<stream.sentBytes + count]))
    }
    stream.sentBytes += count
    if stream.sentBytes == stream.responseBody.count, stream.feed?.isFinished != false { flags.pointee |= end }
    return count
  }

  // MARK: Requests

  fileprivate func streamBegins(_ id: Int32) {
    streams[id] = HTTP2Stream(id: id, started: reactor.now)
    if isGoingAway, let session {
      nghttp2_submit_rst_stream(
        session, UInt8(NGHTTP2_FLAG_NONE.rawValue), id, NGHTTP2_REFUSED_STREAM.rawValue)
    }
  }

  fileprivate func header(_ id: Int32, name: UnsafeBufferPointer<UInt8>, value: UnsafeBufferPointer<UInt8>) {
    guard let stream = streams[id], !stream.isRefused else { return }
    stream.add(name: name, value: value, limits: reactor.limits)
  }

  fileprivate func headersEnd(_ id: Int32, endsStream: Bool) {
    guard let stream = streams[id], !stream.isRefused else { return }
    if let failure = stream.failure ?? stream.check() { return fail(stream, failure) }
    if !endsStream, SpoolFolder.mayBeNeeded(length: stream.contentLength, limit: maxBytes(of: stream)) {
      stream.spoolFolder = reactor.handler.spoolFolder(for: request(of: stream, stream.headers, body: []))
    }
    if let length = stream.contentLength, length > maxBytes(of: stream) {
      fail(stream, .bodyTooLarge)
    } else if endsStream {
      finish(stream)
    } else {
      mayReceiveBodies = true
      if stream.expectsContinue { submitContinue(stream) }
    }
  }

  private func maxBytes(of stream: HTTP2Stream) -> Int {
    stream.spoolFolder == nil && settings.maxRequestBytes > 0 ? settings.maxRequestBytes : .max
  }

  private func submitContinue(_ stream: HTTP2Stream) {
    guard let session else { return }
    var block = HeaderBlock()
    block.append(":status", decimal: 100)
    block.withFields { fields in
      _ = nghttp2_submit_headers(
        session, UInt8(NGHTTP2_FLAG_NONE.rawValue), stream.id, nil, fields.baseAddress, fields.count, nil)
    }
  }

  fileprivate func data(_ id: Int32, _ bytes: UnsafeBufferPointer<UInt8>) {
    // A body that waits must not use up the window of the connection's other streams.
    nghttp2_session_consume_connection(session, bytes.count)
    guard let stream = streams[id], !stream.isRefused else { return }
    if stream.intake.isAdmitted {
      nghttp2_session_consume_stream(session, id, bytes.count)
    } else {
      stream.withheldBytes += bytes.count
    }
    let before = stream.body.count
    if bytes.count > maxBytes(of: stream) - stream.receivedBytes {
      fail(stream, .bodyTooLarge)
      return
    }
    stream.body.append(contentsOf: bytes)
    if stream.body.count > SpoolFolder.pieceBytes, let folder = stream.spoolFolder {
      stream.spooledBody = stream.spooledBody ?? SpoolFile(in: folder)
      stream.spooledBody?.drain(&stream.body)
    }
    bufferedBytes += stream.body.count - before
  }

  /// Opens the windows of the streams whose bodies may be read, and refuses the bodies that get no memory.
  /// - Parameter isDrained: whether the server has read everything that has arrived.
  func admitBodies(isDrained: Bool) {
    guard mayReceiveBodies else { return }
    mayReceiveBodies = false
    for stream in streams.values where stream.isReceiving && !stream.isRefused {
      mayReceiveBodies = true
      let wasAdmitted = stream.intake.isAdmitted
      let step = stream.intake.step(
        received: stream.receivedBytes, of: stream.contentLength, isSpooled: stream.spoolFolder != nil,
        isDrained: isDrained, now: reactor.now
      ) {
        reactor.reserveBody(
          of: request(of: stream, stream.headers, body: []), length: stream.contentLength, token: token)
      }
      if step == .refuse { fail(stream, .overloaded) }
      guard stream.intake.isAdmitted, !wasAdmitted else { continue }
      nghttp2_session_set_local_window_size(session, UInt8(NGHTTP2_FLAG_NONE.rawValue), stream.id, Self.windowBytes)
      nghttp2_session_consume_stream(session, stream.id, stream.withheldBytes)
      stream.withheldBytes = 0
    }
  }

  /// - Parameter file: has the beginning of a large body. It gets the rest, too.
  private func request(
    of stream: HTTP2Stream, _ headers: HTTPHeaders, body: [UInt8], after file: SpoolFile? = nil,
    reservation: (any HTTPBodyReservation)? = nil
  ) -> HTTPRequest {
    file?.append(body[...])
    return HTTPRequest(
      method: stream.method, path: stream.path, query: stream.query, headers: headers, body: file == nil ? body : [],
      spooledBody: file, bodyReservation: reservation, listener: listener,
      remoteAddress: peer.host, remotePort: peer.port, isTLS: isTLS, protocolName: "HTTP/2.0",
      clientCertificates: certificates, arrived: file == nil ? stream.started : reactor.now, client: stream.client)
  }

  fileprivate func streamEnds(_ id: Int32) {
    guard let stream = streams[id], stream.isReceiving else { return }
    if stream.isRefused { stream.isReceiving = false } else { finish(stream) }
  }

  private func finish(_ stream: HTTP2Stream) {
    stream.isReceiving = false
    bufferedBytes -= stream.body.count
    // When a client resets a stream, its request still runs and counts towards the limit until the handler returns.
    guard running < reactor.limits.maxConcurrentHTTP2Streams else {
      if let session {
        nghttp2_submit_rst_stream(
          session, UInt8(NGHTTP2_FLAG_NONE.rawValue), stream.id, NGHTTP2_REFUSED_STREAM.rawValue)
      }
      return
    }
    running += 1
    let body = stream.body
    stream.body = []
    let request = request(
      of: stream, stream.takeHeaders(), body: body, after: stream.spooledBody.take(),
      reservation: stream.intake.reservation)
    ready.append((stream.id, request))
    stream.intake = BodyIntake()
  }

  fileprivate func resetByClient() {
    guard let session, !resets.take(now: reactor.now) else { return }
    nghttp2_session_terminate_session(session, NGHTTP2_ENHANCE_YOUR_CALM.rawValue)
  }

  fileprivate func streamCloses(_ id: Int32) {
    guard let stream = streams.removeValue(forKey: id) else { return }
    stream.channel?.close()
    if stream.isReceiving { bufferedBytes -= stream.body.count }
    bufferedBytes -= stream.responseBody.count
  }

  /// The response is complete, but the client still sends. The server does not need the rest (RFC 9113, section 8.1).
  fileprivate func responseEnds(_ id: Int32) {
    guard let session, let stream = streams[id], stream.isReceiving else { return }
    nghttp2_submit_rst_stream(session, UInt8(NGHTTP2_FLAG_NONE.rawValue), id, NGHTTP2_NO_ERROR.rawValue)
  }

  // MARK: nghttp2

  private func makeSession() -> OpaquePointer? {
    var callbacks: OpaquePointer?
    guard nghttp2_session_callbacks_new(&callbacks) == 0 else { return nil }
    defer { nghttp2_session_callbacks_del(callbacks) }
    setReceivingCallbacks(callbacks)
    nghttp2_session_callbacks_set_on_frame_send_callback(callbacks) { _, frame, owner in
      guard let frame, let session = HTTP2Session.from(owner) else { return 0 }
      let header = frame.pointee.hd
      let isBody = header.type == UInt8(NGHTTP2_DATA.rawValue) || header.type == UInt8(NGHTTP2_HEADERS.rawValue)
      if isBody, header.flags & UInt8(NGHTTP2_FLAG_END_STREAM.rawValue) != 0 { session.responseEnds(header.stream_id) }
      return 0
    }
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks) { _, id, _, owner in
      HTTP2Session.from(owner)?.streamCloses(id)
      return 0
    }
    var option: OpaquePointer?
    guard nghttp2_option_new(&option) == 0 else { return nil }
    defer { nghttp2_option_del(option) }
    nghttp2_option_set_no_closed_streams(option, 1)
    nghttp2_option_set_no_auto_window_update(option, 1)
    var session: OpaquePointer?
    let owner = Unmanaged.passUnretained(self).toOpaque()
    guard nghttp2_session_server_new2(&session, callbacks, owner, option) == 0 else { return nil }
    return session
  }

  private func setReceivingCallbacks(_ callbacks: OpaquePointer?) {
    nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks) { _, frame, owner in
      guard let frame, let session = HTTP2Session.from(owner) else { return 0 }
      if frame.pointee.headers.cat == NGHTTP2_HCAT_REQUEST { session.streamBegins(frame.pointee.hd.stream_id) }
      return 0
    }
    nghttp2_session_callbacks_set_on_header_callback(callbacks) { _, frame, name, nameLength, value, length, _, owner in
      guard let frame, let session = HTTP2Session.from(owner) else { return 0 }
      // Trailers are ignored.
      guard frame.pointee.headers.cat == NGHTTP2_HCAT_REQUEST else { return 0 }
      session.header(
        frame.pointee.hd.stream_id, name: UnsafeBufferPointer(start: name, count: nameLength),
        value: UnsafeBufferPointer(start: value, count: length))
      return 0
    }
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks) { _, _, id, data, length, owner in
      HTTP2Session.from(owner)?.data(id, UnsafeBufferPointer(start: data, count: length))
      return 0
    }
    nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks) { _, frame, owner in
      guard let frame, let session = HTTP2Session.from(owner) else { return 0 }
      let header = frame.pointee.hd
      let endsStream = header.flags & UInt8(NGHTTP2_FLAG_END_STREAM.rawValue) != 0
      switch UInt32(header.type) {
      case NGHTTP2_HEADERS.rawValue where frame.pointee.headers.cat == NGHTTP2_HCAT_REQUEST:
        session.headersEnd(header.stream_id, endsStream: endsStream)
      case NGHTTP2_HEADERS.rawValue, NGHTTP2_DATA.rawValue:
        if endsStream { session.streamEnds(header.stream_id) }
      case NGHTTP2_RST_STREAM.rawValue: session.resetByClient()
      default: break
      }
      return 0
    }
  }

  private static func from(_ owner: UnsafeMutableRawPointer?) -> HTTP2Session? {
    owner.map { Unmanaged<HTTP2Session>.fromOpaque($0).takeUnretainedValue() }
  }
}

/// Limits how many streams a client may reset. A reset costs the client nothing, but the server a request
/// (CVE-2023-44487).
struct ResetBudget {
  private var tokens = 200.0
  private var last: UInt64 = 0
  private static let capacity = 200.0
  private static let perSecond = 20.0

  /// False if the limit is exceeded.
  mutating func take(now: UInt64) -> Bool {
    if last != 0, now > last { tokens = min(Self.capacity, tokens + Double(now - last) / 1e9 * Self.perSecond) }
    last = now
    tokens -= 1
    return tokens >= 0
  }
}
