internal import Primitives

/// Writes the engine's binary records: big-endian numbers, and strings after their length.
struct RecordWriter {
  private(set) var bytes: [UInt8] = []

  init(reserving capacity: Int) { bytes.reserveCapacity(capacity) }

  mutating func byte(_ value: UInt8) { bytes.append(value) }

  mutating func uint32(_ value: UInt32) { number(value.bigEndian) }
  mutating func int64(_ value: Int64) { number(value.bigEndian) }

  private mutating func number<N: FixedWidthInteger>(_ value: N) {
    withUnsafeBytes(of: value) { bytes.append(contentsOf: $0) }
  }

  mutating func text(_ value: some Collection<UInt8>) {
    uint32(UInt32(truncatingIfNeeded: value.count))
    bytes.append(contentsOf: value)
  }

  mutating func rest(_ value: some Collection<UInt8>) { bytes.append(contentsOf: value) }
}

/// Reads the records of `RecordWriter`. A read past the end throws an error.
struct RecordReader {
  struct Damaged: Error {}

  private let bytes: [UInt8]
  private(set) var offset = 0

  init(_ bytes: [UInt8]) { self.bytes = bytes }

  mutating func byte() throws(Damaged) -> UInt8 {
    guard offset < bytes.count else { throw Damaged() }
    offset += 1
    return bytes[offset - 1]
  }

  mutating func uint32() throws(Damaged) -> UInt32 { UInt32(bigEndian: try number()) }
  mutating func int64() throws(Damaged) -> Int64 { Int64(bigEndian: try number()) }

  private mutating func number<N: FixedWidthInteger & BitwiseCopyable>() throws(Damaged) -> N {
    let start = offset
    try skip(MemoryLayout<N>.size)
    return bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: start, as: N.self) }
  }

  mutating func timestamp() throws(Damaged) -> Timestamp { Timestamp(nanoseconds: try int64()) }

  mutating func text() throws(Damaged) -> ArraySlice<UInt8> {
    let count = Int(try uint32())
    guard count <= bytes.count - offset else { throw Damaged() }
    offset += count
    return bytes[offset - count..<offset]
  }

  mutating func string() throws(Damaged) -> String { String(decoding: try text(), as: UTF8.self) }

  mutating func skip(_ count: Int) throws(Damaged) {
    guard count >= 0, count <= bytes.count - offset else { throw Damaged() }
    offset += count
  }

  var rest: ArraySlice<UInt8> { bytes[offset...] }
}
