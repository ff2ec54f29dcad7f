internal import CZlib
internal import Primitives

/// Reads gzip files (RFC 1952).
package enum Gzip {
  /// The decompressed content. Nil if the file is damaged, or if the content is larger than `limit`.
  package static func unpack(_ file: [UInt8], limit: Int) -> [UInt8]? {
    var stream = z_stream()
    guard !file.isEmpty, file.count <= Int(UInt32.max), coffer_gzip_read(&stream) == Z_OK else { return nil }
    defer { inflateEnd(&stream) }
    var input = file
    return input.withUnsafeMutableBufferPointer { input -> [UInt8]? in
      stream.next_in = input.baseAddress
      stream.avail_in = UInt32(input.count)
      var output: [UInt8] = []
      while true {
        var status = Z_OK
        output += [UInt8](unsafeUninitializedCapacity: chunkBytes) { chunk, filled in
          stream.next_out = chunk.baseAddress
          stream.avail_out = UInt32(chunkBytes)
          status = inflate(&stream, Z_NO_FLUSH)
          filled = chunkBytes - Int(stream.avail_out)
        }
        guard output.count <= limit else { return nil }
        switch status {
        case Z_OK: continue
        case Z_STREAM_END:
          if stream.avail_in == 0 { return output }
          // A gzip file can have several members. The content is that of all.
          guard inflateReset(&stream) == Z_OK else { return nil }
        default: return nil
        }
      }
    }
  }

  private static let chunkBytes = 256 << 10
}
