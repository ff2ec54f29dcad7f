internal import Primitives
internal import Protobuf

/// Snappy's framing format, in which Vault compresses identities.
enum Snappy {
  static let beginning: [UInt8] = [0xFF, 6, 0, 0] + Array("sNaPpY".utf8)
  /// A frame has at most this much content.
  private static let maximumFrameBytes = 65_536

  /// Nil if the data is damaged, or if its content is larger than `limit`.
  static func unpack(_ data: ArraySlice<UInt8>, limit: Int) -> [UInt8]? {
    var rest = data
    var out: [UInt8] = []
    while !rest.isEmpty {
      guard rest.count >= 4 else { return nil }
      let head = Array(rest.prefix(4))
      let count = Int(head[1]) | Int(head[2]) << 8 | Int(head[3]) << 16
      rest = rest.dropFirst(4)
      guard count <= rest.count else { return nil }
      let frame = rest.prefix(count)
      rest = rest.dropFirst(count)
      switch head[0] {
      case 0, 1:
        guard frame.count >= 4 else { return nil }
        let content = head[0] == 1 ? Array(frame.dropFirst(4)) : block(frame.dropFirst(4))
        guard let content, content.count <= maximumFrameBytes, out.count + content.count <= limit,
          Array(frame.prefix(4)).littleEndian32(at: 0) == masked(CRC32C.checksum(content))
        else { return nil }
        out += content
      // Frames that a reader may skip, and the beginning, which can repeat.
      case 0x80...0xFF: continue
      default: return nil
      }
    }
    return out
  }

  private static func masked(_ sum: UInt32) -> UInt32 { (sum >> 15 | sum << 17) &+ 0xa282_ead8 }

  /// A block: its length, then literal bytes and copies of earlier ones.
  private static func block(_ data: ArraySlice<UInt8>) -> [UInt8]? {
    var rest = data
    guard let total = ProtobufReader.varint(&rest), total <= maximumFrameBytes else { return nil }
    var out: [UInt8] = []
    out.reserveCapacity(Int(total))
    func number(_ count: Int) -> Int? {
      guard rest.count >= count else { return nil }
      defer { rest = rest.dropFirst(count) }
      return rest.prefix(count).reversed().reduce(0) { $0 << 8 | Int($1) }
    }
    while let tag = rest.popFirst() {
      let high = Int(tag >> 2)
      if tag & 3 == 0 {
        guard let count = high < 60 ? high : number(high - 59), count < rest.count else { return nil }
        out += rest.prefix(count + 1)
        rest = rest.dropFirst(count + 1)
        continue
      }
      let (count, distance): (Int, Int?)
      switch tag & 3 {
      case 1:
        count = (high & 7) + 4
        distance = number(1).map { Int(tag >> 5) << 8 | $0 }
      case 2:
        count = high + 1
        distance = number(2)
      default:
        count = high + 1
        distance = number(4)
      }
      guard let distance, distance > 0, distance <= out.count, out.count + count <= maximumFrameBytes else {
        return nil
      }
      // The copy can overlap its own result.
      for _ in 0..<count { out.append(out[out.count - distance]) }
    }
    return out.count == Int(total) ? out : nil
  }
}
