internal import CZlib
internal import Primitives

/// What PNG images consist of.
package enum Zlib {
  /// The content in the format of RFC 1950.
  package static func compressed(_ content: [UInt8]) -> [UInt8] {
    var count = compressBound(UInt(content.count))
    return [UInt8](unsafeUninitializedCapacity: Int(count)) { output, filled in
      compress(output.baseAddress, &count, content, UInt(content.count))
      filled = Int(count)
    }
  }

  /// The checksum of RFC 1952, section 8.
  package static func crc32(_ bytes: [UInt8]) -> UInt32 {
    UInt32(truncatingIfNeeded: crc32_z(0, bytes, bytes.count))
  }
}
