internal import Barrier
internal import JSONText
internal import Primitives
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
  /// The size limit for a snapshot that is read only to learn its cluster and its keys. Only three storage records are
  /// kept, so it limits time, not memory.
  private static let maxBytes: Int = 1 << 36

  private(set) var meta: JSONObject = [:]
  private var records: StringMap<[UInt8]> = [:]
  /// See `StoredStanding`.
  private(set) var storedServer: ServerID?

  /// - Throws: `DamagedSnapshot`, and the errors of `read`.
  package init(
    upTo extent: Extent = .keys, _ read: (_ receive: (ArraySlice<UInt8>) throws -> Void) throws -> Void
  ) throws {
    let wanted: StringSet = [StoragePaths.cluster, CopyCheck.keyringKey, StoragePaths.sealConfiguration]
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

  var time: Timestamp? { meta["Time"]?.stringValue.flatMap { Timestamp(rfc3339: $0) } }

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
  func isEncrypted(for check: CopyCheck) -> Bool { identity(check) != nil }

  /// Returns the ID of the cluster that wrote the snapshot. Snapshots of Coffer 0.2 have the ID only in encrypted form,
  /// so for them the result is nil unless `keys` open the snapshot.
  /// - Throws: if a seal does not respond.
  func clusterID(_ keys: SnapshotKeys) throws -> String? {
    if let id = meta["ClusterID"]?.stringValue { return id }
    do {
      guard let configuration = sealConfiguration, let rootKey = try keys.rootKey(of: configuration) else { return nil }
      let check = CopyCheck(sealedKeyring: records[CopyCheck.keyringKey] ?? [], rootKey: rootKey)
      return check.flatMap(identity).flatMap { try? ClusterIdentity(record: $0).id }
    } catch is WrongSnapshotKey { return nil }
  }

  private func identity(_ check: CopyCheck) -> [UInt8]? {
    check.decrypted(StoragePaths.cluster, records[StoragePaths.cluster] ?? [])
  }
}
