internal import Primitives

/// The end of a file: at least the last complete line, and everything after it.
struct FileTail {
  /// Larger than any entry.
  static let maxBytes = 256 << 20

  let bytes: [UInt8]

  var isEmpty: Bool { bytes.isEmpty }

  /// The bytes after the last line feed. Empty if the file ends with one.
  var fragment: ArraySlice<UInt8> {
    bytes.lastIndex(of: UInt8(ascii: "\n")).map { bytes[($0 + 1)...] } ?? bytes[...]
  }

  /// The last complete line without its line feed.
  var line: ArraySlice<UInt8>? {
    guard let end = bytes.lastIndex(of: UInt8(ascii: "\n")) else { return nil }
    let before = bytes[..<end]
    return before.lastIndex(of: UInt8(ascii: "\n")).map { before[($0 + 1)...] } ?? before
  }
}
