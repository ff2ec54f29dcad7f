internal import CZlib
internal import Primitives

/// Reads a gzip file (RFC 1952) piece by piece.
package final class GzipReader {
  private var stream = z_stream()
  private var isOpen = false
  /// Whether the file ended with the last piece, and its checksums were right.
  package private(set) var isComplete = false

  package init() { isOpen = coffer_gzip_read(&stream) == Z_OK }

  deinit { if isOpen { inflateEnd(&stream) } }

  /// Passes on the content of this piece. Returns false if the file is damaged.
  package func read(_ piece: ArraySlice<UInt8>, receive: ([UInt8]) throws -> Void) throws -> Bool {
    guard isOpen, piece.count <= Int(UInt32.max) else { return false }
    var input = Array(piece)
    return try input.withUnsafeMutableBufferPointer { input in
      defer { stream.next_in = nil }
      stream.next_in = input.baseAddress
      stream.avail_in = UInt32(input.count)
      while stream.avail_in > 0 || stream.avail_out == 0 && !isComplete {
        if isComplete {
          // A file can have several members. The content is that of all.
          guard inflateReset(&stream) == Z_OK else { return false }
          isComplete = false
        }
        var status = Z_OK
        let output = [UInt8](unsafeUninitializedCapacity: Self.chunkBytes) { chunk, filled in
          stream.next_out = chunk.baseAddress
          stream.avail_out = UInt32(Self.chunkBytes)
          status = inflate(&stream, Z_NO_FLUSH)
          filled = Self.chunkBytes - Int(stream.avail_out)
        }
        if !output.isEmpty { try receive(output) }
        switch status {
        case Z_OK: continue
        case Z_STREAM_END: isComplete = true
        // There is nothing to read and nothing to write.
        case Z_BUF_ERROR: return true
        default: return false
        }
      }
      return true
    }
  }

  private static let chunkBytes = 256 << 10
}
