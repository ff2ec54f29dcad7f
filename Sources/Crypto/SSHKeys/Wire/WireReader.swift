internal import Primitives

/// Reads the fields of SSH's binary format (RFC 4251, section 5). It checks a length in the input before it copies
/// bytes.
package struct WireReader: ~Copyable {
  private let bytes: [UInt8]
  private var offset: Int
  private let end: Int

  package init(_ bytes: [UInt8]) {
    self.bytes = bytes
    offset = 0
    end = bytes.count
  }

  package var isAtEnd: Bool { offset == end }

  /// The remaining bytes.
  package mutating func rest() -> [UInt8] {
    defer { offset = end }
    return Array(bytes[offset..<end])
  }

  package mutating func take(_ count: Int) throws(SSHKeyError) -> [UInt8] {
    guard count >= 0, count <= end - offset else { throw .malformed }
    defer { offset += count }
    return Array(bytes[offset..<(offset + count)])
  }

  package mutating func uint32() throws(SSHKeyError) -> UInt32 {
    try take(4).reduce(0) { $0 << 8 | UInt32($1) }
  }

  package mutating func uint64() throws(SSHKeyError) -> UInt64 {
    try take(8).reduce(0) { $0 << 8 | UInt64($1) }
  }

  package mutating func string() throws(SSHKeyError) -> [UInt8] {
    try take(Int(try uint32()))
  }

  package mutating func text() throws(SSHKeyError) -> String {
    let bytes = try string()
    guard let text = String(validating: bytes, as: UTF8.self) else { throw .malformed }
    return text
  }

  /// A positive number in big-endian order, without the leading zero byte for the sign. Zero, negative numbers and
  /// numbers with unnecessary leading zeros are errors.
  package mutating func positiveNumber() throws(SSHKeyError) -> [UInt8] {
    let bytes = try string()
    guard let first = bytes.first, first & 0x80 == 0 else { throw .malformed }
    guard first == 0 else { return bytes }
    guard bytes.count > 1, bytes[1] & 0x80 != 0 else { throw .malformed }
    return Array(bytes[1...])
  }

  package consuming func finish() throws(SSHKeyError) {
    if offset != end { throw .malformed }
  }
}
