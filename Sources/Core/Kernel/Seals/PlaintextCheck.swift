internal import Barrier
internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import ServerLogging
internal import StorageAPI

/// Checks with the root key what the node had to believe while it was sealed.
struct PlaintextCheck: NodePart {
  /// Nodes that speak this version of the cluster's protocol read a keyring with plaintext records.
  static let protocolVersion: Int = 5

  let context: NodeContext
  let barrier: Barrier

  /// For a leader, before it uses the data.
  /// - Returns: whether it had to undo a change.
  @discardableResult
  func repair() throws -> Bool {
    let receipt = try checkedReceipt()
    var batch = WriteBatch()
    if receipt != nil { batch.delete(StoragePaths.restoreReceipt) }
    if try composition.store.get(StoragePaths.currentEpoch) != nil,
      try barrier.authenticPlaintext(StoragePaths.restoreMark) == nil,
      try receipt != nil || composition.store.get(StoragePaths.restoreMark) != nil
    {
      // Without a receipt, the data counts as older than all that clients have seen.
      batch.put(StoragePaths.restoreMark, DataHistory.restoreMark(index: receipt?.index ?? 0))
      if receipt == nil { log.warn("the data was restored from a snapshot that is not authenticated") }
    }
    if !batch.writes.isEmpty { _ = try barrier.commit(batch) }
    let keys = try barrier.repairPlaintext()
    for key in keys {
      log.error("somebody without the root key has changed a stored record; that is undone", [("key", key)])
    }
    return !keys.isEmpty
  }

  /// - Throws: if the data is that of a snapshot which somebody has changed.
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

  /// Authenticates the data of an earlier release, as soon as no member needs it as it is.
  func upgrade() {
    do {
      guard try !barrier.authenticatesPlaintext,
        (composition.cluster?.status.members ?? []).allSatisfy({
          $0.report?.protocolVersion ?? 0 >= Self.protocolVersion
        })
      else { return }
      try barrier.beginAuthenticating(alongside: RootGenerationAccess.upgrade(of: barrier))
      log.info("the records outside the barrier are authenticated from now on")
    } catch { log.warn("cannot authenticate the records outside the barrier; will retry", [("error", "\(error)")]) }
  }
}
