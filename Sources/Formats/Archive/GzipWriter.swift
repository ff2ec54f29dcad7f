internal import CZlib
internal import Primitives

/// Writes a gzip file (RFC 1952) piece by piece.
package final class GzipWriter {
  package enum Compression: Sendable {
    case balanced
    /// For ciphertext, which cannot be compressed.
    case none
  }

  private var stream = z_stream()
  private var isOpen: Bool

  package init(_ compression: Compression = .balanced) {
    isOpen = coffer_gzip_write(&stream, compression == .none ? Z_NO_COMPRESSION : Z_DEFAULT_COMPRESSION) == Z_OK
  }

  deinit { if isOpen { deflateEnd(&stream) } }

  /// Adds content and returns what is complete of the file.
  package func write(_ bytes: [UInt8]) -> [UInt8] { bytes.isEmpty ? [] : deflated(bytes, Z_NO_FLUSH) }

  /// Returns the rest of the file.
  package func finish() -> [UInt8] { deflated([], Z_FINISH) }

  private func deflated(_ bytes: [UInt8], _ flush: Int32) -> [UInt8] {
    // Only a lack of memory prevents compression, and then the program could not go on either.
    precondition(isOpen, "zlib cannot begin a stream")
    var output: [UInt8] = []
    var input = bytes
    input.withUnsafeMutableBufferPointer { input in
      stream.next_in = input.baseAddress
      stream.avail_in = UInt32(clamping: input.count)
      repeat {
        output += [UInt8](unsafeUninitializedCapacity: Self.chunkBytes) { chunk, filled in
          stream.next_out = chunk.baseAddress
          stream.avail_out = UInt32(Self.chunkBytes)
          deflate(&stream, flush)
          filled = Self.chunkBytes - Int(stream.avail_out)
        }
      } while stream.avail_out == 0
    }
    stream.next_in = nil
    return output
  }

  private static let chunkBytes = 64 << 10
}
