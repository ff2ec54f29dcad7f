internal import Glibc
internal import Primitives

/// Reads files that options refer to.
enum SmallFile {
  private static let maxBytes = 64 << 10

  /// At most 64 KiB. Nil if the file cannot be read.
  static func read(_ path: String) -> [UInt8]? {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    if descriptor < 0 { return nil }
    defer { close(descriptor) }
    var buffer = [UInt8](repeating: 0, count: maxBytes)
    let count = Glibc.read(descriptor, &buffer, buffer.count)
    if count < 0 { return nil }
    buffer.removeLast(buffer.count - count)
    return buffer
  }
}
