internal import Archive
import Cryptography
import JSONText
import Primitives
import StorageAPI

/// The file format of snapshots: a compressed tar archive (gzip) with `meta.json`, `state.bin`, their `SHA256SUMS`, and
/// `SHA256SUMS.sealed`. Only a holder of the root key can create the last one.
///
/// `state.bin` begins with the line `coffer state 1`. Then it contains for each key, in byte order: the lengths of the
/// key and the value (4 bytes each, most significant first), the key, and the value. Values are encrypted as in the
/// store.
enum SnapshotArchive {
  static let state = "state.bin"
  static let meta = "meta.json"
  static let sums = "SHA256SUMS"
  static let sealedSums = "SHA256SUMS.sealed"
  static let magic = Array("coffer state 1\n".utf8)

  // MARK: Writing

  /// The values that must be known before the first byte is sent.
  struct Measure {
    var stateBytes = magic.count
    var keys = 0
    var stateDigest: [UInt8] = []
  }

  static func measure(_ snapshot: any StoreSnapshot) throws -> Measure {
    var measure = Measure()
    let digest = IncrementalDigest(.sha256)
    digest.update(magic)
    try forEachPart(of: snapshot) { part, keys in
      measure.stateBytes += part.count
      measure.keys += keys
      digest.update(part)
    }
    measure.stateDigest = digest.finish()
    return measure
  }

  static func sumsText(meta: [UInt8], stateDigest: [UInt8]) -> [UInt8] {
    let metaDigest = HashFunction.sha256.digest(of: meta)
    return Array("\(Hex.encode(metaDigest))  \(Self.meta)\n\(Hex.encode(stateDigest))  \(state)\n".utf8)
  }

  static func write(
    _ snapshot: any StoreSnapshot, _ measure: Measure, meta: [UInt8], sealedSums: [UInt8], time: Int64,
    to send: ([UInt8]) throws -> Void
  ) throws {
    let gzip = GzipWriter(.none)
    func put(_ bytes: [UInt8]) throws {
      let ready = gzip.write(bytes)
      if !ready.isEmpty { try send(ready) }
    }
    func file(_ name: String, _ content: [UInt8]) throws {
      try put(Tar.header(name, size: content.count, time: time) + content + Tar.padding(after: content.count))
    }
    try file(Self.meta, meta)
    try put(Tar.header(state, size: measure.stateBytes, time: time) + magic)
    try forEachPart(of: snapshot) { part, _ in try put(part) }
    try put(Tar.padding(after: measure.stateBytes))
    try file(sums, sumsText(meta: meta, stateDigest: measure.stateDigest))
    try file(Self.sealedSums, sealedSums)
    try put(Tar.end)
    try send(gzip.finish())
  }

  private static let partBytes = 64 << 10

  /// The entries of `state.bin` in parts of about 64 KiB, each with its number of keys.
  private static func forEachPart(
    of snapshot: any StoreSnapshot, _ body: (_ part: [UInt8], _ keys: Int) throws -> Void
  ) throws {
    var part: [UInt8] = []
    var keys = 0
    try snapshot.forEach { key, value in
      for count in [key.count, value.count] {
        withUnsafeBytes(of: UInt32(truncatingIfNeeded: count).bigEndian) { part.append(contentsOf: $0) }
      }
      part += key
      part += value
      keys += 1
      guard part.count >= partBytes else { return }
      try body(part, keys)
      part.removeAll(keepingCapacity: true)
      keys = 0
    }
    if keys > 0 { try body(part, keys) }
  }

  /// The size of an entry in `state.bin`.
  static func recordBytes(key: Int, value: Int) -> Int { 8 + key + value }

  // MARK: Reading

  struct Contents {
    var entries: [(key: String, value: [UInt8])] = []
    var meta: [UInt8] = []
    var sums: [UInt8] = []
    var sealedSums: [UInt8] = []

    func value(_ key: String) -> [UInt8]? { entries.first { $0.key == key }?.value }
  }

  /// The maximum size of the unpacked content. It prevents a small file from unpacking to a huge one.
  private static func maximumContentSize(_ fileBytes: Int) -> Int { max(1 << 20, fileBytes &* 16) }

  /// - Returns: nil if a part is missing or damaged.
  static func read(_ file: [UInt8]) -> Contents? {
    let limit = maximumContentSize(file.count)
    var reader = SnapshotReader()
    var entries: [(key: String, value: [UInt8])] = []
    var size = 0
    do {
      try reader.read(file[...]) { key, value in
        size += recordBytes(key: key.utf8.count, value: value.count)
        guard size <= limit else { throw SnapshotReader.Damaged() }
        entries.append((key, value))
      }
      let parts = try reader.finish()
      return Contents(entries: entries, meta: parts.meta, sums: parts.sums, sealedSums: parts.sealedSums)
    } catch { return nil }
  }
}
