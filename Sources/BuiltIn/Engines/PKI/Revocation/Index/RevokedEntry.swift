internal import Primitives
internal import StorageAPI
internal import X509

/// A revoked certificate, as the index of a CRL keeps it.
struct RevokedEntry: Sendable, Equatable {
  let serial: SerialNumber
  let revoked: Timestamp
  /// When the certificate ends.
  let notAfter: Timestamp

  /// Both times in seconds, the length of the serial number, and the serial number.
  var encoded: [UInt8] {
    var out: [UInt8] = []
    for time in [revoked, notAfter] { withUnsafeBytes(of: time.seconds.bigEndian) { out += $0 } }
    return out + [UInt8(truncatingIfNeeded: serial.magnitude.count)] + serial.magnitude
  }

  /// Reads any number of entries.
  static func decode(_ bytes: [UInt8]) throws(StoreError) -> [RevokedEntry] {
    var entries: [RevokedEntry] = []
    var rest = bytes[...]
    func time(_ bytes: ArraySlice<UInt8>) -> Timestamp {
      Timestamp(seconds: Int64(bitPattern: bytes.reduce(UInt64(0)) { $0 << 8 | UInt64($1) }))
    }
    while let count = rest.dropFirst(16).first {
      guard rest.count >= 17 + Int(count) else { throw damaged }
      let serial = SerialNumber(magnitude: Array(rest.dropFirst(17).prefix(Int(count))))
      entries.append(
        RevokedEntry(serial: serial, revoked: time(rest.prefix(8)), notAfter: time(rest.dropFirst(8).prefix(8))))
      rest = rest.dropFirst(17 + Int(count))
    }
    guard rest.isEmpty else { throw damaged }
    return entries
  }

  private static let damaged = StoreError.damaged(
    "the index of revoked certificates cannot be read: restore a snapshot")
}
