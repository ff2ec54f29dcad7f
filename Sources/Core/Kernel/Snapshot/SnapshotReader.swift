internal import Archive
internal import Cryptography
internal import JSONText
internal import Primitives

/// Why a file is not a good snapshot.
package struct DamagedSnapshot: Error, CustomStringConvertible {
  /// Empty if the file does not match its own checksums.
  package let reason: String
  /// The file may be intact, but HashiCorp Vault or OpenBao has written it.
  package fileprivate(set) var isOfVault = false

  package init(_ reason: String = "") { self.reason = reason }

  package var description: String {
    if isOfVault { return "this is a snapshot of Vault or OpenBao: convert it with `coffer migrate vault`" }
    return reason.isEmpty
      ? "the file is not a snapshot, or it is damaged or incomplete" : "the snapshot is damaged: \(reason)"
  }
}

/// Reads a snapshot piece by piece, so its size does not matter. It verifies all that needs no keys: the checksums, and
/// the order and number of the entries.
package struct SnapshotReader {
  /// The parts that only exist after the last piece.
  package struct Parts {
    var meta: JSONObject
    var metaText: [UInt8]
    var sums: [UInt8]
    var sealedSums: [UInt8]
  }

  private let gzip = GzipReader()
  private var tar = TarReader()
  private var file = ""
  /// The content of all files but the state, which are small.
  private var small: StringMap<[UInt8]> = [:]
  private let stateDigest = IncrementalDigest(.sha256)
  private var state: SnapshotEntries
  /// How much more content the file may have. This prevents a small file from unpacking to a huge one.
  private var budget: Int
  private static let maxSmallBytes = 1 << 20
  private static let smallFiles: StringSet = [SnapshotArchive.meta, SnapshotArchive.sums, SnapshotArchive.sealedSums]

  /// - Parameter keepsValue: false for values that the caller does not need. They are passed on empty.
  package init(fileBytes: Int, keepsValue: @escaping (_ key: String, _ bytes: Int) -> Bool = { _, _ in true }) {
    budget = max(2 << 20, fileBytes &* 16)
    state = SnapshotEntries(keepsValue: keepsValue)
  }

  /// Passes on the entries that this piece completes.
  package mutating func read(_ piece: ArraySlice<UInt8>, entry: (SnapshotEntries.Entry) throws -> Void) throws {
    // `take` changes this value, too.
    var tar = tar
    defer { self.tar = tar }
    let unpacked = try gzip.read(piece) { content in
      budget -= content.count
      let isIntact = try tar.read(content[...]) { part in
        switch part {
        case .file(let name, _):
          if file == SnapshotArchive.meta { try refuseSnapshotOfVault() }
          file = name
        case .content(let bytes): try take(bytes, entry)
        }
      }
      guard isIntact, budget >= 0 else { throw DamagedSnapshot() }
    }
    guard unpacked else { throw DamagedSnapshot() }
  }

  private mutating func take(_ bytes: ArraySlice<UInt8>, _ entry: (SnapshotEntries.Entry) throws -> Void) throws {
    if file == SnapshotArchive.state {
      stateDigest.update(bytes)
      try state.read(bytes, entry: entry)
    } else if Self.smallFiles.contains(file) {
      small[file, default: []] += bytes
      guard small[file, default: []].count <= Self.maxSmallBytes else { throw DamagedSnapshot() }
    }
  }

  /// Vault's archives have files of the same names.
  private func refuseSnapshotOfVault() throws {
    guard let text = small[SnapshotArchive.meta], (try? JSONParser.parse(text))?["ID"] == "bolt-snapshot" else {
      return
    }
    var refusal = DamagedSnapshot()
    refusal.isOfVault = true
    throw refusal
  }

  /// What the file says about itself before its first entry.
  var uncheckedMeta: JSONObject {
    small[SnapshotArchive.meta].flatMap { try? JSONParser.parse($0) }?.objectValue ?? [:]
  }

  /// Call this after the last piece.
  package func finish() throws -> Parts {
    guard gzip.isComplete, tar.isComplete, state.isComplete, let text = small[SnapshotArchive.meta],
      let sums = small[SnapshotArchive.sums], let sealedSums = small[SnapshotArchive.sealedSums],
      sums == SnapshotArchive.sumsText(meta: text, stateDigest: stateDigest.finish()),
      let meta = try? JSONParser.parse(text).objectValue
    else { throw DamagedSnapshot() }
    guard state.isOrdered else { throw DamagedSnapshot("its keys are not in order") }
    if let keys = meta["Keys"]?.int64Value, keys != Int64(state.count) {
      throw DamagedSnapshot("it has \(state.count) keys instead of \(keys)")
    }
    return Parts(meta: meta, metaText: text, sums: sums, sealedSums: sealedSums)
  }
}

/// Reads the entries of `state.bin` piece by piece.
package struct SnapshotEntries {
  package typealias Entry = (key: String, value: [UInt8], valueBytes: Int)

  private let keepsValue: (String, Int) -> Bool
  /// What is not complete yet: the first line, or an entry.
  private var pending: [UInt8] = []
  /// The rest of a value that is not kept.
  private var unwanted = 0
  private var hasBegun = false
  private var previous: [UInt8]?
  private(set) var count = 0
  private(set) var isOrdered = true
  /// No store accepts more.
  private static let maxKeyBytes = 64 << 10
  private static let maxValueBytes = 1 << 30

  init(keepsValue: @escaping (String, Int) -> Bool) { self.keepsValue = keepsValue }

  var isComplete: Bool { hasBegun && pending.isEmpty && unwanted == 0 }

  mutating func read(_ bytes: ArraySlice<UInt8>, entry: (Entry) throws -> Void) throws {
    pending += bytes.dropFirst(unwanted)
    unwanted = max(0, unwanted - bytes.count)
    var at = 0
    if !hasBegun {
      guard pending.count >= SnapshotArchive.magic.count else { return }
      guard pending.starts(with: SnapshotArchive.magic) else { throw DamagedSnapshot() }
      hasBegun = true
      at = SnapshotArchive.magic.count
    }
    while pending.count - at >= 8 {
      func length(_ start: Int) -> Int { pending[start..<(start + 4)].reduce(0) { $0 << 8 | Int($1) } }
      let keyBytes = length(at)
      let valueBytes = length(at + 4)
      guard keyBytes <= Self.maxKeyBytes, valueBytes <= Self.maxValueBytes else { throw DamagedSnapshot() }
      let start = at + 8 + keyBytes
      let end = at + 8 + keyBytes + valueBytes
      guard start <= pending.count else { break }
      let name = Array(pending[(at + 8)..<start])
      guard let key = String(validating: name, as: UTF8.self) else { throw DamagedSnapshot() }
      let isKept = keepsValue(key, valueBytes)
      if isKept && end > pending.count { break }
      if previous?.lexicographicallyPrecedes(name) == false { isOrdered = false }
      previous = name
      count += 1
      try entry((key, isKept ? Array(pending[start..<end]) : [], valueBytes))
      unwanted = max(0, end - pending.count)
      at = min(end, pending.count)
    }
    pending.removeFirst(at)
  }
}
