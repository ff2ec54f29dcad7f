internal import Barrier
internal import EngineAPI
package import Primitives
internal import SealAPI
package import SecretMemory
internal import StorageAPI

/// A set of unseal keys, as operators see it.
package struct UnsealKeyStatus: Sendable {
  package var name: String
  package var shares: ShareConfiguration
  /// When a pending set becomes active; nil for an active set.
  package var countsFrom: Timestamp?
}

package enum UnsealKeyOutcome: Sendable {
  case progress(UnsealKeyChangeStatus)
  /// The shares of a new set, which are shown only once. Empty after a removal.
  case complete([SecretBytes])
}

/// Adds and removes sets of unseal keys.
package struct UnsealKeyCeremony: NodePart {
  /// The delay before a set without approval becomes active. During this time, the holders of current shares can stop
  /// it.
  package static let unsealKeyDelay = TimeSpan.hours(72)

  let context: NodeContext
  let sealStore: SealStore
  let keySets: UnsealKeyStore
  let wrapping: RootKeyWrapping
  let ceremonies: Locked<Ceremonies>

  package func all(_ state: ActiveState) throws -> [UnsealKeyStatus] {
    let counting = try (sealStore.configuration()?.value.keySets ?? []).map { set in
      UnsealKeyStatus(name: set.name, shares: set.shares)
    }
    let pending = try keySets.pending(state.barrier).map { name, record in
      UnsealKeyStatus(name: name, shares: record.shares, countsFrom: record.countsFrom)
    }
    return counting + pending
  }

  // MARK: Changes approved with the shares of another key

  /// - Parameter approver: the set whose shares approve the change; nil for the default one.
  package func beginAdding(
    _ state: ActiveState, name: String, shares: ShareConfiguration, approver: String?
  ) throws -> UnsealKeyChangeStatus {
    try checkNewUnsealKeys(state, name: name, shares: shares)
    return try begin(.add(shares), name: name, approver: approver)
  }

  /// Removes a pending set immediately, and returns nil in that case.
  package func beginRemoving(
    _ state: ActiveState, name: String, approver: String?
  ) throws -> UnsealKeyChangeStatus? {
    if try keySets.pending(state.barrier).contains(where: { $0.name == name }) {
      try deletePendingUnsealKeys(name, state)
      return nil
    }
    let configuration = try sealStore.configuration()?.value ?? SealConfiguration()
    guard configuration.keySets.contains(where: { $0.name == name }) else { throw Self.unknownUnsealKeys }
    if configuration.keySets.count + configuration.seals.count < 2 {
      throw EngineError.invalid("these are the only keys that unseal this node")
    }
    return try begin(.remove, name: name, approver: approver)
  }

  private func begin(
    _ action: UnsealKeyChange.Action, name: String, approver: String?
  ) throws -> UnsealKeyChangeStatus {
    try sealStore.refuseDuringSealChange()
    let configuration = try sealStore.configuration()?.value ?? SealConfiguration()
    let candidates = configuration.keySets.filter { set in
      if case .remove = action, set.name == name { return false }
      return true
    }
    let change: UnsealKeyChange
    let nonce = composition.random.uuid()
    if let recovery = configuration.recovery, approver ?? RecoveryKeySet.name == RecoveryKeySet.name {
      change = UnsealKeyChange(
        nonce: nonce, name: name, action: action, approver: nil, threshold: recovery.threshold)
    } else if let set = approver.map({ name in candidates.first { $0.name == name } }) ?? candidates.first {
      change = UnsealKeyChange(
        nonce: nonce, name: name, action: action, approver: set.name, threshold: set.shares.threshold)
    } else {
      throw EngineError.invalid("there is no other set with this name whose holders can approve the change")
    }
    ceremonies.withLock { $0.unsealKeyChange = change }
    log.info("started to change the unseal keys", [("name", name), ("nonce", nonce)])
    return change.status
  }

  /// Adds one share of the approving key. When enough shares are there, performs the change.
  package func approve(
    _ state: ActiveState, name: String, share: SecretBytes, nonce: String
  ) throws -> UnsealKeyOutcome {
    let (change, shares) = try ceremonies.withLock { ceremonies throws(EngineError) in
      guard var change = ceremonies.unsealKeyChange, change.name == name else { throw Self.noChangeInProgress }
      defer { ceremonies.unsealKeyChange = change }
      let shares = try change.add(share, nonce: nonce)
      return (change, shares)
    }
    guard let shares else { return .progress(change.status) }
    guard let stored = try sealStore.configuration() else { throw EngineError.invalid("Vault is not initialized") }
    guard let key = try? Shares.combine(shares), try isKey(key, of: change.approver, stored.value, state) else {
      log.warn("cannot change the unseal keys: the entered shares are wrong")
      throw EngineError.invalid("the shares are wrong")
    }
    // Remove the operation first, so that two simultaneous last shares do not perform the change twice.
    try ceremonies.withLock { ceremonies throws(EngineError) in
      guard ceremonies.unsealKeyChange?.nonce == change.nonce else { throw Self.noChangeInProgress }
      ceremonies.unsealKeyChange = nil
    }
    switch change.action {
    case .add(let configuration):
      let (record, shares) = try makeUnsealKeys(configuration, countsFrom: nil)
      try keySets.install([(name, record)], stored, state)
      log.info("added a set of unseal keys", [("name", name)])
      return .complete(shares)
    case .remove:
      try remove(name, stored, state, approver: change.approver.map { ($0, key) })
      log.info("removed a set of unseal keys", [("name", name)])
      return .complete([])
    }
  }

  private func isKey(
    _ key: SecretBytes, of approver: String?, _ configuration: SealConfiguration, _ state: ActiveState
  ) throws -> Bool {
    guard let approver else {
      guard let recoveryKey = try state.barrier.get(StoragePaths.recoveryKey) else { return false }
      return SecretBytes(copying: recoveryKey.bytes) == key
    }
    guard let set = configuration.keySets.first(where: { $0.name == approver }) else { return false }
    return try (try? set.unwrap(with: key, composition.seals)) == state.barrier.currentRootKey
  }

  /// Removes a set and replaces the root key. So the removed shares, together with an old copy of the storage, cannot
  /// decrypt the current data.
  private func remove(
    _ name: String, _ stored: StoredSealConfiguration, _ state: ActiveState,
    approver: (name: String, key: SecretBytes)?
  ) throws {
    let rootKey = SecretBytes(count: 32, fill: composition.random.fill)
    var configuration = stored.value
    let seals = wrapping.sealsInUse(configuration, rootKey: try state.barrier.currentRootKey)
    configuration.seals = try seals.wrap(rootKey)
    configuration.keySets = try keySets.wrap(
      rootKey, for: configuration.keySets.filter { $0.name != name }, state.barrier, availableKey: approver)
    var batch = stored.replacing(with: configuration)
    batch.delete(StoragePaths.unsealKeys + name)
    if stored.value.keySets.contains(where: { $0.name == name && $0.privateKey == nil }) {
      batch.delete(StoragePaths.shareTags)
    }
    try state.barrier.rotateRootKey(to: rootKey, alongside: batch)
    // The old root key can still decrypt the previous encryption keys, so rotate them, too.
    try state.barrier.rotate()
    wrapping.update()
  }

  // MARK: Changes with a root token only

  /// Adds a set if all shares are lost. It becomes active after a delay, during which any holder of a current share can
  /// stop it.
  package func addLater(
    _ state: ActiveState, name: String, shares configuration: ShareConfiguration
  ) throws -> (shares: [SecretBytes], countsFrom: Timestamp) {
    try checkNewUnsealKeys(state, name: name, shares: configuration)
    let countsFrom = composition.clock.now() + Self.unsealKeyDelay
    let (record, shares) = try makeUnsealKeys(configuration, countsFrom: countsFrom)
    var batch = WriteBatch(preconditions: [.absent(key: StoragePaths.unsealKeys + name)])
    batch.put(StoragePaths.unsealKeys + name, record.bytes)
    _ = try state.barrier.commit(batch)
    log.warn(
      "new unseal keys were created with only a root token", [("name", name), ("counts_from", countsFrom.rfc3339)])
    wrapping.update()
    return (shares, countsFrom)
  }

  /// Removes a pending set, with the approval of one current share.
  package func stop(_ state: ActiveState, name: String, share: SecretBytes) throws {
    try ShareCollection.check(share)
    let pending = try keySets.pending(state.barrier)
    guard pending.contains(where: { $0.name == name }) else { throw Self.unknownUnsealKeys }
    guard try isPresentShare(share, state) else {
      log.warn("refused to stop new unseal keys: the entered share is wrong", [("name", name)])
      throw EngineError.list(status: 403, ["permission denied"])
    }
    try deletePendingUnsealKeys(name, state)
  }

  private func isPresentShare(_ share: SecretBytes, _ state: ActiveState) throws -> Bool {
    for set in try sealStore.configuration()?.value.keySets ?? [] {
      guard let stored = try state.barrier.get(StoragePaths.unsealKeys + set.name) else { continue }
      if try UnsealKeyRecord(bytes: stored.bytes).tags.contains(share) { return true }
    }
    if let tags = try keySets.authorityTags(state.barrier) { return tags.contains(share) }
    // A node that the first release initialised has no tags until enough shares were entered once. There, only a single
    // share that is the key itself can be checked.
    return try KeyAuthority(sealStore, state: state).approves([share])
  }

  private func deletePendingUnsealKeys(_ name: String, _ state: ActiveState) throws {
    var batch = WriteBatch()
    batch.delete(StoragePaths.unsealKeys + name)
    _ = try state.barrier.commit(batch)
    log.warn("deleted new unseal keys before they became active", [("name", name)])
    wrapping.update()
  }

  // MARK: Helpers

  private func checkNewUnsealKeys(_ state: ActiveState, name: String, shares: ShareConfiguration) throws {
    if let validationError = shares.validationError { throw EngineError.invalid(validationError) }
    let isName =
      (1...64).contains(name.utf8.count)
      && name.utf8.allSatisfy { byte in
        (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte) || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
          || byte == UInt8(ascii: "-")
      }
    guard isName, name != UnsealKeySet.firstName, name != RecoveryKeySet.name else {
      throw EngineError.invalid(
        "a name has lower-case letters, digits and hyphens, and is neither \"default\" nor \"recovery\"")
    }
    guard UnsealKeyPair.isAvailable else {
      throw EngineError.invalid("more than one set of unseal keys needs OpenSSL 3.5 or later")
    }
    if try all(state).contains(where: { $0.name == name }) {
      throw EngineError.invalid("a set with this name already exists")
    }
  }

  private func makeUnsealKeys(
    _ configuration: ShareConfiguration, countsFrom: Timestamp?
  ) throws -> (record: UnsealKeyRecord, shares: [SecretBytes]) {
    let random = composition.random
    let key = SecretBytes(count: 32, fill: random.fill)
    let shares = try Shares.split(key, configuration, random: random)
    return (try UnsealKeyRecord(key, shares: shares, configuration, countsFrom: countsFrom, random: random), shares)
  }

  private static let unknownUnsealKeys = EngineError.invalid("there is no set with this name")
  private static let noChangeInProgress = EngineError.invalid("no change of these unseal keys is in progress")
}
