internal import Glibc
internal import Primitives

// Public, so that the compiler specialises these functions for the stores.

/// Integers in little-endian order.
extension [UInt8] {
  /// Appends the bytes of an integer.
  @inlinable
  public mutating func appendField(_ value: some FixedWidthInteger) {
    Swift.withUnsafeBytes(of: value.littleEndian) { append(contentsOf: $0) }
  }

  /// Replaces the bytes at `offset` by those of an integer. They must exist.
  @inlinable
  public mutating func setField(_ value: some FixedWidthInteger, at offset: Int) {
    Swift.withUnsafeBytes(of: value.littleEndian) { field in
      replaceSubrange(offset..<(offset + field.count), with: field)
    }
  }
}

extension UnsafeRawBufferPointer {
  /// The integer at `offset`. Nil if the buffer is too short.
  @inlinable
  public func field<Number: FixedWidthInteger>(_ type: Number.Type, at offset: Int) -> Number? {
    guard offset >= 0, offset <= count - MemoryLayout<Number>.size else { return nil }
    return Number(littleEndian: loadUnaligned(fromByteOffset: offset, as: Number.self))
  }

  /// The bytes from `offset` on. Nil if the buffer is too short.
  @inlinable
  public func bytes(at offset: Int, count length: Int) -> UnsafeRawBufferPointer? {
    guard offset >= 0, length >= 0, offset <= count - length else { return nil }
    return UnsafeRawBufferPointer(rebasing: self[offset..<(offset + length)])
  }

  /// True if all bytes from `offset` on are zero.
  package func isZero(from offset: Int) -> Bool {
    guard offset < count, let start = baseAddress?.advanced(by: offset) else { return true }
    // Each byte equals the next one. A start checks megabytes, and memcmp is quick in unoptimised builds, too.
    return self[offset] == 0 && memcmp(start, start + 1, count - offset - 1) == 0
  }
}
