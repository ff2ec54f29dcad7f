internal import CMemoryFile
internal import Files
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
    do { try OpenFile(borrowing: descriptor).write(contents) } catch { return nil }
  }

  deinit { if descriptor >= 0 { close(descriptor) } }
}
