internal import Glibc
internal import Primitives
package import StorageAPI

/// Small files that belong to one node, beside its identity.
extension ClusterNode {
  private static let maxFileBytes = 64 << 10

  package func localFile(_ name: String) -> [UInt8]? {
    let descriptor = open(settings.folder + "/" + name, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    var bytes = [UInt8](repeating: 0, count: Self.maxFileBytes)
    let count = read(descriptor, &bytes, bytes.count)
    return count > 0 ? Array(bytes.prefix(count)) : nil
  }

  package func writeLocalFile(_ name: String, _ content: [UInt8]?) throws(StoreError) {
    let path = settings.folder + "/" + name
    guard let content else {
      if unlink(path) == 0 || errno == ENOENT { return }
      throw Self.fileError(path)
    }
    // A crash leaves the old file or the new one.
    let temporary = path + ".tmp"
    let descriptor = open(temporary, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw Self.fileError(path) }
    defer { close(descriptor) }
    guard write(descriptor, content, content.count) == content.count, fsync(descriptor) == 0,
      rename(temporary, path) == 0
    else { throw Self.fileError(path) }
  }

  private static func fileError(_ path: String) -> StoreError {
    .unavailable("cannot write \(path): \(String(cString: strerror(errno)))")
  }
}
