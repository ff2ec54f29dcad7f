internal import Barrier
internal import Cryptography
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// The entries of a snapshot that has passed the checks of `SnapshotReader`. They are read again for each use.
struct SnapshotContents: StoreContents {
  /// False to save what is left of a damaged snapshot.
  var leavesReceipt: Bool = true
  private(set) var sealConfiguration: [UInt8]?
  private(set) var count = 0
  private(set) var format: Int = 1
  let time: Timestamp?
  /// Nil if the metadata names no cluster.
  let clusterID: String?
  /// Nil if the metadata names no server.
  let author: SnapshotAuthor?
  /// See `DataHistory.restoreMark`.
  private let mark: [UInt8]?
  private let source: ByteSource
  private let meta: [UInt8]
  private let sums: [UInt8]
  private let sealedSums: [UInt8]
  private var keyring: [UInt8] = []

  /// - Throws: `DamagedSnapshot`, and the errors of the source.
  init(_ source: ByteSource) throws {
    // Lengths are not trusted yet. A damaged one must not make the reader collect the whole file.
    var reader = SnapshotReader(fileBytes: source.count) { key, bytes in
      bytes <= 16 << 20 && (key == StoragePaths.sealConfiguration || key == CopyCheck.keyringKey)
    }
    var count = 0
    var keyring = [UInt8]()
    var configuration = [UInt8]?.none
    var format = 1
    var hasHistory = false
    var hasMark = false
    try source.read { piece in
      try reader.read(piece) { entry in
        if entry.key == StoragePaths.currentEpoch { hasHistory = true }
        if entry.key == StoragePaths.restoreMark { hasMark = true }
        if let number = entry.key.after(prefix: StoragePaths.formats) { format = max(format, Int(number) ?? 1) }
        count += 1
        if entry.key == StoragePaths.sealConfiguration { configuration = entry.value }
        if entry.key == CopyCheck.keyringKey { keyring = entry.value }
      }
    }
    let parts = try reader.finish()
    self.source = source
    sums = parts.sums
    sealedSums = parts.sealedSums
    self.format = format
    meta = parts.metaText
    time = parts.meta["Time"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
    clusterID = parts.meta["ClusterID"]?.stringValue
    author = SnapshotAuthor(meta: parts.meta)
    mark = hasHistory && !hasMark ? DataHistory.restoreMark(index: parts.meta["Index"]?.int64Value ?? 0) : nil
    self.count = count
    self.keyring = keyring
    sealConfiguration = configuration
  }

  mutating func replace(sealConfiguration bytes: [UInt8], rootKey: SecretBytes, random: RandomSource) throws {
    sealConfiguration = bytes
    keyring = try SealedBarrier.keyring(
      keyring, noting: .put(key: StoragePaths.sealConfiguration, value: bytes), rootKey: rootKey, random: random)
  }

  func forEach(_ body: (_ key: [UInt8], _ value: [UInt8]) throws -> Void) throws {
    let receipt = RestoreReceipt(
      meta: meta, sums: sums, sealedSums: sealedSums, keyringDigest: HashFunction.sha256.digest(of: keyring))
    // In the order of their keys. They replace those of the snapshot, and nil removes one.
    var own: ArraySlice<(key: String, value: [UInt8]?)> = [
      (CopyCheck.keyringKey, keyring.isEmpty ? nil : keyring), (StoragePaths.sealConfiguration, sealConfiguration),
    ]
    if let mark { own.append((StoragePaths.restoreMark, mark)) }
    own.append((StoragePaths.restoreReceipt, leavesReceipt ? receipt.bytes : nil))
    try read { key, value in
      while let next = own.first, !key.utf8.lexicographicallyPrecedes(next.key.utf8) {
        own.removeFirst()
        if let value = next.value { try body(Array(next.key.utf8), value) }
        if next.key == key { return }
      }
      try body(Array(key.utf8), value)
    }
    for case (let key, let value?) in own { try body(Array(key.utf8), value) }
  }

  private func read(_ body: (String, [UInt8]) throws -> Void) throws {
    var reader = SnapshotReader(fileBytes: source.count)
    try source.read { piece in try reader.read(piece) { try body($0.key, $0.value) } }
    guard try reader.finish().sums == sums else { throw DamagedSnapshot() }
  }

  func isSealed(by rootKey: SecretBytes) -> Bool { SnapshotSums.isSealed(sums, as: sealedSums, by: rootKey) }

  /// Checks that a holder of the root key made the snapshot, and decrypts every value.
  /// - Returns: false if the snapshot has another root key, so that nothing can be said.
  func verify(rootKey: SecretBytes) throws -> Bool {
    let own = CopyCheck(sealedKeyring: keyring, rootKey: rootKey)
    let isAuthentic = isSealed(by: rootKey)
    if own == nil && !isAuthentic { return false }
    guard isAuthentic else { throw DamagedSnapshot("it was changed after it was taken") }
    guard var check = own else { throw DamagedSnapshot("its keyring cannot be decrypted") }
    try read { key, value in
      do { try check.check(key, value) } catch { throw DamagedSnapshot("the value of \(key) cannot be decrypted") }
    }
    return true
  }
}

/// Verifies that a holder of the root key made a snapshot.
enum SnapshotSums {
  private static let purpose = "snapshot/sums"

  static func seal(_ sums: [UInt8], with rootKey: SecretBytes, random: RandomSource) throws -> [UInt8] {
    try WrappingKey(rootKey).wrap(SecretBytes(copying: sums), purpose: purpose, random: random)
  }

  static func isSealed(_ sums: [UInt8], as sealed: [UInt8], by rootKey: SecretBytes) -> Bool {
    (try? WrappingKey(rootKey).unwrap(sealed, purpose: purpose)) == SecretBytes(copying: sums)
  }
}
