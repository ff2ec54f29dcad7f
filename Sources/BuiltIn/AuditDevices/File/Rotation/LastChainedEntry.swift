internal import Archive
internal import AuditAPI
internal import AuditChain
internal import Files
internal import Glibc
internal import Primitives

/// Finds the last entry of a rotated file with a link, in any part of it. Reads the file piece by piece.
struct LastChainedEntry {
  private var line: [UInt8] = []
  private var partial: [UInt8] = []

  static func of(_ path: String, isCompressed: Bool) -> AuditChainHead? {
    if !isCompressed {
      guard let file = try? AppendedFile(reading: path), let tail = try? file.tail() else { return nil }
      return ChainEnd(tail).head
    }
    var last = LastChainedEntry()
    let reader = GzipReader()
    do {
      let file = try OpenFile(path, flags: O_RDONLY | O_NOFOLLOW)
      while let piece = try file.nextPiece() {
        let isIntact = try reader.read(piece[...]) { last.add($0) }
        if !isIntact { return nil }
      }
    } catch { return nil }
    guard reader.isComplete else { return nil }
    return ChainEnd(FileTail(bytes: last.line + [UInt8(ascii: "\n")] + last.partial)).head
  }

  private mutating func add(_ piece: [UInt8]) {
    let feed = UInt8(ascii: "\n")
    guard let end = piece.lastIndex(of: feed) else {
      partial += piece
      return
    }
    let before = piece[..<end]
    line = before.lastIndex(of: feed).map { Array(before[($0 + 1)...]) } ?? partial + before
    partial = Array(piece[(end + 1)...])
  }
}
