internal import Files
internal import Glibc
package import Primitives

/// A folder for bodies that are too large for memory.
package final class SpoolFolder: Sendable {
  /// Smaller bodies stay in memory.
  package static let pieceBytes = 1 << 20

  fileprivate let path: String
  fileprivate let usedBytes = Locked(0)

  package init(_ path: String) { self.path = path }

  /// Whether a body could need a file, or a size beyond the listener's limit.
  /// - Parameter length: nil if the client has not declared it.
  static func mayBeNeeded(length: Int?, limit: Int) -> Bool { length.map { $0 > min(pieceBytes, limit) } ?? true }

  /// Extends a usual time limit for a request with such a body. It allows for a slow disk and a slow cluster.
  package static func timeLimit(_ usual: TimeSpan, forBytes count: Int) -> TimeSpan {
    .seconds(min(usual.seconds + 60 + Int64(count >> 18), 1 << 32))
  }
}

/// Why a `SpoolFile` does not have its content.
package struct SpoolError: Error, CustomStringConvertible {
  package let isFull: Bool
  package let description: String

  fileprivate init(_ code: Int32, _ folder: SpoolFolder) {
    isFull = code == ENOSPC || code == EDQUOT
    description = "cannot keep the file in \(folder.path): \(SystemError.text(code))"
  }
}

/// A file without a name, which ends with its last reference or with the process. One thread at a time may write it.
package final class SpoolFile: Sendable {
  /// -1 if the file could not be created.
  package let descriptor: Int32
  private let folder: SpoolFolder
  private let state: Locked<(count: Int, stored: Int, failure: SpoolError?)>

  package init(in folder: SpoolFolder) {
    let path = "\(folder.path)/spool-\(RandomSource.system.base62(16)).tmp"
    let descriptor = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    let failure = descriptor < 0 ? SpoolError(errno, folder) : nil
    unlink(path)
    self.descriptor = descriptor
    self.folder = folder
    state = Locked((0, 0, failure))
  }

  deinit {
    release()
    if descriptor >= 0 { close(descriptor) }
  }

  /// All bytes that were appended, also after an error.
  package var count: Int { state.withLock { $0.count } }

  /// Moves what has arrived of a body into the file.
  func drain(_ body: inout [UInt8]) {
    append(body[...])
    body.removeAll(keepingCapacity: true)
  }

  /// Errors are kept for `check`, so a client hears of them only after its rights were checked.
  package func append(_ bytes: ArraySlice<UInt8>) {
    let isGood = state.withLock { state -> Bool in
      state.count += bytes.count
      if state.failure == nil { state.stored += bytes.count }
      return state.failure == nil
    }
    guard isGood, let code = write(bytes) else { return }
    state.withLock { $0.failure = SpoolError(code, folder) }
    _ = ftruncate(descriptor, 0)
    release()
  }

  /// - Returns: the code of an error.
  private func write(_ bytes: ArraySlice<UInt8>) -> Int32? {
    let used = folder.usedBytes.withLock { used -> Int in
      used += bytes.count
      return used
    }
    // All bodies together get at most half of the free space, because the storage needs the rest.
    var volume = statvfs()
    if fstatvfs(descriptor, &volume) == 0, volume.f_blocks > 0,
      UInt64(volume.f_bavail) * UInt64(volume.f_frsize) < UInt64(used + bytes.count)
    {
      return ENOSPC
    }
    do throws(FileFailure) { try OpenFile(borrowing: descriptor).write(bytes) } catch { return error.code }
    return nil
  }

  private func release() {
    let stored = state.withLock { state -> Int in
      defer { state.stored = 0 }
      return state.stored
    }
    folder.usedBytes.withLock { $0 -= stored }
  }

  /// Throws if the file lacks something that was appended.
  package func check() throws { if let failure = state.withLock({ $0.failure }) { throw failure } }

  /// Passes on the content in pieces.
  package func read(_ receive: (ArraySlice<UInt8>) throws -> Void) throws {
    try check()
    var buffer = [UInt8](repeating: 0, count: 256 << 10)
    var offset = 0
    while true {
      let count = buffer.withUnsafeMutableBytes { pread(descriptor, $0.baseAddress, $0.count, off_t(offset)) }
      if count == 0 { return }
      if count < 0 {
        if errno == EINTR { continue }
        throw SpoolError(errno, folder)
      }
      offset += count
      try receive(buffer[..<count])
    }
  }
}
