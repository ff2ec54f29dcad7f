internal import Files
internal import Glibc
internal import Primitives
internal import VaultRecords

/// A file that is read at any position, without a shared position. So several threads can use it.
final class PositionedFile: Sendable {
  let path: String
  let size: Int
  private let file: OpenFile

  init(_ path: String) throws(VaultDataError) {
    self.path = path
    do throws(FileFailure) { file = try OpenFile(path, flags: O_RDONLY) } catch { throw .file(error.description) }
    guard let status = try? file.status(), status.isRegularFile else { throw .file("\(path) is not a file") }
    size = Int(status.st_size)
  }

  /// Reads exactly `count` bytes.
  func read(at offset: Int, count: Int) throws(VaultDataError) -> [UInt8] {
    guard offset >= 0, count >= 0, offset <= size, count <= size - offset else {
      throw .damaged("\(path) is damaged: it refers to a place after its end")
    }
    var failure: VaultDataError?
    let bytes = [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
      while filled < count {
        let n = pread(file.descriptor, buffer.baseAddress.map { $0 + filled }, count - filled, off_t(offset + filled))
        if n < 0 && errno == EINTR { continue }
        guard n > 0 else {
          failure = .file("cannot read \(path): \(n == 0 ? "it became shorter" : SystemError.text(errno))")
          return
        }
        filled += n
      }
    }
    if let failure { throw failure }
    return bytes
  }
}
