internal import CMemoryFile
internal import Glibc
internal import Primitives
package import SecretMemory

/// A file in memory, which is deleted with its last reference. It passes certificates and keys to C libraries that read
/// them only from files, because keys must not be written to a disk.
package final class MemoryFile: Sendable {
  private let descriptor: Int32
  package var path: String { "/proc/self/fd/\(descriptor)" }

  /// Nil if the system cannot create the file.
  package init?(_ contents: SecretBytes) {
    descriptor = coffer_memory_file()
    guard descriptor >= 0, fchmod(descriptor, 0o600) == 0 else { return nil }
    let descriptor = descriptor
    let isWritten = contents.withBytes { bytes in
      var done = 0
      while done < bytes.count, let base = bytes.baseAddress {
        let count = write(descriptor, base + done, bytes.count - done)
        if count <= 0 { return false }
        done += count
      }
      return true
    }
    if !isWritten { return nil }
  }

  deinit { if descriptor >= 0 { close(descriptor) } }
}
