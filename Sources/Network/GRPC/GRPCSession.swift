internal import CNGHTTP2
internal import Primitives

/// The calls of one connection, as streams of nghttp2. It turns bytes into events and calls into bytes, and neither
/// waits nor knows the socket.
final class GRPCSession {
  typealias Header = (name: String, value: String)

  /// Received data is consumed at once and limited by the budget, so small windows would only add round trips.
  private static let windowBytes: Int32 = 1 << 28
  private static let broken: GRPCError = .connection("the other side has broken the rules of HTTP/2")
  private static let responseHeaders: [Header] = [(":status", "200"), ("content-type", "application/grpc")]

  private let isServer: Bool
  private let limits: GRPCLimits
  private let budget: ByteBudget
  private var session: OpaquePointer?
  private var calls: [Int32: GRPCCallState] = [:]
  /// The replies of a server that are not completely sent.
  private(set) var unsentReplies: Set<Int32> = []
  /// Grows whenever a part of a message is sent.
  private(set) var sentMessageBytes: Int = 0
  /// Whether the other side has sent its settings. A server does that only after it has accepted the certificate.
  private(set) var hasPeerSettings: Bool = false
  var events: [SessionEvent] = []
  /// The connection releases these outside its lock, because a closure can own the client, whose deinit takes it.
  var endedStreams: [GRPCCallState] = []

  init(isServer: Bool, limits: GRPCLimits, budget: ByteBudget) throws(GRPCError) {
    self.isServer = isServer
    self.limits = limits
    self.budget = budget
    session = makeSession()
    guard session != nil else { throw .connection("nghttp2 cannot create a session") }
    let settings = [
      (NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, Int(Self.windowBytes)),
      (NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, limits.maxHeaderBytes),
      isServer ? (NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, limits.maxCalls) : (NGHTTP2_SETTINGS_ENABLE_PUSH, 0),
    ].map { nghttp2_settings_entry(settings_id: Int32($0.rawValue), value: UInt32($1)) }
    nghttp2_submit_settings(session, 0, settings, settings.count)
    nghttp2_session_set_local_window_size(session, 0, 0, Self.windowBytes)
  }

  deinit { nghttp2_session_del(session) }

  // MARK: Bytes

  func receive(_ bytes: UnsafeRawBufferPointer) throws(GRPCError) {
    let count = nghttp2_session_mem_recv(session, bytes.baseAddress?.assumingMemoryBound(to: UInt8.self), bytes.count)
    guard count >= 0 else { throw Self.broken }
  }

  /// The next frames. It stops once they have `limit` bytes.
  func output(upTo limit: Int) throws(GRPCError) -> [UInt8] {
    var output: [UInt8] = []
    while output.count < limit {
      var frame: UnsafePointer<UInt8>?
      let count = nghttp2_session_mem_send(session, &frame)
      guard count >= 0 else { throw Self.broken }
      if count == 0 { break }
      output.append(contentsOf: UnsafeBufferPointer(start: frame, count: count))
    }
    return output
  }

  /// Whether a GOAWAY, from either side, has left nothing to do.
  var hasEnded: Bool { nghttp2_session_want_read(session) == 0 && nghttp2_session_want_write(session) == 0 }

  /// Whether frames pile up: resets for a peer that does not read, or cancelled calls for one that allows no stream.
  var isFlooded: Bool { nghttp2_session_get_outbound_queue_size(session) > 1024 + 4 * limits.maxCalls }

  // MARK: Calls of a client

  var acceptsCalls: Bool { nghttp2_session_check_request_allowed(session) != 0 }

  /// - Parameter request: the only message of a unary call.
  func start(_ kind: GRPCCallState.Kind, headers: [Header], request: [UInt8]?) throws(GRPCError) -> Int32 {
    guard acceptsCalls else { throw .connection("the other side accepts no more calls") }
    guard calls.count < limits.maxCalls else { throw .status(GRPCStatus(.resourceExhausted, "too many calls at once")) }
    let call = GRPCCallState(kind, limits: limits, budget: budget)
    if let request {
      guard request.count <= limits.maxMessageBytes else { throw .tooLarge }
      // The caller keeps these bytes anyway, so they do not count towards the budget.
      call.outgoing.append(Message(bytes: request))
      call.isFinished = true
    }
    var provider = Self.provider
    let id = Self.withFields(headers) { nghttp2_submit_request(session, nil, $0, $1, &provider, nil) }
    guard id > 0 else { throw .connection("nghttp2 cannot start a call") }
    calls[id] = call
    return id
  }

