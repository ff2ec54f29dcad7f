internal import Glibc
internal import Primitives

/// Files with credentials and certificates. Other programs replace them, so they are read for each use.
enum LocalFile {
  private static let maximumBytes = 4 << 20

  /// Nil if the file cannot be read.
  static func read(_ path: String) -> [UInt8]? {
    let file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard file >= 0 else { return nil }
    defer { close(file) }
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 16 << 10)
    while bytes.count < maximumBytes {
      let count = Glibc.read(file, &buffer, buffer.count)
      if count > 0 { bytes += buffer.prefix(count) } else if count == 0 { break } else if errno != EINTR { return nil }
    }
    return bytes
  }

  /// Without the white space at both ends. Nil if the file cannot be read or is empty.
  static func text(_ path: String) -> String? {
    guard let bytes = read(path) else { return nil }
    let text = String(decoding: bytes, as: UTF8.self).trimmingWhitespace()
    return text.isEmpty ? nil : text
  }
}
