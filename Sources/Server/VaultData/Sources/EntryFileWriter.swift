internal import Files
internal import Primitives
internal import VaultRecords

/// Writes the file of an `EntryFile`.
final class EntryFileWriter {
  private static let bufferBytes = 1 << 20

  private let file: OpenFile
  private var buffer: [UInt8] = []
  private var written = 0

  init(_ path: String) throws(VaultDataError) {
    do throws(FileFailure) { file = try .creating(path) } catch { throw .file(error.description) }
    buffer.reserveCapacity(Self.bufferBytes)
  }

  /// Returns the offset of the entry.
  func append(path: ArraySlice<UInt8>, value: ArraySlice<UInt8>) throws(VaultDataError) -> UInt64 {
    let offset = written + buffer.count
    for number in [0, EntryFile.headBytes, path.count, value.count] {
      withUnsafeBytes(of: UInt32(truncatingIfNeeded: number).littleEndian) { buffer.append(contentsOf: $0) }
    }
    buffer += path
    buffer += value
    if buffer.count >= Self.bufferBytes { try finish() }
    return UInt64(offset)
  }

  /// Writes the rest.
  func finish() throws(VaultDataError) {
    do throws(FileFailure) { try file.write(buffer) } catch { throw .file(error.description) }
    written += buffer.count
    buffer.removeAll(keepingCapacity: true)
  }
}
