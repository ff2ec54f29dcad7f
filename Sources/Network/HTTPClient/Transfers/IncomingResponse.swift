internal import HTTPClientAPI
internal import Primitives

/// A response as far as it has arrived. A plain struct.
struct IncomingResponse {
  enum Intake {
    case taken
    /// The caller reads slower than the server sends: nothing was taken, and the server must wait.
    case full
    /// The body has more bytes than the caller accepts.
    case tooLarge
  }

  /// Which bodies are passed on in pieces.
  enum Streaming: Equatable {
    case never
    case ifSuccessful
    case ifField(String)
  }

  /// So much of a streamed body waits for the caller.
  private static let streamedBytes = 256 << 10

  private let maxBytes: Int
  private let streaming: Streaming
  private var response = OutboundResponse(status: 0)
  private var hasBody = false
  /// Whether the head is complete, and the body is passed on in pieces.
  private(set) var isStreamed: Bool = false

  init(maxBytes: Int, streaming: Streaming) {
    self.maxBytes = maxBytes
    self.streaming = streaming
  }

  var hasStarted: Bool { response.status != 0 }

  /// Whether the caller has asked for the head of this response before its body.
  var opensEarly: Bool { if case .ifField = streaming { isStreamed } else { false } }

  /// A status line, a field or the empty line after them, with its line end.
  mutating func take(line: UnsafeRawBufferPointer) {
    // Trailers come after the body. Nobody needs them.
    if hasBody { return }
    var text = line[...]
    while text.last == 10 || text.last == 13 { text = text.dropLast() }
    if text.starts(with: "HTTP/".utf8) {
      // Also after an interim response such as 100 Continue, whose fields do not count.
      let status = text.drop { $0 != 0x20 }.dropFirst().prefix { $0 != 0x20 }
      response = OutboundResponse(status: Int(String(decoding: status, as: UTF8.self)) ?? 0)
      isStreamed = false
    } else if text.isEmpty {
      switch streaming {
      case .never: break
      case .ifSuccessful: isStreamed = (200..<300).contains(response.status)
      case .ifField(let name): isStreamed = response[header: name] != nil
      }
    } else if let colon = text.firstIndex(of: UInt8(ascii: ":")) {
      let name = String(decoding: text[..<colon], as: UTF8.self)
      let value = String(decoding: text[(colon + 1)...], as: UTF8.self)
      response.headers.append((name: name, value: value.trimmingWhitespace()))
    }
  }

  mutating func take(body bytes: UnsafeRawBufferPointer) -> Intake {
    hasBody = true
    if isStreamed {
      if response.body.count >= Self.streamedBytes { return .full }
    } else if bytes.count > maxBytes - response.body.count {
      return .tooLarge
    }
    response.body.append(contentsOf: bytes)
    return .taken
  }

  /// Whether there is something to pass on of a streamed body.
  var hasPiece: Bool { isStreamed && !response.body.isEmpty }

  mutating func takePiece() -> [UInt8]? {
    guard hasPiece else { return nil }
    defer { response.body = [] }
    return response.body
  }

  /// The response when it is complete.
  var whole: OutboundResponse { response }
}
