package import Glibc
internal import Primitives
package import SecretMemory

/// A file that closes with its last reference, and that other programs do not inherit. Reads and writes go on after
/// signals and partial transfers.
package final class OpenFile: Sendable {
  package let descriptor: Int32
  package let path: String
  private let isBorrowed: Bool

  /// For a descriptor that somebody else closes.
  /// - Parameter path: for errors.
  package init(borrowing descriptor: Int32, path: String = "") {
    self.descriptor = descriptor
    self.path = path
    isBorrowed = true
  }

  /// - Parameter flags: of open(2).
  package init(_ path: String, flags: Int32, mode: UInt32 = 0o600) throws(FileFailure) {
    let opened = open(path, flags | O_CLOEXEC, mode)
    guard opened >= 0 else { throw FileFailure(flags & O_CREAT == 0 ? .open : .create, path) }
    descriptor = opened
    self.path = path
    isBorrowed = false
  }

  deinit { if !isBorrowed { close(descriptor) } }

  /// Never waits for another process, such as the writer of a named pipe.
  package static func reading(_ path: String) throws(FileFailure) -> OpenFile {
    try OpenFile(path, flags: O_RDONLY | O_NONBLOCK)
  }

  /// Empties the file, or creates one that only its owner can use.
  package static func creating(_ path: String, followsLink: Bool = true) throws(FileFailure) -> OpenFile {
    try OpenFile(path, flags: O_WRONLY | O_CREAT | O_TRUNC | (followsLink ? 0 : O_NOFOLLOW))
  }

  package func status() throws(FileFailure) -> stat {
    var status = stat()
    guard fstat(descriptor, &status) == 0 else { throw FileFailure(.read, path) }
    return status
  }

  /// What one read gives. Nil at the end of the file.
  package func nextPiece(upTo limit: Int = 256 << 10) throws(FileFailure) -> [UInt8]? {
    var outcome: Result<Int, FileFailure> = .success(0)
    let piece: [UInt8] = Array(unsafeUninitializedCapacity: limit) { buffer, filled in
      outcome = readOnce(into: buffer.baseAddress, count: limit)
      filled = (try? outcome.get()) ?? 0
    }
    return try outcome.get() == 0 ? nil : piece
  }

  /// Stops at the limit. To recognise a longer file, ask for one byte more.
  package func read(upTo limit: Int) throws(FileFailure) -> [UInt8] {
    var bytes: [UInt8] = []
    while bytes.count < limit, let piece = try nextPiece(upTo: min(limit - bytes.count, 64 << 10)) {
      bytes += piece
    }
    return bytes
  }

  /// The same, without a copy in memory that is not wiped. It allocates the whole limit.
  package func readSecret(upTo limit: Int) throws(FileFailure) -> SecretBytes {
    var outcome: Result<Int, FileFailure> = .success(0)
    var filled = 0
    let space = SecretBytes(count: limit) { buffer in
      while filled < limit {
        outcome = readOnce(into: buffer.baseAddress?.advanced(by: filled), count: limit - filled)
        guard case .success(let count) = outcome, count > 0 else { return }
        filled += count
      }
    }
    if case .failure(let failure) = outcome { throw failure }
    return filled == limit ? space : space.withBytes { SecretBytes(copying: $0.prefix(filled)) }
  }

  package func write(_ bytes: [UInt8]) throws(FileFailure) { try write(bytes[...]) }
  package func write(_ bytes: ArraySlice<UInt8>) throws(FileFailure) {
    try bytes.withUnsafeBytes { writeAll($0) }.get()
  }
  package func write(_ secret: SecretBytes) throws(FileFailure) { try secret.withBytes { writeAll($0) }.get() }

  /// Returns when the contents are on the disk.
  package func sync() throws(FileFailure) {
    guard fsync(descriptor) == 0 else { throw FileFailure(.write, path) }
  }

  /// Syncs the file and renames it, so a crash leaves the old target or the new one. `Folder.sync` makes the new one
  /// stay.
  package func commit(as target: String) throws(FileFailure) {
    guard fsync(descriptor) == 0, rename(path, target) == 0 else { throw FileFailure(.write, target) }
  }

  private func readOnce(into buffer: UnsafeMutableRawPointer?, count: Int) -> Result<Int, FileFailure> {
    while true {
      let filled = Glibc.read(descriptor, buffer, count)
      if filled >= 0 { return .success(filled) }
      if errno != EINTR { return .failure(FileFailure(.read, path)) }
    }
  }

  private func writeAll(_ bytes: UnsafeRawBufferPointer) -> Result<Void, FileFailure> {
    var written = 0
    while written < bytes.count {
      let count = Glibc.write(descriptor, bytes.baseAddress?.advanced(by: written), bytes.count - written)
      if count < 0 && errno == EINTR { continue }
      guard count > 0 else { return .failure(FileFailure(.write, path, code: count == 0 ? EIO : errno)) }
      written += count
    }
    return .success(())
  }
}
