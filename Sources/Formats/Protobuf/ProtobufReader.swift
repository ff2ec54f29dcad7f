internal import Primitives

/// Reads fields one after the other.
package struct ProtobufReader {
  private var rest: ArraySlice<UInt8>

  package init(_ bytes: ArraySlice<UInt8>) { rest = bytes }

  package mutating func next() throws(ProtobufError) -> (Int, ProtobufMessage.Value)? {
    if rest.isEmpty { return nil }
    guard let tag = Self.varint(&rest), tag >> 3 > 0, let number = Int(exactly: tag >> 3) else { throw .malformed }
    switch tag & 7 {
    case 0:
      guard let value = Self.varint(&rest) else { throw .malformed }
      return (number, .number(value))
    case 1: return (number, .number(try fixed(8)))
    case 2:
      guard let count = Self.varint(&rest), count <= rest.count else { throw .malformed }
      defer { rest = rest.dropFirst(Int(count)) }
      return (number, .bytes(rest.prefix(Int(count))))
    case 5: return (number, .number(try fixed(4)))
    default: throw .malformed
    }
  }

  private mutating func fixed(_ count: Int) throws(ProtobufError) -> UInt64 {
    guard rest.count >= count else { throw .malformed }
    defer { rest = rest.dropFirst(count) }
    return rest.prefix(count).reversed().reduce(0) { $0 << 8 | UInt64($1) }
  }

  /// Nil if the number is cut off or too long; then nothing is removed.
  package static func varint(_ bytes: inout ArraySlice<UInt8>) -> UInt64? {
    var value: UInt64 = 0
    for (index, byte) in bytes.prefix(10).enumerated() {
      value |= UInt64(byte & 0x7F) << UInt64(7 * index)
      if byte < 0x80 {
        bytes = bytes.dropFirst(index + 1)
        return value
      }
    }
    return nil
  }
}
