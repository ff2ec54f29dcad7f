internal import Archive
internal import AuditAPI
internal import AuditChain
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
    var isIntact = true
    let wasRead = FilePieces.read(path) { piece in
      isIntact = (try? reader.read(piece[...]) { last.add($0) }) ?? false
      return isIntact
    }
    guard wasRead, isIntact, reader.isComplete else { return nil }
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

/// Reads a file that is too large for memory.
enum FilePieces {
  private static let pieceBytes = 256 << 10

  /// Returns false if the file cannot be read, or if `body` returned false.
  static func read(_ path: String, _ body: ([UInt8]) -> Bool) -> Bool {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    while true {
      var count = 0
      let piece = [UInt8](unsafeUninitializedCapacity: pieceBytes) { buffer, filled in
        count = Glibc.read(descriptor, buffer.baseAddress, pieceBytes)
        filled = max(0, count)
      }
      if count < 0 { return false }
      if count == 0 { return true }
      if !body(piece) { return false }
    }
  }
}
