internal import Primitives

/// Parses the frames of a client (RFC 6455, section 5). The server's streams go one way, so it accepts only pings,
/// pongs and the end.
struct WebSocketReader {
  enum Event: Equatable {
    case ping([UInt8])
    case pong
    /// The client ends the stream. Nil if it gives no code.
    case close(code: UInt16?)
    /// The client has violated the protocol. Close with this code. The reader accepts nothing more.
    case failure(code: UInt16, reason: String)
  }

  /// Two bytes of the head, four of the mask, then the payload.
  private var frame: [UInt8] = []
  private var hasFailed = false

  var bufferedBytes: Int { frame.count }

  /// Takes bytes up to the end of a frame. The event is nil if the frame is not complete.
  mutating func consume(_ bytes: UnsafeBufferPointer<UInt8>) -> (count: Int, event: Event?) {
    if hasFailed { return (bytes.count, nil) }
    var count = 0
    for byte in bytes {
      count += 1
      frame.append(byte)
      if frame.count == 2, let failure = headFailure {
        hasFailed = true
        frame = []
        return (count, failure)
      }
      if frame.count >= Self.headBytes, frame.count == Self.headBytes + payloadBytes {
        defer { frame = [] }
        return (count, event)
      }
    }
    return (count, nil)
  }

  private static let headBytes = 6
  private var payloadBytes: Int { Int(frame[1] & 0x7F) }

  private var headFailure: Event? {
    let first = frame[0]
    let second = frame[1]
    func violation(_ reason: String) -> Event { .failure(code: 1002, reason: reason) }
    if first & 0x70 != 0 { return violation("reserved bits are set") }
    if second & 0x80 == 0 { return violation("the frame has no mask") }
    switch first & 0x0F {
    case 0, 1, 2: return .failure(code: 1003, reason: "this stream accepts no messages")
    case 8, 9, 10: break
    default: return violation("unknown kind of frame")
    }
    if first & 0x80 == 0 || payloadBytes > WebSocketFrame.maxControlBytes { return violation("malformed frame") }
    return nil
  }

  /// The event of a complete frame.
  private var event: Event {
    let mask = frame[2..<Self.headBytes]
    let payload = frame[Self.headBytes...].enumerated().map { $1 ^ mask[2 + $0 % 4] }
    switch frame[0] & 0x0F {
    case 9: return .ping(payload)
    case 10: return .pong
    default:
      if payload.isEmpty { return .close(code: nil) }
      guard payload.count >= 2 else { return .failure(code: 1002, reason: "malformed close code") }
      return .close(code: UInt16(payload[0]) << 8 | UInt16(payload[1]))
    }
  }
}
