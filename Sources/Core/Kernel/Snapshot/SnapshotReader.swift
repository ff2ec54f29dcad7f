internal import Archive
internal import Cryptography
internal import Primitives

/// Reads a snapshot piece by piece, so its size does not matter, and verifies its checksums.
struct SnapshotReader {
  struct Damaged: Error, CustomStringConvertible {
    let description = "the file is not a snapshot, or it is damaged or incomplete"
  }

  /// The parts that only exist after the last piece.
  struct Parts {
    var meta: [UInt8] = []
    var sums: [UInt8] = []
    var sealedSums: [UInt8] = []
  }

  private let gzip = GzipReader()
  private var tar = TarReader()
  private var file = ""
  /// The content of all files but the state, which are small.
  private var small: StringMap<[UInt8]> = [:]
  private let stateDigest = IncrementalDigest(.sha256)
  private var state = SnapshotEntries()
  private static let maxSmallBytes = 1 << 20

  /// Passes on the entries that this piece completes.
  mutating func read(
    _ piece: ArraySlice<UInt8>, entry: (_ key: String, _ value: [UInt8]) throws -> Void
  ) throws {
    var isIntact = true
    // `take` changes this value, too.
    var tar = tar
    defer { self.tar = tar }
    let unpacked = try gzip.read(piece) { content in
      isIntact =
        try tar.read(content[...]) { part in
          switch part {
          case .file(let name, _): file = name
          case .content(let bytes): try take(bytes, entry)
          }
        } && isIntact
    }
    guard unpacked && isIntact else { throw Damaged() }
  }

  private mutating func take(_ bytes: ArraySlice<UInt8>, _ entry: (String, [UInt8]) throws -> Void) throws {
    if file == SnapshotArchive.state {
      stateDigest.update(bytes)
      try state.read(bytes, entry: entry)
    } else {
      small[file, default: []] += bytes
      guard small[file, default: []].count <= Self.maxSmallBytes else { throw Damaged() }
    }
  }

  /// Call this after the last piece.
  func finish() throws -> Parts {
    guard gzip.isComplete, tar.isComplete, state.isComplete, let meta = small[SnapshotArchive.meta],
      let sums = small[SnapshotArchive.sums], let sealedSums = small[SnapshotArchive.sealedSums],
      sums == SnapshotArchive.sumsText(meta: meta, stateDigest: stateDigest.finish())
    else { throw Damaged() }
    return Parts(meta: meta, sums: sums, sealedSums: sealedSums)
  }
}

/// Reads the entries of `state.bin` piece by piece.
struct SnapshotEntries {
  /// What is not complete yet: the first line, or an entry.
  private var pending: [UInt8] = []
  private var hasBegun = false
  /// No store accepts larger values. A damaged length must not make the reader collect the whole file.
  private static let maxEntryBytes = 1 << 30

  var isComplete: Bool { hasBegun && pending.isEmpty }

  mutating func read(_ bytes: ArraySlice<UInt8>, entry: (String, [UInt8]) throws -> Void) throws {
    pending += bytes
    var at = 0
    if !hasBegun {
      guard pending.count >= SnapshotArchive.magic.count else { return }
      guard pending.starts(with: SnapshotArchive.magic) else { throw SnapshotReader.Damaged() }
      hasBegun = true
      at = SnapshotArchive.magic.count
    }
    while pending.count - at >= 8 {
      func length(_ start: Int) -> Int { pending[start..<(start + 4)].reduce(0) { $0 << 8 | Int($1) } }
      let (keyBytes, valueBytes) = (length(at), length(at + 4))
      let end = at + 8 + keyBytes + valueBytes
      guard keyBytes + valueBytes <= Self.maxEntryBytes else { throw SnapshotReader.Damaged() }
      guard end <= pending.count else { break }
      guard let key = String(validating: pending[(at + 8)..<(at + 8 + keyBytes)], as: UTF8.self) else {
        throw SnapshotReader.Damaged()
      }
      try entry(key, Array(pending[(end - valueBytes)..<end]))
      at = end
    }
    pending.removeFirst(at)
  }
}
