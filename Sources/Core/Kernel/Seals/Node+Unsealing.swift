internal import Barrier
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SealAPI
package import SecretMemory
internal import Shamir
internal import StorageAPI

extension Node {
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
    if let source = try pendingTakeover {
      if source.shares.threshold == 0 { try convert(source, with: []) }
      return
    }
    guard isSealed, let stored = try sealConfiguration() else { return }
    try checkTakeoverSource()
    if seals.differ(from: stored.value) {
      try checkMigration(from: stored.value)
      // People enter the shares at one node. After that, the new seal unseals the others.
      let next = composition.clock.now() + Self.unsealingInterval
      let last = nextUnsealing.withLock { time in
        defer { time = next }
        return time
      }
      if last != nil { return }
      log.warn("a seal migration is pending: enter the shares with `operator unseal -migrate`", [("seal", seals.type)])
      return
    }
    guard seals.isAutomatic else { return }
    try open(rootKey: try askSeals(stored.value))
  }

  /// Ends all waits for seals, so that a seal that hangs does not delay the shutdown.
  package func abandonSealCalls() { composition.seals.abandonCalls() }

  /// Returns the root key from the first seal that unwraps it.
  /// - Parameter old: also use disabled seals.
  func askSeals(_ configuration: SealConfiguration, old: Bool = false) throws(SealError) -> SecretBytes {
    var failure: SealError?
    for (named, wrapped) in composition.seals.usable(configuration.seals, old: old) {
      do throws(SealError) {
        let rootKey = try named.seal.unwrap(wrapped.key)
        note(named, failed: false)
        return rootKey
      } catch {
        note(named, failed: true)
        log.warn("a seal could not unwrap the root key", [("seal", named.name), ("error", "\(error)")])
        failure = failure ?? error
      }
    }
    throw failure ?? .refused("no seal of the configuration has wrapped the root key")
  }

  // MARK: Unsealing with shares

  /// Adds one share. When enough shares are there, unseals the node with their key or, for recovery shares, with the
  /// seal.
  /// - Parameter migrates: the share approves a seal migration. Must be true exactly if a migration is pending.
  package func unseal(share: SecretBytes, migrates: Bool = false) throws {
    if composition.cluster?.isRemoved == true {
      throw EngineError(status: 500, messages: ["node was removed from a HA cluster"])
    }
    if let source = try pendingTakeover { return try takeOver(source, adding: share) }
    guard let stored = try sealConfiguration() else { throw EngineError.invalid("Vault is not initialized") }
    // Report an invalid share on an unsealed node, too.
    if !isSealed { return try ShareCollection.check(share) }
    try checkTakeoverSource()
    let configuration = stored.value
    let isMigrating = composition.seals.differ(from: configuration)
    if migrates && !isMigrating {
      throw EngineError.invalid("can't perform a seal migration, no migration seal found")
    }
    if !migrates && isMigrating {
      throw EngineError.invalid("migrate option not provided and seal migration is pending")
    }
    if isMigrating { try checkMigration(from: configuration) }
    try ShareCollection.check(share)
    let thresholds = configuration.keySets.map(\.shares.threshold) + [configuration.recovery?.threshold ?? 0]
    if thresholds.allSatisfy({ $0 == 0 }) {
      throw EngineError.invalid("this node has no recovery keys: restart the server to unseal it with its seal")
    }
    let step = unsealing.withLock { $0.add(share, nonce: composition.random.uuid(), thresholds: thresholds) }
    guard let step else { return }
    guard let combined = try combineShares(configuration, step) else {
      if !step.isLast { return }
      log.warn("unsealing failed: the entered shares are wrong")
      if composition.cluster?.sealConfigurationOfJoinedCluster != nil {
        throw EngineError.invalid("error decrypting challenge: the key is not the one of the cluster to join")
      }
      throw Self.wrongShares(configuration)
    }
    if isMigrating { return try migrate(stored, combined) }
    try open(rootKey: combined.rootKey)
    storeShareTags(combined, configuration)
  }

  package func resetUnsealing() throws {
    guard try isInitialized else { throw EngineError.invalid("Vault is not initialized") }
    if !isSealed { throw EngineError.invalid("vault is unsealed") }
    unsealing.withLock { $0 = UnsealAttempt() }
  }

  /// The result of combining shares.
  struct CombinedKey: Sendable {
    let rootKey: SecretBytes
    /// The combined key.
    let key: SecretBytes
    let shares: ShareConfiguration
    /// The name of the set of unseal keys; nil for the recovery key.
    let keySet: String?
    let enteredShares: [SecretBytes]
  }

  /// Tries the shares with each key to which they could belong.
  private func combineShares(_ configuration: SealConfiguration, _ step: UnsealAttempt.Step) throws -> CombinedKey? {
    for set in configuration.keySets {
      guard let shares = step.shares(forThreshold: set.shares.threshold), let key = try? Shares.combine(shares),
        let rootKey = try? set.unwrap(with: key, composition.seals)
      else { continue }
      return CombinedKey(rootKey: rootKey, key: key, shares: set.shares, keySet: set.name, enteredShares: shares)
    }
    // Recovery shares cannot unwrap the root key. They approve that the seal does it.
    guard let recovery = configuration.recovery, let shares = step.shares(forThreshold: recovery.threshold),
      let key = try? Shares.combine(shares)
    else { return nil }
    let rootKey: SecretBytes
    do throws(SealError) { rootKey = try askSeals(configuration, old: true) } catch {
      // Clients repeat requests after a status above 499, which would enter the last share into a new attempt.
      throw EngineError.invalid("the seal could not unwrap the root key: \(error)")
    }
    let barrier = try sealedBarrier.unseal(rootKey: rootKey)
    defer { barrier.seal() }
    guard let recoveryKey = try barrier.get(StoragePaths.recoveryKey), SecretBytes(copying: recoveryKey.bytes) == key
    else { return nil }
    return CombinedKey(rootKey: rootKey, key: key, shares: recovery, keySet: nil, enteredShares: shares)
  }

  /// Stores the tags of all shares if they do not exist. Nodes that the first release initialised have none until the
  /// shares are entered for the first time.
  private func storeShareTags(_ combined: CombinedKey, _ configuration: SealConfiguration) {
    let authoritySet = configuration.seals.isEmpty ? configuration.keySets.first?.name : nil
    guard combined.keySet == authoritySet, let barrier = state?.barrier else { return }
    do {
      if try barrier.get(StoragePaths.shareTags) != nil { return }
      var batch = WriteBatch(preconditions: [.absent(key: StoragePaths.shareTags)])
      batch.put(StoragePaths.shareTags, try tags(ofAllSharesLike: combined.enteredShares))
      _ = try barrier.commit(batch)
    } catch { log.warn("cannot store the tags of the key shares", [("error", "\(error)")]) }
  }

  func tags(ofAllSharesLike shares: [SecretBytes]) throws -> [UInt8] {
    JSONText(ShareTags(try Shamir.allShares(like: shares), random: composition.random).json).bytes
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

  // MARK: Seal migration

  /// - Throws: if no seal or key can unwrap the root key any more.
  func checkMigration(from configuration: SealConfiguration) throws(EngineError) {
    let isReachable =
      !configuration.keySets.isEmpty || configuration.seals.contains { composition.seals.owner(of: $0) != nil }
    guard !isReachable, let old = configuration.seals.first else { return }
    let new = composition.seals.isAutomatic ? "\"\(composition.seals.type)\"" : "Shamir"
    throw .invalid(
      "cannot seal migrate from \"\(old.type)\" to \(new), no disabled seal in configuration: add the stanza of the "
        + "seal \"\(old.name)\", with disabled = \"true\" to change to another seal")
  }

  // MARK: Helpers

  func open(rootKey: SecretBytes) throws {
    // Other nodes may answer late, so this happens before the lock.
    try composition.cluster?.enter(rootKey: rootKey)
    try lifecycle.withTurn { (_) throws in if isSealed { try activate(rootKey: rootKey) } }
    updateWrappings()
  }
}
