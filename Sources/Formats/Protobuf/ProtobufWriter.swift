package import Primitives

/// Writes a protobuf message. As in proto3, a single number, text or byte string with its zero value is omitted.
package struct ProtobufWriter: Sendable {
  private enum WireType: UInt64 {
    case varint = 0
    case fixed64 = 1
    case lengthDelimited = 2
  }

  package private(set) var encoded: [UInt8] = []

  package init() {}

  package init(_ build: (inout ProtobufWriter) -> Void) { build(&self) }

  package mutating func int(_ number: Int, _ value: Int64) {
    if value != 0 { varint(number, UInt64(bitPattern: value)) }
  }

  /// These two also write zero, for the fields of a `oneof`.
  mutating func varint(_ number: Int, _ value: UInt64) {
    appendTag(number, .varint)
    appendVarint(value)
  }

  mutating func double(_ number: Int, _ value: Double) {
    appendTag(number, .fixed64)
    encoded += withUnsafeBytes(of: value.bitPattern.littleEndian) { Array($0) }
  }

  package mutating func bool(_ number: Int, _ value: Bool) { int(number, value ? 1 : 0) }

  package mutating func text(_ number: Int, _ value: String) { bytes(number, value.utf8) }

  package mutating func bytes(_ number: Int, _ value: some Collection<UInt8>) {
    if !value.isEmpty { appendField(number, value) }
  }

  /// A repeated field. Empty texts keep their places.
  package mutating func texts(_ number: Int, _ values: [String]) {
    for value in values { appendField(number, value.utf8) }
  }

  /// Also writes an empty message, which readers can tell from a missing one.
  package mutating func message(_ number: Int, _ build: (inout ProtobufWriter) -> Void) {
    appendField(number, ProtobufWriter(build).encoded)
  }

  /// A map with texts as values. The keys are sorted, so that equal maps have equal bytes.
  package mutating func map(_ number: Int, _ entries: StringMap<String>) {
    for (key, value) in entries.sorted(by: { $0.key < $1.key }) {
      message(number) { entry in
        entry.text(1, key)
        entry.text(2, value)
      }
    }
  }

  /// A `google.protobuf.Timestamp`, whose nanoseconds are never negative.
  package mutating func time(_ number: Int, _ value: Timestamp) {
    message(number) { time in
      time.int(1, value.seconds)
      time.int(2, value.nanoseconds &- value.seconds &* 1_000_000_000)
    }
  }

  private mutating func appendField(_ number: Int, _ value: some Collection<UInt8>) {
    appendTag(number, .lengthDelimited)
    appendVarint(UInt64(value.count))
    encoded.append(contentsOf: value)
  }

  private mutating func appendTag(_ number: Int, _ type: WireType) {
    appendVarint(UInt64(truncatingIfNeeded: number) << 3 | type.rawValue)
  }

  private mutating func appendVarint(_ value: UInt64) {
    var rest = value
    while rest >= 0x80 {
      encoded.append(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    encoded.append(UInt8(rest))
  }
}
