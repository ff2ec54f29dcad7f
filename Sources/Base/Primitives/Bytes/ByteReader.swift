/// Reads the records of `ByteWriter`. A read past the end throws, and copies nothing.
public struct ByteReader {
  public struct Damaged: Error {
    public init() {}
  }

  // Inlinable, because each read of a secret uses it.
  @usableFromInline let bytes: [UInt8]
  @usableFromInline var offset = 0

  @inlinable public init(_ bytes: [UInt8]) { self.bytes = bytes }

  @inlinable public var rest: ArraySlice<UInt8> { bytes[offset...] }
  @inlinable public var isAtEnd: Bool { offset == bytes.count }

  @inlinable
  public mutating func skip(_ count: Int) throws(Damaged) {
    guard count >= 0, count <= bytes.count - offset else { throw Damaged() }
    offset += count
  }

  @inlinable
  public mutating func take(_ count: Int) throws(Damaged) -> ArraySlice<UInt8> {
    try skip(count)
    return bytes[offset - count..<offset]
  }

  @inlinable
  public mutating func byte() throws(Damaged) -> UInt8 {
    try skip(1)
    return bytes[offset - 1]
  }

  @inlinable public mutating func uint32() throws(Damaged) -> UInt32 { try fixed() }
  @inlinable public mutating func uint64() throws(Damaged) -> UInt64 { try fixed() }
  @inlinable public mutating func int64() throws(Damaged) -> Int64 { try fixed() }
  @inlinable public mutating func counted() throws(Damaged) -> ArraySlice<UInt8> { try take(Int(try uint32())) }
  @inlinable public mutating func string() throws(Damaged) -> String { String(decoding: try counted(), as: UTF8.self) }

  package mutating func timestamp() throws(Damaged) -> Timestamp { Timestamp(nanoseconds: try int64()) }

  @inlinable
  public mutating func varint() throws(Damaged) -> UInt64 {
    var number: UInt64 = 0
    for shift in stride(from: 0 as UInt64, to: 64, by: 7) {
      let byte = try byte()
      number |= UInt64(byte & 0x7F) << shift
      if byte < 0x80 { return number }
    }
    throw Damaged()
  }

  @inlinable
  mutating func fixed<Number: FixedWidthInteger & BitwiseCopyable>() throws(Damaged) -> Number {
    let start = offset
    try skip(MemoryLayout<Number>.size)
    return Number(bigEndian: bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: start, as: Number.self) })
  }
}
