internal import Primitives

/// Labelled base64 blocks in text (RFC 7468).
package enum PEM {
  package struct Block: Sendable, Equatable {
    package let label: String
    package let bytes: [UInt8]
  }

  /// Lines have 64 characters, and the text ends with a line feed.
  package static func encode(_ label: String, _ bytes: some Collection<UInt8>) -> String {
    var body = Base64.encode(bytes)
    var text = ByteBuffer(reserving: 2 * body.utf8.count)
    body.withUTF8 { body in
      for start in stride(from: 0, to: body.count, by: 64) {
        text.append(UnsafeBufferPointer(rebasing: body[start...].prefix(64)))
        text.append(UInt8(ascii: "\n"))
      }
    }
    return "-----BEGIN \(label)-----\n\(text.string)-----END \(label)-----\n"
  }

  /// The first block, with any text before it; nil if there is none. Headers in a block are not supported.
  package static func first(in text: String) -> Block? {
    var lines = lines(of: text)
    return next(&lines)
  }

  /// All blocks; nil if the last one is followed by anything but white space.
  package static func all(in text: String) -> [Block]? {
    var lines = lines(of: text)
    var blocks: [Block] = []
    while lines.contains(where: { !$0.isEmpty }) {
      guard let block = next(&lines) else { return nil }
      blocks.append(block)
    }
    return blocks
  }

  private static let begin = "-----BEGIN "
  private static let end = "-----END "
  private static let dashes = "-----"

  /// The lines, trimmed.
  private static func lines(of text: String) -> ArraySlice<String> {
    func isSpace(_ c: UInt8) -> Bool { c == 0x20 || c == 9 || c == 13 }
    let lines = text.utf8.split(separator: 10, omittingEmptySubsequences: false).map { line in
      // Each of several concatenated files can start with a byte order mark.
      String(decoding: line.withoutByteOrderMark.trimming(while: isSpace), as: UTF8.self)
    }
    return lines[...]
  }

  private static func next(_ lines: inout ArraySlice<String>) -> Block? {
    while let line = lines.popFirst() {
      guard line.hasPrefix(begin), line.hasSuffix(dashes), line.utf8.count > begin.utf8.count + dashes.utf8.count
      else { continue }
      let label = String(line.dropFirst(begin.count).dropLast(dashes.count))
      var body = ""
      while let line = lines.popFirst() {
        if line == end + label + dashes { return (try? Base64.decode(body)).map { Block(label: label, bytes: $0) } }
        body += line
      }
      return nil
    }
    return nil
  }
}
