internal import Barrier
package import EngineAPI
internal import JSONText
internal import Primitives
internal import SealAPI
package import SecretMemory
internal import StorageAPI

/// The parameters of `rekey/init`.
package struct RekeyRequest: Sendable {
  package var shares: ShareConfiguration
  /// Public keys in base64, one for each share.
  package var pgpKeys: [String] = []
  package var backup = false
  package var requiresVerification = false
  /// Whether new recovery keys can also unseal the node; nil to keep what the current ones can do.
  package var recoveryUnseals: Bool?

  package init(shares: ShareConfiguration) { self.shares = shares }
}

package struct RekeyStatus: Sendable {
  package var nonce = ""
  package var isStarted = false
  package var shares = ShareConfiguration(shares: 0, threshold: 0)
  package var progress = 0
  package var required = 0
  package var pgpFingerprints: [String] = []
  package var backup = false
  package var requiresVerification = false
  /// Empty until the verification starts.
  package var verificationNonce = ""
}

package enum RekeyOutcome: Sendable {
  case progress(RekeyStatus)
  /// The new shares, which are shown only once. They are encrypted if the request contained PGP keys.
  case complete(RekeyStatus, [SecretBytes])
}

/// Replaces the unseal keys or the recovery keys when enough of their holders approve.
package struct RekeyCeremony: NodePart {
  let context: NodeContext
  let sealStore: SealStore
  let keySets: UnsealKeyStore
  let wrapping: RootKeyWrapping
  let ceremonies: Locked<Ceremonies>

  package func check(_ target: RekeyTarget) throws(EngineError) {
    if target == .recovery && !composition.seals.isAutomatic { throw .invalid("recovery rekeying not supported") }
  }

  package func status(_ target: RekeyTarget, _ state: ActiveState) throws -> RekeyStatus {
    let required = try KeyAuthority(sealStore, state: state).shares.threshold
    return ceremonies.withLock { Self.status($0.rekeys[target], required: required) }
  }

  private static func status(_ rekey: Rekey?, required: Int) -> RekeyStatus {
    var status = RekeyStatus()
    status.required = required
    if let rekey {
      status.nonce = rekey.nonce
      status.isStarted = true
      status.shares = rekey.plan.shares
      status.progress = rekey.progress
      status.required = rekey.required
      status.pgpFingerprints = rekey.plan.recipients.fingerprints
      status.backup = rekey.plan.backup
      status.requiresVerification = rekey.plan.requiresVerification
      status.verificationNonce = rekey.verificationNonce ?? ""
    }
    return status
  }

  package func begin(_ target: RekeyTarget, _ state: ActiveState, _ request: RekeyRequest) throws -> RekeyStatus {
    try sealStore.refuseDuringSealChange()
    var plan = Rekey.Plan(shares: request.shares, requiresVerification: request.requiresVerification)
    plan.recoveryUnseals = request.recoveryUnseals
    if request.recoveryUnseals == true {
      guard target == .recovery else { throw EngineError.invalid("recovery_keys_unseal is only for recovery keys") }
      guard UnsealKeyPair.isAvailable else {
        throw EngineError.invalid("recovery_keys_unseal needs OpenSSL 3.5 or later")
      }
    }
    if request.backup && request.pgpKeys.isEmpty {
      throw EngineError.invalid(
        "cannot request a backup of the new keys without providing PGP keys for encryption")
    }
    if target == .barrier && composition.seals.isAutomatic {
      if !request.pgpKeys.isEmpty {
        throw EngineError.invalid("PGP key encryption not supported when using stored keys")
      }
      if request.requiresVerification {
        throw EngineError.invalid("requiring verification not supported when using stored keys")
      }
      // The seal stores this key, so no person gets shares of it.
      plan.shares = ShareConfiguration(shares: 1, threshold: 1)
    }
    if !request.pgpKeys.isEmpty && request.pgpKeys.count != request.shares.shares {
      throw EngineError.invalid("incorrect number of PGP keys for rekey")
    }
    if plan.shares.threshold > plan.shares.shares {
      throw EngineError.invalid("provided threshold greater than the total shares")
    }
    if let validationError = plan.shares.validationError {
      throw EngineError.invalid("invalid rekey seal configuration: \(validationError)")
    }
    plan.recipients = try PGPRecipients(request.pgpKeys, context: "invalid rekey seal configuration: ")
    plan.backup = request.backup
    let required = try KeyAuthority(sealStore, state: state).shares.threshold
    return try ceremonies.withLock { ceremonies throws(EngineError) in
      if ceremonies.rekeys[target] != nil { throw .invalid("rekey already in progress") }
      let rekey = Rekey(
        nonce: composition.random.uuid(), plan: plan, required: required, started: composition.clock.now())
      ceremonies.rekeys[target] = rekey
      log.info("started to rekey", [("nonce", rekey.nonce)])
      return Self.status(rekey, required: required)
    }
  }

  package func cancel(_ target: RekeyTarget, nonce: String) throws(EngineError) {
    let now = composition.clock.now()
    try ceremonies.withLock { ceremonies throws(EngineError) in
      guard let rekey = ceremonies.rekeys[target] else { return }
      guard rekey.mayBeCancelled(nonce: nonce, now: now) else {
        throw .list(status: 400, ["failed to cancel rekey: invalid request"])
      }
      ceremonies.rekeys[target] = nil
      log.info("cancelled rekeying", [("nonce", rekey.nonce)])
    }
  }

  /// Adds one of the current shares.
  package func submit(
    _ target: RekeyTarget, _ state: ActiveState, share: SecretBytes, nonce: String
  ) throws -> RekeyOutcome {
    try ShareCollection.check(share)
    let (rekey, currentShares) = try ceremonies.withLock { ceremonies throws(EngineError) in
      guard var rekey = ceremonies.rekeys[target] else { throw Self.noRekey(target) }
      defer { ceremonies.rekeys[target] = rekey }
      let currentShares = try rekey.add(share, nonce: nonce)
      return (rekey, currentShares)
    }
    let status = Self.status(rekey, required: rekey.required)
    guard let currentShares else { return .progress(status) }
    let authority = try KeyAuthority(sealStore, state: state)
    guard try authority.approves(currentShares) else {
      log.warn("rekeying failed: the entered shares are wrong")
      throw EngineError.invalid("rekey failed: the shares are wrong")
    }
    let candidate = try makeCandidate(rekey.plan.shares)
    // Before the new key becomes active, so that an error changes nothing.
    let deliveredShares = try rekey.plan.recipients.encrypt(candidate.shares)
    var backup = WriteBatch()
    if rekey.plan.backup {
      let shares = ShareBackup(nonce: rekey.nonce, rekey.plan.recipients, deliveredShares)
      backup.put(target.backupKey, JSONText(shares.json).bytes)
    }
    if rekey.plan.requiresVerification {
      let verifying = try ceremonies.withLock { ceremonies throws(EngineError) in
        guard var current = ceremonies.rekeys[target], current.nonce == rekey.nonce, current.verificationNonce == nil
        else { throw Self.noRekey(target) }
        current.verify(candidate, nonce: composition.random.uuid())
        ceremonies.rekeys[target] = current
        return current
      }
      // The holders may need the backup to get their shares for the verification.
      if rekey.plan.backup { _ = try state.barrier.commit(backup) }
      return .complete(Self.status(verifying, required: rekey.required), deliveredShares)
    }
    try install(candidate, target, rekey, authority, alongside: backup)
    let hidesKey = target == .barrier && composition.seals.isAutomatic
    return .complete(status, hidesKey ? [] : deliveredShares)
  }

  // MARK: Verification

  package func verification(_ target: RekeyTarget) throws(EngineError) -> RekeyStatus {
    try ceremonies.withLock { ceremonies throws(EngineError) in
      guard let rekey = ceremonies.rekeys[target] else { throw .invalid("no rekey configuration found") }
      return Self.status(rekey, required: rekey.required)
    }
  }

  package func restartVerification(_ target: RekeyTarget) throws(EngineError) -> RekeyStatus {
    try ceremonies.withLock { ceremonies throws(EngineError) in
      guard var rekey = ceremonies.rekeys[target] else { throw .invalid("no rekey configuration found") }
      rekey.restartVerification(nonce: composition.random.uuid())
      ceremonies.rekeys[target] = rekey
      return Self.status(rekey, required: rekey.required)
    }
  }

  /// Adds one of the new shares. When enough shares are there, the new key becomes active.
  package func verify(
    _ target: RekeyTarget, _ state: ActiveState, share: SecretBytes, nonce: String
  ) throws -> RekeyOutcome {
    try ShareCollection.check(share)
    let (rekey, candidate) = try ceremonies.withLock { ceremonies throws(EngineError) in
      guard var rekey = ceremonies.rekeys[target] else { throw .invalid("no rekey configuration found") }
      defer { ceremonies.rekeys[target] = rekey }
      let candidate = try rekey.addNewShare(share, nonce: nonce)
      return (rekey, candidate)
    }
    let status = Self.status(rekey, required: rekey.required)
    guard let candidate else { return .progress(status) }
    try install(candidate, target, rekey, try KeyAuthority(sealStore, state: state))
    return .complete(status, [])
  }

  // MARK: Helpers

  private static func noRekey(_ target: RekeyTarget) -> EngineError {
    .invalid(target == .barrier ? "no barrier rekey in progress" : "no recovery rekey in progress")
  }

  private func makeCandidate(_ shares: ShareConfiguration) throws -> Rekey.Candidate {
    let key = SecretBytes(count: 32, fill: composition.random.fill)
    return Rekey.Candidate(key: key, shares: try Shares.split(key, shares, random: composition.random))
  }

  /// Activates the new key, in one commit with everything that depends on it. If the process ends in between, either
  /// the old key or the new key is active.
  ///
  /// The operation ends here, even after an error. If two last shares arrive at the same time, only one of them
  /// continues.
  private func install(
    _ candidate: Rekey.Candidate, _ target: RekeyTarget, _ rekey: Rekey, _ authority: KeyAuthority,
    alongside changes: WriteBatch = WriteBatch()
  ) throws {
    try ceremonies.withLock { ceremonies throws(EngineError) in
      guard ceremonies.rekeys[target]?.nonce == rekey.nonce else { throw Self.noRekey(target) }
      ceremonies.rekeys[target] = nil
    }
    let barrier = authority.state.barrier
    let tags = JSONText(ShareTags(candidate.shares, random: composition.random).json).bytes
    var configuration = authority.stored.value
    switch target {
    case .recovery:
      try installRecovery(candidate, rekey.plan, authority, tags: tags, alongside: changes)
    case .barrier:
      let rootKey = SecretBytes(count: 32, fill: composition.random.fill)
      configuration.seals = try composition.seals.wrap(rootKey)
      // The first set gets a new key. For the other sets, wrap the new root key again.
      let first = configuration.seals.isEmpty ? configuration.keySets.first : nil
      configuration.keySets = try keySets.wrap(
        rootKey, for: configuration.keySets.filter { $0.name != first?.name }, barrier, availableKey: nil)
      if let first {
        let set = UnsealKeySet(
          name: first.name, shares: rekey.plan.shares,
          rootKey: try composition.seals.shares(candidate.key).wrap(rootKey))
        configuration.keySets.insert(set, at: 0)
      }
      var batch = authority.stored.replacing(with: configuration)
      batch.writes += changes.writes
      if let first {
        batch.put(StoragePaths.shareTags, tags)
        batch.delete(StoragePaths.unsealKeys + first.name)
      }
      try keySets.replaceKeys(of: barrier, rootKey: rootKey, alongside: batch)
    }
    ceremonies.withLock { $0.end(target) }
    log.info("the new key shares are active")
    wrapping.update()
  }

  /// Replaces the recovery keys. If the old or the new ones can unseal, the root key changes, too. Otherwise the old
  /// ones, together with an old copy of the storage, could still decrypt the current data.
  private func installRecovery(
    _ candidate: Rekey.Candidate, _ plan: Rekey.Plan, _ authority: KeyAuthority, tags: [UInt8],
    alongside changes: WriteBatch
  ) throws {
    let barrier = authority.state.barrier
    let couldUnseal = authority.stored.value.keySets.contains { $0.name == RecoveryKeySet.name }
    let canUnseal = plan.recoveryUnseals ?? couldUnseal
    var configuration = authority.stored.value
    configuration.recovery = plan.shares
    func batch() -> WriteBatch {
      var batch = authority.stored.replacing(with: configuration)
      batch.writes += changes.writes
      batch.put(StoragePaths.recoveryKey, candidate.key.withBytes { Array($0) })
      batch.put(StoragePaths.shareTags, tags)
      return batch
    }
    guard couldUnseal || canUnseal else {
      _ = try barrier.commit(batch())
      return
    }
    let random = composition.random
    let rootKey = SecretBytes(count: 32, fill: random.fill)
    configuration.seals = try composition.seals.wrap(rootKey)
    configuration.keySets = try keySets.wrap(
      rootKey, for: configuration.keySets.filter { $0.name != RecoveryKeySet.name }, barrier, availableKey: nil)
    var record: UnsealKeyRecord?
    if canUnseal {
      let new = try UnsealKeyRecord(candidate.key, shares: candidate.shares, plan.shares, random: random)
      configuration.keySets.append(try new.keySet(RecoveryKeySet.name, wrapping: rootKey, random: random))
      record = new
    }
    var allChanges = batch()
    let path = StoragePaths.unsealKeys + RecoveryKeySet.name
    if let record { allChanges.put(path, record.bytes) } else { allChanges.delete(path) }
    try keySets.replaceKeys(of: barrier, rootKey: rootKey, alongside: allChanges)
  }
}
