internal import Primitives

/// A server's reply in the protocol RESP2.
package enum RedisReply: Sendable, Equatable {
  case text(String)
  /// The first word is the kind of error, such as `WRONGPASS`.
  case error(String)
  case integer(Int64)
  /// Nil is a missing value.
  case list([RedisReply]?)
  case missing

  static let maxBytes = 1 << 20
  private static let maxDepth = 8

  /// Parses the reply at the start of the bytes. Nil if it is incomplete.
  static func parse(_ bytes: [UInt8]) throws(RedisError) -> RedisReply? {
    var position = 0
    return try parse(bytes, &position, depth: 0)
  }

  private static func parse(
    _ bytes: [UInt8], _ position: inout Int, depth: Int
  ) throws(RedisError) -> RedisReply? {
    guard let end = lineEnd(bytes, from: position) else { return nil }
    let type = bytes[position]
    let line = String(decoding: bytes[(position + 1)..<end], as: UTF8.self)
    position = end + 2
    switch type {
    case UInt8(ascii: "+"): return .text(line)
    case UInt8(ascii: "-"): return .error(line)
    case UInt8(ascii: ":"): return .integer(try number(line))
    case UInt8(ascii: "$"):
      let count = try number(line)
      if count < 0 { return .missing }
      guard count <= maxBytes else { throw .invalidReply }
      let textEnd = position + Int(count)
      // The text ends with CR and LF.
      guard bytes.count >= textEnd + 2 else { return nil }
      defer { position = textEnd + 2 }
      return .text(String(decoding: bytes[position..<textEnd], as: UTF8.self))
    case UInt8(ascii: "*"):
      let count = try number(line)
      if count < 0 { return .list(nil) }
      guard count <= maxBytes, depth < maxDepth else { throw .invalidReply }
      var items: [RedisReply] = []
      for _ in 0..<count {
        guard let item = try parse(bytes, &position, depth: depth + 1) else { return nil }
        items.append(item)
      }
      return .list(items)
    default: throw .invalidReply
    }
  }

  /// The position of the next CR LF after the type's byte.
  private static func lineEnd(_ bytes: [UInt8], from start: Int) -> Int? {
    guard start < bytes.count else { return nil }
    var position = start + 1
    while position + 1 < bytes.count {
      if bytes[position] == 0x0D, bytes[position + 1] == 0x0A { return position }
      position += 1
    }
    return nil
  }

  private static func number(_ text: String) throws(RedisError) -> Int64 {
    guard let number = Int64(text) else { throw .invalidReply }
    return number
  }
}
