internal import Barrier
internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import ServerLogging
internal import StorageAPI

/// Verifies after unsealing the unencrypted records that the node had to trust while it was sealed.
///
/// Anybody with access to the storage can change those records, such as the seal configuration. With the root key, the
/// leader compares them with their copies in the keyring and undoes differences. If a snapshot was restored before the
/// root key was available, it also verifies the checksums that the restore has stored (its receipt).
struct PlaintextCheck: NodePart {
  let context: NodeContext
  let barrier: Barrier

  /// Verifies with the root key that a restored snapshot was authentic, and undoes tampering with the unencrypted
  /// storage records, before a leader uses the data.
  /// - Returns: whether a record had been changed without the root key.
  @discardableResult
  func repair() throws -> Bool {
    let receipt = try checkedReceipt()
    var batch = WriteBatch()
    if receipt != nil { batch.delete(StoragePaths.restoreReceipt) }
    if try composition.store.get(StoragePaths.currentEpoch) != nil,
      try barrier.authenticPlaintext(StoragePaths.restoreMark) == nil,
      try receipt != nil || composition.store.get(StoragePaths.restoreMark) != nil
    {
      // If the restore has left no verifiable checksums (its receipt), the snapshot's Raft index is unverified, so the
      // restored data counts as older than any state that clients have seen.
      batch.put(StoragePaths.restoreMark, DataHistory.restoreMark(index: receipt?.index ?? 0))
      if receipt == nil { log.warn("the data was restored from a snapshot that is not authenticated") }
    }
    if let restore = restore(receipt) { batch.put(StoragePaths.lastRestore, restore.encoded) }
    if !batch.writes.isEmpty { _ = try barrier.commit(batch) }
    context.restore.withLock { $0 = nil }
    let keys = try barrier.repairPlaintext()
    for key in keys {
      log.error("somebody without the root key has changed a stored record; that is undone", [("key", key)])
    }
    return !keys.isEmpty
  }

  /// Nil unless this is the first unsealing after a restore. Only the process that has restored knows the circumstances.
  private func restore(_ receipt: RestoreReceipt?) -> RestoreRecord? {
    let circumstances =
      context.restore.withLock { $0 }
      ?? receipt.map {
        RestoreCircumstances(snapshotTime: $0.time, isOriginalGone: false)
      }
    guard let circumstances, !settings.isDrill else { return nil }
    return RestoreRecord(id: Hex.encode(composition.random.bytes(8)), time: composition.clock.now(), circumstances)
  }

  /// Returns the receipt of a restore (the snapshot's stored metadata and checksums) after verifying it with the root
  /// key. Returns nil if there is none, or if the keyring has changed since the restore.
  /// - Throws: if the restored snapshot was changed after it was taken.
  @discardableResult
  func checkedReceipt() throws -> RestoreReceipt? {
    guard let receipt = try composition.store.get(StoragePaths.restoreReceipt).flatMap({ RestoreReceipt($0.bytes) }),
      try HashFunction.sha256.digest(of: composition.store.get(CopyCheck.keyringKey)?.bytes ?? [])
        == receipt.keyringDigest
    else { return nil }
    if receipt.isSealed(by: try barrier.currentRootKey) { return receipt }
    log.error("the restored snapshot was changed after it was taken, so this node stays sealed")
    throw EngineError.invalid(
      "the restored snapshot was changed after it was taken: move the data folder away, and restore another one")
  }

  /// Begins to authenticate the plaintext records if the keyring has no copies of them (its version 1). A failure, as
  /// on a full disk, must not keep the node sealed, so the next leader tries again.
  func upgrade() {
    do {
      if try barrier.authenticatesPlaintext { return }
      try barrier.beginAuthenticating(alongside: RootGenerationAccess.upgrade(of: barrier))
      log.info("the records outside the barrier are authenticated from now on")
    } catch {
      log.warn(
        "cannot authenticate the records outside the barrier; will retry at the next unsealing", [("error", "\(error)")]
      )
    }
  }
}
