internal import Primitives

/// The documents of a YAML stream, unread. A program can then skip those that it does not need.
package struct YAMLDocument: Sendable {
  /// The number of its first line in the stream.
  package let line: Int
  package let text: ArraySlice<UInt8>

  /// Splits at lines that begin with `---`, which always start a new document.
  package static func all(in text: String) -> [YAMLDocument] {
    let stream = Array(text.utf8)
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
}
