internal import Barrier
internal import EngineAPI
internal import Primitives
internal import SealAPI
internal import SecretMemory
internal import StorageAPI

/// A change of the seal that people have approved at a standby. The node makes it when it leads.
struct ApprovedSealChange: Sendable {
  let keys: CombinedKey
  /// In monotonic nanoseconds.
  var nextAttempt: UInt64 = 0
}

/// Migrates the node to the seals of its configuration, after people have approved that with their shares.
struct SealChange: NodePart {
  let context: NodeContext
  let sealStore: SealStore
  let lifecycle: Lifecycle
  let pending: PendingUnsealing
  let keySets: UnsealKeyStore
  let wrapping: RootKeyWrapping

  /// Changes to the configured seals and unseals the node. If another node leads, this one becomes its standby.
  func migrate(_ stored: StoredSealConfiguration, _ combined: CombinedKey) throws {
    // Also on a standby, so that people learn now whether the new seal works.
    let (rootKey, configuration) = try newRootKey(combined)
    // Other nodes may respond late, so this happens before the lock.
    if let cluster = composition.cluster, !cluster.isLeading,
      cluster.status.leader != nil || (try? cluster.leadSealed()) == nil
    {
      try lifecycle.open(rootKey: combined.rootKey)
      wrapping.update()
      pending.sealChange.withLock { $0 = ApprovedSealChange(keys: combined) }
      return log.info("the seal changes when this node, or another one with the new seal, becomes the leader")
    }
    // A node that stays sealed must not lead.
    defer { composition.cluster?.setUnsealed(!lifecycle.isSealed) }
    try lifecycle.mutex.withLock { (_) throws in
      if lifecycle.state != nil { return }
      let barrier = try context.sealedBarrier.unseal(rootKey: combined.rootKey)
      defer { barrier.seal() }
      if try PlaintextCheck(context: context, barrier: barrier).repair() {
        throw EngineError.invalid("somebody had changed the stored seal configuration, which is undone: unseal again")
      }
      try changeSeal(from: stored, to: configuration, rootKey: rootKey, combined, barrier)
      try lifecycle.activate(rootKey: rootKey)
    }
    wrapping.update()
  }

  /// Makes an approved change if this node leads, and forgets it if another node has made it. Call it every second.
  func resume() {
    guard let approved = pending.sealChange.withLock({ $0 }), let stored = try? sealStore.configuration() else {
      return
    }
    guard composition.seals.differ(from: stored.value) else { return pending.sealChange.withLock { $0 = nil } }
    let now = WallClock.monotonicNanoseconds()
    guard lifecycle.state != nil, now >= approved.nextAttempt else { return }
    pending.sealChange.withLock { $0?.nextAttempt = now + 15_000_000_000 }
    do {
      let (rootKey, configuration) = try newRootKey(approved.keys)
      try lifecycle.exclusively { state in
        if try isCurrent(approved.keys, stored.value, state.barrier) {
          try changeSeal(from: stored, to: configuration, rootKey: rootKey, approved.keys, state.barrier)
        } else {
          log.warn("the seal stays, because the keys that approved its change were replaced: restart and migrate again")
        }
        pending.sealChange.withLock { $0 = nil }
      }
      wrapping.update()
    } catch { log.error("cannot change the seal yet; will retry", [("error", "\(error)")]) }
  }

  /// The approving keys stay valid after the change, so it must not bring back keys that were replaced meanwhile.
  private func isCurrent(_ keys: CombinedKey, _ configuration: SealConfiguration, _ barrier: Barrier) throws -> Bool {
    guard let name = keys.keySet else {
      return try barrier.get(StoragePaths.recoveryKey).map { SecretBytes(copying: $0.bytes) } == keys.key
    }
    let set = configuration.keySets.first { $0.name == name }
    return try (try? set?.unwrap(with: keys.key, composition.seals)) == barrier.currentRootKey
  }

  /// A new root key, wrapped by the configured seals. People keep their shares: when the node changes to an automatic
  /// seal, its unseal key becomes the recovery key, and vice versa.
  private func newRootKey(_ combined: CombinedKey) throws -> (SecretBytes, SealConfiguration) {
    let seals = composition.seals
    let rootKey = SecretBytes(count: 32, fill: composition.random.fill)
    var configuration = SealConfiguration()
    if seals.isAutomatic {
      do throws(SealError) { configuration.seals = try seals.wrap(rootKey) } catch {
        throw EngineError(status: 503, messages: ["the new seal could not wrap the root key: \(error)"])
      }
      configuration.recovery = combined.shares
    } else {
      configuration.keySets = [
        UnsealKeySet(
          name: UnsealKeySet.firstName, shares: combined.shares, rootKey: try seals.shares(combined.key).wrap(rootKey))
      ]
    }
    return (rootKey, configuration)
  }

  private func changeSeal(
    from stored: StoredSealConfiguration, to wrapped: SealConfiguration, rootKey: SecretBytes, _ combined: CombinedKey,
    _ barrier: Barrier
  ) throws {
    let seals = composition.seals
    // Keep the other sets of unseal keys if the root key can be wrapped for them. The set of the recovery keys only
    // stays if they remain recovery keys.
    let others = stored.value.keySets.filter { set in
      if set.name == RecoveryKeySet.name { return seals.isAutomatic && combined.keySet == set.name }
      return set.name != combined.keySet && set.privateKey != nil
    }
    var configuration = wrapped
    configuration.keySets += try keySets.wrap(rootKey, for: others, barrier, availableKey: nil)
    // Use one commit: if the process ends, either the old or the new seal is active.
    var batch = stored.replacing(with: configuration)
    if seals.isAutomatic {
      batch.put(StoragePaths.recoveryKey, combined.key.withBytes { Array($0) })
    } else {
      batch.delete(StoragePaths.recoveryKey)
    }
    batch.put(StoragePaths.shareTags, try combined.shareTags(random: composition.random))
    for set in stored.value.keySets where !others.contains(set) { batch.delete(StoragePaths.unsealKeys + set.name) }
    try keySets.replaceKeys(of: barrier, rootKey: rootKey, alongside: batch)
    log.info("changed the seal", [("seal", seals.type)])
  }
}
