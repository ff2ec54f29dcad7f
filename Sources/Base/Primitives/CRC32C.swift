internal import CSystem

/// The Castagnoli checksum (RFC 3720, section 12.1). It detects accidental damage, but not manipulation.
package enum CRC32C {
  /// - Parameter seed: the checksum of the bytes before. `checksum(b, seed: checksum(a))` is the checksum of a + b.
  package static func checksum(_ bytes: UnsafeRawBufferPointer, seed: UInt32 = 0) -> UInt32 {
    coffer_crc32c(seed, bytes.baseAddress, bytes.count)
  }

  package static func checksum(_ bytes: some Collection<UInt8>, seed: UInt32 = 0) -> UInt32 {
    bytes.withContiguousStorageIfAvailable { checksum(UnsafeRawBufferPointer($0), seed: seed) }
      ?? Array(bytes).withUnsafeBytes { checksum($0, seed: seed) }
  }
}