  func send(_ bytes: [UInt8], on id: Int32) throws(GRPCError) {
    guard let call = calls[id], !call.isFinished else { throw .connection("the stream has ended") }
    guard call.outgoing.count < limits.maxCalls else { throw .connection("the other side does not read the stream") }
    call.outgoing.append(try reserved(bytes))
    nghttp2_session_resume_data(session, id)
  }

  func finish(_ id: Int32) {
    calls[id]?.isFinished = true
    nghttp2_session_resume_data(session, id)
  }

  /// Ends a call, and resets its stream if that is still open in one direction.
  func end(_ id: Int32, with result: Result<[UInt8], GRPCError>, resets: Bool = true) {
    guard let call = calls.removeValue(forKey: id) else { return }
    unsentReplies.remove(id)
    if case .unary(let outcome) = call.kind { events.append(.ended(outcome, result)) }
    if case .stream = call.kind { endedStreams.append(call) }
    if resets { nghttp2_submit_rst_stream(session, 0, id, NGHTTP2_CANCEL.rawValue) }
  }

  func failAllCalls(_ error: GRPCError) {
    for id in calls.keys { end(id, with: .failure(error), resets: false) }
  }

  // MARK: Calls of a server

  func isAwaited(_ id: Int32) -> Bool { calls[id] != nil }

  func respond(to id: Int32, with result: Result<[UInt8], GRPCStatus>) {
    guard let call = calls[id], !call.isFinished else { return }
    switch result {
    case .success(let bytes):
      do { call.outgoing.append(try reserved(bytes)) } catch { return fail(id, error) }
      unsentReplies.insert(id)
      var provider = Self.provider
      _ = Self.withFields(Self.responseHeaders) { nghttp2_submit_response(session, id, $0, $1, &provider) }
    case .failure(let status):
      // Escapes can triple the length, and the client has a limit for headers, too.
      let text = PercentEncoding.encode(String(decoding: status.message.utf8.prefix(2048), as: UTF8.self))
      let headers = Self.responseHeaders + [("grpc-status", String(status.code.rawValue)), ("grpc-message", text)]
      _ = Self.withFields(headers) { nghttp2_submit_response(session, id, $0, $1, nil) }
    }
    call.isFinished = true
    call.stopReceiving()
  }

  private func reserved(_ bytes: [UInt8]) throws(GRPCError) -> Message {
    guard bytes.count <= limits.maxMessageBytes, let reservation = budget.reserve(bytes.count) else { throw .tooLarge }
    return Message(bytes: bytes, reservation: reservation)
  }

  private func fail(_ id: Int32, _ error: GRPCError) {
    guard isServer else { return end(id, with: .failure(error)) }
    respond(to: id, with: .failure(GRPCStatus(error == .tooLarge ? .resourceExhausted : .internal, error.description)))
  }

  // MARK: What nghttp2 reports

  /// Passes input to a call that still takes it. An error ends only this call.
  private func feed(_ id: Int32, _ body: (GRPCCallState) throws(GRPCError) -> Void) {
    guard let call = calls[id], call.decoder != nil else { return }
    do { try body(call) } catch { fail(id, error) }
  }

  private func received(_ frame: nghttp2_frame_hd) {
    if frame.type == NGHTTP2_SETTINGS.rawValue { hasPeerSettings = true }
    guard frame.type == NGHTTP2_DATA.rawValue || frame.type == NGHTTP2_HEADERS.rawValue,
      UInt32(frame.flags) & NGHTTP2_FLAG_END_STREAM.rawValue != 0
    else { return }
    let id = frame.stream_id
    feed(id) { call throws(GRPCError) in
      if isServer {
        events.append(.request(ServedRequest(id: id, method: call.method, message: try call.takeMessage())))
      } else {
        let result = Result { () throws(GRPCError) in try call.takeMessage().bytes }
        end(id, with: result, resets: nghttp2_session_get_stream_local_close(session, id) == 0)
      }
    }
  }

