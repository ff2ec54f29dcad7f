internal import Primitives

/// The documents of a YAML stream, unread. A program can then skip those that it does not need.
package struct YAMLDocument: Sendable {
  /// The number of its first line in the stream.
  package let line: Int
  package let text: ArraySlice<UInt8>

  /// Splits at lines that begin with `---`, which always start a new document.
  package static func all(in stream: [UInt8]) -> [YAMLDocument] {
    let stream = utf8(stream)
    var documents: [YAMLDocument] = []
    var start = (line: 1, at: stream.startIndex)
    var number = 0
    for line in stream.split(separator: 10, omittingEmptySubsequences: false) {
      number += 1
      guard line.starts(with: "---".utf8), line.dropFirst(3).first.map({ $0 == 32 || $0 == 9 || $0 == 13 }) ?? true
      else { continue }
      documents.append(YAMLDocument(line: start.line, text: stream[start.at..<line.startIndex]))
      start = (number, line.startIndex)
    }
    documents.append(YAMLDocument(line: start.line, text: stream[start.at...]))
    // Before the first marker, there is often nothing.
    return documents.filter { $0.text.contains { $0 > 32 } }
  }

  /// The stream without a byte order mark. Like kubectl, this converts UTF-16, which PowerShell writes for `>`. Damaged
  /// UTF-16 stays as it is, and the reader refuses it.
  package static func utf8(_ stream: [UInt8]) -> [UInt8] {
    if stream.starts(with: [0xEF, 0xBB, 0xBF]) { return Array(stream.dropFirst(3)) }
    let isBigEndian = stream.starts(with: [0xFE, 0xFF])
    guard isBigEndian || stream.starts(with: [0xFF, 0xFE]), stream.count.isMultiple(of: 2) else { return stream }
    let units = stride(from: 2, to: stream.count, by: 2).map { (at: Int) -> UInt16 in
      let unit = UInt16(stream[at]) << 8 | UInt16(stream[at + 1])
      return isBigEndian ? unit : unit.byteSwapped
    }
    return String(validating: units, as: UTF16.self).map { Array($0.utf8) } ?? stream
  }
}
