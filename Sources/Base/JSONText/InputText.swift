internal import Primitives

/// Decodes text that users provide as bytes.
package enum InputText {
  package enum Failure: Error, Sendable, Equatable, CustomStringConvertible {
    case notUTF8
    case bareCarriageReturn(line: Int)

    package var description: String {
      switch self {
      case .notUTF8: "the text is not encoded as UTF-8; save it as UTF-8"
      case .bareCarriageReturn(let line): "line \(line) has a CR without LF; save the text with LF or CRLF as line ends"
      }
    }
  }

  /// Drops a byte order mark. No text has a NUL, but UTF-16 would pass as UTF-8 with many of them.
  package static func read(_ bytes: some Collection<UInt8>) throws(Failure) -> String {
    guard !bytes.contains(0), let text = String(validating: bytes.withoutByteOrderMark, as: UTF8.self) else {
      throw .notUTF8
    }
    return text
  }

  /// For new HCL. Editors show a bare CR as a line end, but a comment would swallow the rules after it.
  package static func readHCL(_ bytes: some Collection<UInt8>) throws(Failure) -> String {
    let text = try read(bytes)
    var line = 1
    for (byte, next) in zip(text.utf8, text.utf8.dropFirst()) {
      if byte == UInt8(ascii: "\n") { line += 1 }
      if byte == UInt8(ascii: "\r"), next != UInt8(ascii: "\n") { throw .bareCarriageReturn(line: line) }
    }
    return text
  }
}
