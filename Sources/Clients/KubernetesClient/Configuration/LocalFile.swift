internal import Files
internal import Primitives

/// Files with credentials and certificates. Other programs replace them, so they are read for each use.
enum LocalFile {
  private static let maximumBytes = 4 << 20

  /// Nil if the file cannot be read.
  static func read(_ path: String) -> [UInt8]? { try? File.read(path, upTo: maximumBytes) }

  /// Without the white space at both ends. Nil if the file cannot be read or is empty.
  static func text(_ path: String) -> String? {
    guard let bytes = read(path) else { return nil }
    let text = String(decoding: bytes, as: UTF8.self).trimmingWhitespace()
    return text.isEmpty ? nil : text
  }
}
