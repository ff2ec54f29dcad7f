internal import Primitives

/// Reads a tar archive piece by piece.
package struct TarReader {
  package enum Part {
    /// The next content belongs to this file.
    case file(name: String, size: Int)
    case content(ArraySlice<UInt8>)
  }

  private enum State {
    /// A part of the next header.
    case header([UInt8])
    /// The rest of an entry's content, and of the bytes that fill its last block.
    case content(Int, padding: Int, isFile: Bool)
    case end
  }

  private var state = State.header([])

  package init() {}

  /// Whether the archive ended. Bytes after the end are ignored.
  package var isComplete: Bool { if case .end = state { true } else { false } }

  /// Returns false if the archive is damaged.
  package mutating func read(_ piece: ArraySlice<UInt8>, receive: (Part) throws -> Void) throws -> Bool {
    var rest = piece
    while !rest.isEmpty {
      switch state {
      case .end: return true
      case .header(var block):
        let count = min(rest.count, Tar.blockBytes - block.count)
        block += rest.prefix(count)
        rest = rest.dropFirst(count)
        state = .header(block)
        guard block.count == Tar.blockBytes else { continue }
        if block.allSatisfy({ $0 == 0 }) {
          state = .end
          continue
        }
        guard let entry = Tar.Entry(block[...]) else { return false }
        let padding = (Tar.blockBytes - entry.size % Tar.blockBytes) % Tar.blockBytes
        state = .content(entry.size, padding: padding, isFile: entry.isFile)
        if entry.isFile { try receive(.file(name: entry.name, size: entry.size)) }
        if entry.size == 0 { state = .header([]) }
      case .content(let size, let padding, let isFile):
        let content = rest.prefix(size)
        if !content.isEmpty && isFile { try receive(.content(content)) }
        rest = rest.dropFirst(content.count)
        let filled = min(rest.count, size == content.count ? padding : 0)
        rest = rest.dropFirst(filled)
        let left = (size: size - content.count, padding: padding - filled)
        let isComplete = left.size == 0 && left.padding == 0
        state = isComplete ? .header([]) : .content(left.size, padding: left.padding, isFile: isFile)
      }
    }
    return true
  }
}