  /// Fills a DATA frame. Returns its length, or a code of nghttp2.
  private func provide(_ id: Int32, _ space: UnsafeMutableRawBufferPointer, flags: inout UInt32) -> Int {
    guard let call = calls[id] else { return Int(NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE.rawValue) }
    let count = call.outgoing.write(to: space)
    sentMessageBytes &+= count
    guard call.isFinished, call.outgoing.count == 0 else {
      return count > 0 ? count : Int(NGHTTP2_ERR_DEFERRED.rawValue)
    }
    flags |= NGHTTP2_DATA_FLAG_EOF.rawValue
    if isServer {
      unsentReplies.remove(id)
      flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM.rawValue
      _ = Self.withFields([("grpc-status", "0")]) { nghttp2_submit_trailer(session, id, $0, $1) }
    }
    return count
  }
}

// MARK: The interface of nghttp2

extension GRPCSession {
  private static func of(_ owner: UnsafeMutableRawPointer?) -> GRPCSession? {
    owner.map { Unmanaged.fromOpaque($0).takeUnretainedValue() }
  }

  private static var provider: nghttp2_data_provider {
    nghttp2_data_provider(source: nghttp2_data_source()) { _, id, space, count, flags, _, owner in
      guard let this = GRPCSession.of(owner), let flags else { return Int(NGHTTP2_ERR_CALLBACK_FAILURE.rawValue) }
      return this.provide(id, UnsafeMutableRawBufferPointer(start: space, count: count), flags: &flags.pointee)
    }
  }

  private static func withFields(_ headers: [Header], _ body: (UnsafePointer<nghttp2_nv>, Int) -> Int32) -> Int32 {
    var text: [UInt8] = []
    text.reserveCapacity(256)
    for (name, value) in headers {
      text.append(contentsOf: name.utf8)
      text.append(contentsOf: value.utf8)
    }
    return text.withUnsafeMutableBufferPointer { text in
      var next = text.baseAddress
      let fields = headers.map { name, value in
        let nameBytes = name.utf8.count
        let valueBytes = value.utf8.count
        defer { next = next?.advanced(by: nameBytes + valueBytes) }
        return nghttp2_nv(
          name: next, value: next?.advanced(by: nameBytes), namelen: nameBytes, valuelen: valueBytes, flags: 0)
      }
      return body(fields, fields.count)
    }
  }

  private func makeSession() -> OpaquePointer? {
    var callbacks: OpaquePointer?
    guard nghttp2_session_callbacks_new(&callbacks) == 0 else { return nil }
    defer { nghttp2_session_callbacks_del(callbacks) }
    nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks) { _, frame, owner in
      if let this = GRPCSession.of(owner), let frame, frame.pointee.headers.cat == NGHTTP2_HCAT_REQUEST {
        this.calls[frame.pointee.hd.stream_id] = GRPCCallState(.served, limits: this.limits, budget: this.budget)
      }
      return 0
    }
    nghttp2_session_callbacks_set_on_header_callback(callbacks) { _, frame, name, nameBytes, value, count, _, owner in
      GRPCSession.of(owner)?.feed(frame?.pointee.hd.stream_id ?? 0) { call throws(GRPCError) in
        try call.receiveHeader(.init(start: name, count: nameBytes), .init(start: value, count: count))
      }
      return 0
    }
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks) { _, _, id, data, count, owner in
      guard let this = GRPCSession.of(owner) else { return 0 }
      this.feed(id) { call throws(GRPCError) in
        try call.receiveData(UnsafeRawBufferPointer(start: data, count: count), events: &this.events)
      }
      return 0
    }
    nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks) { _, frame, owner in
      if let frame { GRPCSession.of(owner)?.received(frame.pointee.hd) }
      return 0
    }
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks) { _, id, _, owner in
      GRPCSession.of(owner)?.end(id, with: .failure(.connection("the other side has reset the call")), resets: false)
      return 0
    }
    var options: OpaquePointer?
    guard nghttp2_option_new(&options) == 0 else { return nil }
    defer { nghttp2_option_del(options) }
    nghttp2_option_set_no_closed_streams(options, 1)
    var session: OpaquePointer?
    let make = isServer ? nghttp2_session_server_new2 : nghttp2_session_client_new2
    return make(&session, callbacks, Unmanaged.passUnretained(self).toOpaque(), options) == 0 ? session : nil
  }
}
