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

  /// - Parameter check: gets each entry.
  static func measure(
    _ snapshot: any StoreSnapshot, check: (_ key: [UInt8], _ value: [UInt8]) throws -> Void = { _, _ in }
  ) throws -> Measure {
    var measure = Measure()
    let digest = IncrementalDigest(.sha256)
    digest.update(magic)
    try forEachPart(of: snapshot, check: check) { part, keys in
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
    let digest = IncrementalDigest(.sha256)
    digest.update(magic)
    try forEachPart(of: snapshot, check: { _, _ in }) { part, _ in
      digest.update(part)
      try put(part)
    }
    // The client must not get a file that seems complete.
    guard digest.finish() == measure.stateDigest else { throw StoreError.damaged("the data changed while it was read") }
    try put(Tar.padding(after: measure.stateBytes))
    try file(sums, sumsText(meta: meta, stateDigest: measure.stateDigest))
    try file(Self.sealedSums, sealedSums)
    try put(Tar.end)
    try send(gzip.finish())
  }

  private static let partBytes = 64 << 10

  /// The entries of `state.bin` in parts of about 64 KiB, each with its number of keys.
  private static func forEachPart(
    of snapshot: any StoreSnapshot, check: ([UInt8], [UInt8]) throws -> Void,
    _ body: (_ part: [UInt8], _ keys: Int) throws -> Void
  ) throws {
    var part: [UInt8] = []
    var keys = 0
    try snapshot.forEach { key, value in
      try check(key, value)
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
}
