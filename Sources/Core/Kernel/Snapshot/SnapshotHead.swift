package import Barrier
internal import EngineAPI
package import JSONText
package import Primitives
internal import SecretMemory

/// The beginning of a snapshot file, which tells which cluster wrote it and which keys open it. The snapshot's
/// checksums are not verified.
package struct SnapshotHead: Sendable {
  /// How far a snapshot is read.
  package enum Extent {
    /// Until its time and its cluster are known.
    case origin
    /// Until its cluster identity, keyring and seal configuration have been found.
    case keys
    /// Until its storage keys have shown which server's data it has.
    case standing
  }

  private struct Enough: Error {}
  /// The size limit for a snapshot that is read only to learn its cluster and its keys. Only a few storage records are
  /// kept, so it limits time, not memory.
  private static let maxBytes: Int = 1 << 36

  package private(set) var meta: JSONObject = [:]
  private var records: StringMap<[UInt8]> = [:]
  /// See `StoredStanding`.
  private var storedServer: ServerID?

  /// - Throws: `DamagedSnapshot`, and the errors of `read`.
  package init(
    upTo extent: Extent = .keys, _ read: (_ receive: (ArraySlice<UInt8>) throws -> Void) throws -> Void
  ) throws {
    var names: StringSet = [StoragePaths.cluster, CopyCheck.keyringKey, StoragePaths.sealConfiguration]
    if extent == .standing { names.insert(StoragePaths.lastRestore) }
    let wanted = names
    var reader = SnapshotReader(fileBytes: Self.maxBytes) { wanted.contains($0) && $1 <= 16 << 20 }
    var records: StringMap<[UInt8]> = [:]
    var server: ServerID?
    var isPastStanding = false
    do {
      try read { piece in
        try reader.read(piece) { entry in
          if wanted.contains(entry.key) { records[entry.key] = entry.value }
          if let id = entry.key.after(prefix: StoragePaths.standing) { server = ServerID(String(id)) }
          isPastStanding = StoragePaths.standing.utf8.lexicographicallyPrecedes(entry.key.utf8)
        }
        if extent == .standing ? isPastStanding : records.count == wanted.count { throw Enough() }
        if extent == .origin, reader.uncheckedMeta["ClusterID"] != nil { throw Enough() }
      }
      throw DamagedSnapshot()
    } catch is Enough {}
    meta = reader.uncheckedMeta
    self.records = records
    storedServer = server
  }

  package var time: Timestamp? { meta["Time"]?.stringValue.flatMap { Timestamp(rfc3339: $0) } }

  var sealConfiguration: SealConfiguration? {
    records[StoragePaths.sealConfiguration].flatMap { try? SealConfiguration(bytes: $0) }
  }

  /// The types of the seals that can open the snapshot.
  package var sealTypes: [String] { sealConfiguration?.seals.map(\.type) ?? [] }
  /// The highest threshold among the snapshot's sets of unseal keys. Zero if unseal keys cannot open the snapshot.
  package var threshold: Int { sealConfiguration?.keySets.map(\.shares.threshold).max() ?? 0 }

  package func isOpened(by keys: SnapshotKeys) -> Bool {
    sealConfiguration.flatMap { try? keys.rootKey(of: $0) } != nil
  }

  /// Whether the cluster with the given keyring wrote the snapshot. This also works for old snapshots, because a
  /// keyring keeps its old keys, even after a rekey.
  package func isEncrypted(for check: CopyCheck) -> Bool { identity(check) != nil }

  /// Returns the ID of the cluster that wrote the snapshot. If the metadata lacks it, it is only there in encrypted
  /// form, so the result is nil unless `keys` open the snapshot.
  /// - Throws: if a seal does not respond.
  package func clusterID(_ keys: SnapshotKeys) throws -> String? {
    if let id = meta["ClusterID"]?.stringValue { return id }
    return try check(keys).flatMap(identity).flatMap { try? ClusterIdentity(record: $0).id }
  }

  /// The server that took a snapshot which has no author in its metadata. It needs `Extent.standing`.
  /// - Throws: if a seal does not respond.
  package func formerAuthor(_ keys: SnapshotKeys) throws -> SnapshotAuthor {
    let stored = storedServer ?? .original
    guard let encrypted = records[StoragePaths.lastRestore] else { return SnapshotAuthor(id: stored) }
    let restore = try check(keys)?.decrypted(StoragePaths.lastRestore, encrypted).flatMap {
      try? RestoreRecord(encoded: $0)
    }
    // Without keys, the restore may have been the last one.
    return SnapshotAuthor(id: ServerID(at: restore?.time ?? time ?? stored.time, nonce: 0, after: stored))
  }

  private func check(_ keys: SnapshotKeys) throws -> CopyCheck? {
    do {
      guard let configuration = sealConfiguration, let rootKey = try keys.rootKey(of: configuration) else { return nil }
      return CopyCheck(sealedKeyring: records[CopyCheck.keyringKey] ?? [], rootKey: rootKey)
    } catch is WrongSnapshotKey { return nil }
  }

  private func identity(_ check: CopyCheck) -> [UInt8]? {
    check.decrypted(StoragePaths.cluster, records[StoragePaths.cluster] ?? [])
  }
}
