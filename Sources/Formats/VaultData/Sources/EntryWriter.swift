internal import Glibc
internal import Primitives
internal import VaultRecords

/// Writes the file of an `EntryFile`.
final class EntryWriter {
  private static let bufferBytes = 1 << 20

  private let path: String
  private let descriptor: Int32
  private var buffer: [UInt8] = []
  private var written = 0

  init(_ path: String) throws(VaultDataError) {
    self.path = path
    descriptor = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw .file("cannot create \(path): \(String(cString: strerror(errno)))") }
    buffer.reserveCapacity(Self.bufferBytes)
  }

  deinit { close(descriptor) }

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
    var done = 0
    while done < buffer.count {
      let n = buffer.withUnsafeBytes { write(descriptor, $0.baseAddress.map { $0 + done }, $0.count - done) }
      if n < 0 && errno == EINTR { continue }
      guard n > 0 else { throw .file("cannot write \(path): \(String(cString: strerror(errno)))") }
      done += n
    }
    written += buffer.count
    buffer.removeAll(keepingCapacity: true)
  }
}
