package import Primitives

/// The fields of SSH's binary format (RFC 4251, section 5).
extension ByteWriter {
  package mutating func string(_ bytes: some Collection<UInt8>) { counted(bytes) }
  package mutating func string(_ text: String) { counted(text.utf8) }

  /// A number that is not negative, in big-endian order.
  package mutating func number(_ bytes: some Collection<UInt8>) {
    let significant = Array(bytes.drop { $0 == 0 })
    counted((significant.first ?? 0) & 0x80 != 0 ? [0] + significant : significant)
  }
}
