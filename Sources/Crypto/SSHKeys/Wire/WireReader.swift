internal import Primitives

/// Reads the fields of SSH's binary format (RFC 4251, section 5). It checks a length in the input before it copies
/// bytes.
package struct WireReader: ~Copyable {
  private var reader: ByteReader

  package init(_ bytes: [UInt8]) { reader = ByteReader(bytes) }

  package var isAtEnd: Bool { reader.isAtEnd }

  /// Takes the remaining bytes.
  package mutating func rest() -> [UInt8] { (try? take(reader.rest.count)) ?? [] }

  package mutating func take(_ count: Int) throws(SSHKeyError) -> [UInt8] {
    do { return Array(try reader.take(count)) } catch { throw .malformed }
  }

  package mutating func uint32() throws(SSHKeyError) -> UInt32 {
    do { return try reader.uint32() } catch { throw .malformed }
  }

  package mutating func uint64() throws(SSHKeyError) -> UInt64 {
    do { return try reader.uint64() } catch { throw .malformed }
  }

  package mutating func string() throws(SSHKeyError) -> [UInt8] { try take(Int(try uint32())) }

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
    if !isAtEnd { throw .malformed }
  }
}
