/// Writes binary records that `ByteReader` reads. Numbers are big-endian.
public struct ByteWriter {
  // Inlinable, because each write of a secret uses it.
  public var bytes: [UInt8] = []

  @inlinable
  public init(reserving capacity: Int = 0) { bytes.reserveCapacity(capacity) }

  @inlinable public mutating func byte(_ value: UInt8) { bytes.append(value) }
  @inlinable public mutating func uint32(_ value: UInt32) { fixed(value) }
  @inlinable public mutating func uint64(_ value: UInt64) { fixed(value) }
  @inlinable public mutating func int64(_ value: Int64) { fixed(value) }
  @inlinable public mutating func raw(_ value: some Sequence<UInt8>) { bytes.append(contentsOf: value) }

  /// Bytes after their number, which has 32 bits.
  @inlinable
  public mutating func counted(_ value: some Collection<UInt8>) {
    uint32(UInt32(clamping: value.count))
    raw(value)
  }

  /// Seven bits in each byte, the lowest first.
  @inlinable
  public mutating func varint(_ value: UInt64) {
    var rest = value
    while rest > 0x7F {
      bytes.append(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    bytes.append(UInt8(truncatingIfNeeded: rest))
  }

  @inlinable
  mutating func fixed(_ value: some FixedWidthInteger) {
    withUnsafeBytes(of: value.bigEndian) { bytes.append(contentsOf: $0) }
  }
}
