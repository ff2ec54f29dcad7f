internal import Barrier
internal import EngineAPI
internal import Primitives
internal import SealAPI
package import SecretMemory
internal import StorageAPI

/// Gets the root key from a seal or from people's shares, and unseals the node with it.
package struct Unsealer: NodePart {
  private static let unsealingInterval = TimeSpan.seconds(5)

  let context: NodeContext
  let sealStore: SealStore
  let lifecycle: Lifecycle
  let pending: PendingUnsealing
  let wrapping: RootKeyWrapping
  let sealChange: SealChange
  let migration: InPlaceMigration

  // MARK: Automatic unsealing

  /// Unseals the node with an automatic seal. Does nothing if the node needs no unsealing or if people must enter their
  /// shares first.
  /// - Throws: `EngineError` with a status below 500 if no seal in the configuration can unwrap the root key. After all
  ///   other errors, retry later.
  package func unsealAutomatically() throws {
    let seals = composition.seals
    if composition.cluster?.isRemoved == true {
      return log.warn("this node was removed from its cluster, so it stays sealed: delete its data to join again")
    }
    if let source = try sealStore.pendingMigration {
      if source.shares.threshold == 0 { try migration.convert(source, with: [], then: unsealConverted) }
      return
    }
    guard lifecycle.isSealed, let stored = try sealStore.configuration() else { return }
    try migration.checkSource()
    if seals.differ(from: stored.value) {
      try sealStore.checkMigration(from: stored.value)
      // People enter the shares at one node. After that, the new seal unseals the others.
      let next = composition.clock.now() + Self.unsealingInterval
      let last = pending.retry.withLock { time in
        defer { time = next }
        return time
      }
      if last != nil { return }
      log.warn("a seal migration is pending: enter the shares with `operator unseal -migrate`", [("seal", seals.type)])
      return
    }
    guard seals.isAutomatic else { return }
    try lifecycle.open(rootKey: try sealStore.askSeals(stored.value))
    wrapping.checkAfterUnsealing()
  }

  /// Unseals a node whose cluster has got another root key. Automatic seals know it. Otherwise, people have to come.
  func unsealAgain() {
    let now = composition.clock.now()
    guard let due = pending.retry.withLock({ $0 }), now >= due else { return }
    do {
      try unsealAutomatically()
      // While the seal is being changed, this has set the next time.
      pending.retry.withLock { if $0 == due { $0 = nil } }
    } catch {
      log.warn("cannot unseal this node again yet; will retry", [("error", "\(error)")])
      pending.retry.withLock { $0 = now + Self.unsealingInterval }
    }
  }

  // MARK: Unsealing with shares

  /// Adds one share. When enough shares are there, unseals the node with their key or, for recovery shares, with the
  /// seal.
  /// - Parameter migrates: the share approves a seal migration. Must be true exactly if a migration is pending.
  package func unseal(share: SecretBytes, migrates: Bool = false) throws {
    if composition.cluster?.isRemoved == true {
      throw EngineError(status: 500, messages: ["node was removed from a HA cluster"])
    }
    if let source = try sealStore.pendingMigration {
      return try migration.add(share, for: source, then: unsealConverted)
    }
    guard let stored = try sealStore.configuration() else {
      let advice = composition.migrationSource?.refusal.map { ". " + $0 } ?? ""
      throw EngineError.invalid("Vault is not initialized" + advice)
    }
    // Report an invalid share on an unsealed node, too.
    if !lifecycle.isSealed { return try ShareCollection.check(share) }
    try migration.checkSource()
    let configuration = stored.value
    let isMigrating = composition.seals.differ(from: configuration)
    if migrates && !isMigrating {
      throw EngineError.invalid("can't perform a seal migration, no migration seal found")
    }
    if !migrates && isMigrating {
      throw EngineError.invalid("migrate option not provided and seal migration is pending")
    }
    if isMigrating { try sealStore.checkMigration(from: configuration) }
    try ShareCollection.check(share)
    let thresholds = configuration.keySets.map(\.shares.threshold) + [configuration.recovery?.threshold ?? 0]
    if thresholds.allSatisfy({ $0 == 0 }) {
      throw EngineError.invalid("this node has no recovery keys: restart the server to unseal it with its seal")
    }
    let step = pending.add(share, thresholds: thresholds, random: composition.random)
    guard let step else { return }
    guard let combined = try combineShares(configuration, step) else {
      if !step.isLast { return }
      log.warn("unsealing failed: the entered shares are wrong")
      if composition.cluster?.sealConfigurationOfJoinedCluster != nil {
        throw EngineError.invalid("error decrypting challenge: the key is not the one of the cluster to join")
          .ofKind(.wrongShares)
      }
      throw Self.wrongShares(configuration).ofKind(.wrongShares)
    }
    if isMigrating { return try sealChange.migrate(stored, combined) }
    try lifecycle.open(rootKey: combined.rootKey)
    wrapping.checkAfterUnsealing()
    storeShareTags(combined, configuration)
  }

  package func reset() throws {
    guard try sealStore.isInitialized else { throw EngineError.invalid("Vault is not initialized") }
    if !lifecycle.isSealed { throw EngineError.invalid("vault is unsealed") }
    pending.forgetShares()
  }

  /// Tries the shares with each key to which they could belong.
  private func combineShares(_ configuration: SealConfiguration, _ step: UnsealAttempt.Step) throws -> CombinedKey? {
    for set in configuration.keySets {
      guard let shares = step.shares(forThreshold: set.shares.threshold), let key = try? Shares.combine(shares),
        let rootKey = try? set.unwrap(with: key, composition.seals)
      else { continue }
      // Opening reports all other errors. A node that joins has no keyring yet.
      do { try context.sealedBarrier.unseal(rootKey: rootKey).seal() } catch BarrierError.wrongKey {
        log.error(
          "a stored set of unseal keys does not have the root key: a stranger has added it", [("set", set.name)])
        continue
      } catch {}
      return CombinedKey(rootKey: rootKey, key: key, shares: set.shares, keySet: set.name, enteredShares: shares)
    }
    // Recovery shares cannot unwrap the root key. They approve that the seal does it.
    guard let recovery = configuration.recovery, let shares = step.shares(forThreshold: recovery.threshold),
      let key = try? Shares.combine(shares)
    else { return nil }
    let rootKey: SecretBytes
    do throws(SealError) { rootKey = try sealStore.askSeals(configuration, old: true) } catch {
      // Clients repeat requests after a status above 499, which would enter the last share into a new attempt.
      throw EngineError.invalid("the seal could not unwrap the root key: \(error)")
    }
    let barrier = try context.sealedBarrier.unseal(rootKey: rootKey)
    defer { barrier.seal() }
    guard let recoveryKey = try barrier.get(StoragePaths.recoveryKey), SecretBytes(copying: recoveryKey.bytes) == key
    else { return nil }
    return CombinedKey(rootKey: rootKey, key: key, shares: recovery, keySet: nil, enteredShares: shares)
  }

  /// Stores the tags of all shares if they do not exist. Nodes that the first release initialised have none until the
  /// shares are entered for the first time.
  private func storeShareTags(_ combined: CombinedKey, _ configuration: SealConfiguration) {
    let authoritySet = configuration.seals.isEmpty ? configuration.keySets.first?.name : nil
    guard combined.keySet == authoritySet, let barrier = lifecycle.state?.barrier else { return }
    do {
      if try barrier.get(StoragePaths.shareTags) != nil { return }
      var batch = WriteBatch(preconditions: [.absent(key: StoragePaths.shareTags)])
      batch.put(StoragePaths.shareTags, try combined.shareTags(random: composition.random))
      _ = try barrier.commit(batch)
    } catch { log.warn("cannot store the tags of the key shares", [("error", "\(error)")]) }
  }

  private static func wrongShares(_ configuration: SealConfiguration) -> EngineError {
    if !configuration.seals.isEmpty {
      return .invalid("invalid key: failed to verify recovery key: recovery key does not match submitted values")
    }
    return .invalid(
      "unable to retrieve stored keys: invalid key: failed to decrypt keys from storage: "
        + "error decrypting seal wrapped value\nerror decrypting using seal \(ConfiguredSeals.sharesType): "
        + "cipher: message authentication failed")
  }

  // MARK: After a migration from another server

  /// Unseals converted data in the way that the other server was unsealed.
  func unsealConverted(with shares: [SecretBytes]) throws {
    guard let stored = try sealStore.configuration() else { throw EngineError.invalid("the result is not initialised") }
    if composition.seals.differ(from: stored.value) {
      log.warn("the data was converted. Now enter the shares with `operator unseal -migrate` to change the seal")
    } else if shares.isEmpty {
      try unsealAutomatically()
    } else {
      for share in shares { try unseal(share: share) }
    }
  }
}
