internal import Primitives

/// A request and its response in an HTTP/2 session.
final class HTTP2Stream {
  let id: Int32
  private(set) var method = ""
  private(set) var path = ""
  private(set) var query = ""
  private var authority: [UInt8] = []
  private(set) var headers = HTTPHeaders()
  private var headerBytes = 0
  private var hasHost = false
  private(set) var contentLength: Int?
  /// The client waits for status 100 before it sends the body (RFC 9110, section 10.1.1).
  private(set) var expectsContinue = false
  private(set) var failure: HTTPFailure?
  let started: UInt64
  let client: ClientPresence = .init()

  var body: [UInt8] = []
  /// Nil if the body stays in memory, and has the listener's limit.
  var spoolFolder: SpoolFolder?
  /// What comes before `body`, if that is too much for memory.
  var spooledBody: SpoolFile?
  var intake: BodyIntake = BodyIntake()
  /// The bytes that have arrived while the body was not admitted. The window stays smaller by them until it is.
  var withheldBytes = 0
  /// The client has not ended the request.
  var isReceiving = true
  /// The server has responded before the request was complete, and ignores the rest.
  var isRefused = false
  var hasResponse = false
  var responseBody: [UInt8] = []
  /// Bytes of `responseBody` that are already in frames.
  var sentBytes = 0
  var channel: HTTP2BodyChannel?
  /// The source of `responseBody` if the response is a stream of messages.
  var feed: MessageFeed?

  init(id: Int32, started: UInt64) {
    self.id = id
    self.started = started
  }

  /// The session forgets a stream when the client resets it or the connection ends.
  deinit { client.end() }

  var isHead: Bool { method == "HEAD" }

  var receivedBytes: Int { body.count + (spooledBody?.count ?? 0) }

  var hasUnsentBytes: Bool { sentBytes < responseBody.count || channel?.hasBytes == true }

  func deadline(_ timeouts: ClientTimeouts) -> UInt64 {
    intake.timeout(HTTPConnection.deadline(intake.progress?.time ?? started, timeouts.request))
  }

  func add(name: UnsafeBufferPointer<UInt8>, value: UnsafeBufferPointer<UInt8>, limits: ServerLimits) {
    // The calculation of SETTINGS_MAX_HEADER_LIST_SIZE (RFC 9113, section 6.5.2).
    headerBytes += name.count + value.count + 32
    guard failure == nil else { return }
    guard headerBytes <= limits.headerBytes, headers.count < limits.headerCount else {
      failure = .headersTooLarge
      return
    }
    guard name.first == UInt8(ascii: ":") else {
      if name.elementsEqual("host".utf8) { hasHost = true }
      if name.elementsEqual("content-length".utf8) { contentLength = Int(String(decoding: value, as: UTF8.self)) }
      if name.elementsEqual("expect".utf8) {
        expectsContinue = value.lazy.map(\.asciiLowercased).elementsEqual("100-continue".utf8)
      }
      headers.append(name: name, value: value)
      return
    }
    switch String(decoding: name, as: UTF8.self) {
    case ":method": method = String(decoding: value, as: UTF8.self)
    case ":authority": authority = [UInt8](value)
    case ":path": setTarget(value)
    default: break
    }
  }

  private func setTarget(_ target: UnsafeBufferPointer<UInt8>) {
    guard target.allSatisfy({ $0 > 0x20 && $0 != 0x7F }) else {
      failure = .badRequest("malformed request target")
      return
    }
    let mark = target.firstIndex(of: UInt8(ascii: "?"))
    path = String(decoding: target[..<(mark ?? target.count)], as: UTF8.self)
    if let mark { query = String(decoding: target[(mark + 1)...], as: UTF8.self) }
  }

  /// Validates the complete head.
  func check() -> HTTPFailure? {
    if method == "CONNECT" { return nil }
    guard path.utf8.first == UInt8(ascii: "/") || path == "*" && method == "OPTIONS" else {
      return .badRequest("malformed request target")
    }
    return nil
  }

  func takeHeaders() -> HTTPHeaders {
    if !hasHost, !authority.isEmpty { headers.append(name: "host".utf8, value: authority) }
    defer { headers = HTTPHeaders() }
    return headers
  }
}
