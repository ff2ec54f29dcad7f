internal import Primitives

/// Decodes text that users provide as bytes. It must be UTF-8. A byte order mark, which some editors add, is removed.
package enum InputText {
  package static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]

  package static func read(_ bytes: [UInt8]) throws(EncodingError) -> String {
    if isUTF16(bytes) { throw .utf16 }
    guard let text = String(validating: bytes, as: UTF8.self) else { throw .notUTF8 }
    return withoutByteOrderMark(text)
  }

  package static func withoutByteOrderMark(_ text: String) -> String {
    text.utf8.starts(with: byteOrderMark) ? String(text.unicodeScalars.dropFirst()) : text
  }

  /// Converts line breaks if the text has only CR. HCL would otherwise treat everything after the first comment as part
  /// of it. In a text with LF, a bare CR can be data, and is converted only where it can end a comment.
  package static func withLineFeeds(_ text: String) -> String {
    let cr = UInt8(ascii: "\r")
    let lf = UInt8(ascii: "\n")
    guard text.utf8.contains(cr) else { return text }
    var bytes = Array(text.utf8)
    let isMixed = bytes.contains(lf)
    var mayBeComment = false
    for index in bytes.indices {
      let next = index + 1 < bytes.count ? bytes[index + 1] : 0
      if bytes[index] == cr, next != lf, !isMixed || mayBeComment { bytes[index] = lf }
      switch bytes[index] {
      case lf: mayBeComment = false
      case UInt8(ascii: "#"): mayBeComment = true
      case UInt8(ascii: "/") where next == UInt8(ascii: "/"): mayBeComment = true
      default: break
      }
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// UTF-16 starts with its own byte order mark, or one of the first two bytes is zero.
  package static func isUTF16(_ bytes: some Collection<UInt8>) -> Bool {
    let start = Array(bytes.prefix(2))
    guard start.count == 2 else { return false }
    return start == [0xFF, 0xFE] || start == [0xFE, 0xFF] || (start[0] == 0) != (start[1] == 0)
  }

  package enum EncodingError: Error, Sendable, Equatable, CustomStringConvertible {
    case utf16, notUTF8

    package var description: String {
      switch self {
      case .utf16: "the text is encoded as UTF-16; save it as UTF-8"
      case .notUTF8: "the text is not encoded as UTF-8"
      }
    }
  }
}
