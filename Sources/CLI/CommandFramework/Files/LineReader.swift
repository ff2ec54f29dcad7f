internal import Primitives

/// Splits the data of a file into lines. Memory use is limited by the longest accepted line.
package struct LineReader {
  /// In bytes. Longer than any entry that the server writes with its default limits.
  static let maxLineBytes = 128 << 20

  private var buffer: [UInt8] = []
  /// The current line is too long and is skipped up to its end.
  private var isSkipping = false

  package enum Line {
    /// A complete line, without its line feed. Only the last line of a file can be unfinished.
    case whole(ArraySlice<UInt8>)
    case unfinished(ArraySlice<UInt8>)
    case tooLong
  }

  mutating func append(_ chunk: ArraySlice<UInt8>, _ body: (Line) -> Bool) -> Bool {
    var rest = chunk
    while let end = rest.firstIndex(of: UInt8(ascii: "\n")) {
      let line = rest[..<end]
      rest = rest[(end + 1)...]
      if isSkipping {
        isSkipping = false
      } else if buffer.isEmpty {
        if !body(.whole(line)) { return false }
      } else {
        buffer.append(contentsOf: line)
        let whole = buffer
        buffer = []
        if !body(.whole(whole[...])) { return false }
      }
    }
    if isSkipping { return true }
    buffer.append(contentsOf: rest)
    if buffer.count <= Self.maxLineBytes { return true }
    buffer = []
    isSkipping = true
    return body(.tooLong)
  }

  /// Passes on the text after the last line feed.
  mutating func finish(_ body: (Line) -> Bool) {
    if !buffer.isEmpty { _ = body(.unfinished(buffer[...])) }
    buffer = []
    isSkipping = false
  }
}
