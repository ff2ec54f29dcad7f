internal import Primitives

/// Frames of WebSocket that the server sends (RFC 6455, section 5.2). They have no mask.
enum WebSocketFrame {
  enum Kind: UInt8 {
    case text = 1
    case close = 8
    case ping = 9
    case pong = 10
  }

  /// The maximum payload of frames other than data (section 5.5).
  static let maxControlBytes = 125

  static func append(_ kind: Kind, _ payload: some Collection<UInt8>, to out: inout [UInt8]) {
    out.append(0x80 | kind.rawValue)
    let count = payload.count
    if count <= maxControlBytes {
      out.append(UInt8(count))
    } else if count <= 0xFFFF {
      out.append(126)
      appendBigEndian(UInt64(count), bytes: 2, to: &out)
    } else {
      out.append(127)
      appendBigEndian(UInt64(count), bytes: 8, to: &out)
    }
    out.append(contentsOf: payload)
  }

  /// A long reason is cut at the end of a character.
  static func appendClose(_ code: UInt16, _ reason: String, to out: inout [UInt8]) {
    var payload: [UInt8] = []
    appendBigEndian(UInt64(code), bytes: 2, to: &payload)
    for scalar in reason.unicodeScalars {
      let bytes = Array(String(scalar).utf8)
      if payload.count + bytes.count > maxControlBytes { break }
      payload += bytes
    }
    append(.close, payload, to: &out)
  }

  private static func appendBigEndian(_ value: UInt64, bytes: Int, to out: inout [UInt8]) {
    for place in (0..<bytes).reversed() { out.append(UInt8(truncatingIfNeeded: value >> UInt64(8 * place))) }
  }
}
