internal import Barrier
internal import EngineAPI
package import Primitives
internal import SealAPI
internal import SecretMemory
package import StorageAPI

/// Whether a seal of the configuration works.
package struct SealHealth: Sendable {
  package var name: String
  package var isDisabled = false
  /// When the seal began to fail; nil if it works.
  package var failingSince: Timestamp?
}

/// Reads the stored seal configuration, compares it with the configured seals, and unwraps the root key with them. It
/// works on a sealed node.
package final class SealStore: NodePart {
  let context: NodeContext
  private let cache: Locked<StoredSealConfiguration?> = Locked(nil)
  /// When each seal began to fail, by its name.
  private let failures: Locked<StringMap<Timestamp>> = Locked([:])

  init(context: NodeContext) {
    self.context = context
  }

  // MARK: What is stored

  /// The seal configuration; nil before the node is initialised.
  func configuration() throws -> StoredSealConfiguration? {
    guard let stored = try composition.store.get(StoragePaths.sealConfiguration) else {
      let joined = composition.cluster?.sealConfigurationOfJoinedCluster
      return try joined.map { try StoredSealConfiguration(StoredValue(bytes: $0, index: 0)) }
    }
    // Health checks read this often, and it almost never changes.
    if let cached = cache.withLock({ $0 }), cached.bytes == stored.bytes, cached.index == stored.index {
      return cached
    }
    let configuration = try StoredSealConfiguration(stored)
    cache.withLock { $0 = configuration }
    return configuration
  }

  /// Also true if the node has the data of another server and will convert it.
  var isInitialized: Bool {
    get throws { try configuration() != nil || pendingMigration != nil }
  }

  /// The data that this node converts when it is unsealed. Nil after that, and on a node that joins another one.
  var pendingMigration: (any MigrationSource)? {
    get throws {
      guard let source = composition.migrationSource, source.refusal == nil, try configuration() == nil,
        source.exists
      else { return nil }
      return source
    }
  }

  /// Deletes what an interrupted initialisation has left. Its last commit changes the version of the keyring.
  func deleteIncompleteData() throws {
    if SealedBarrier.authenticatesPlaintext(keyring: try composition.store.get(CopyCheck.keyringKey)?.bytes ?? []) {
      log.error("the storage has data, but its seal configuration was removed")
      throw EngineError.invalid("the storage has data, but its seal configuration was removed: restore a snapshot")
    }
    _ = try composition.store.commit(WriteBatch(writes: [.deletePrefix("")]))
  }

  /// True if a server has been initialised with this storage.
  package static func hasData(in store: any PhysicalStore) throws -> Bool {
    try store.get(StoragePaths.sealConfiguration) != nil
  }

  // MARK: Comparing it with the configured seals

  /// Finds errors in the configuration of the seals that time cannot correct. Call this before the node accepts
  /// requests.
  ///
  /// On a node without data, each seal is tried, so that errors appear before there is anything to protect. A seal
  /// that is only unreachable is not an error.
  /// - Throws: `EngineError` if the stored root key cannot be unwrapped with this configuration, `SealError` if no seal
  ///   is usable.
  package func checkAtStart() throws {
    let seals = composition.seals
    if let stored = try configuration()?.value {
      if seals.differ(from: stored) { try checkMigration(from: stored) }
      return
    }
    var refusals: [SealError] = []
    for named in seals.automatic {
      do throws(SealError) { try named.seal.check() } catch {
        log.error("a seal cannot be used", [("seal", named.name), ("error", "\(error)")])
        if case .refused = error { refusals.append(error) }
      }
    }
    if let first = refusals.first, refusals.count == seals.automatic.count { throw first }
  }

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

  /// Throws while this node's seals are not those of its cluster. It would wrap a new root key for the wrong ones.
  func refuseDuringSealChange() throws {
    guard let stored = try configuration(), composition.seals.differ(from: stored.value) else { return }
    throw EngineError.invalid("the seal of the cluster is being changed: start all nodes with the new seal first")
  }

  /// True if every seal in the configuration can unseal the node with its current key.
  package var isWrappedByAllSeals: Bool {
    get throws {
      guard let stored = try configuration()?.value else { return false }
      let seals = composition.seals
      let current = stored.seals.compactMap { wrapped -> String? in
        guard let named = seals.owner(of: wrapped)?.seal, !named.seal.isRewrapDue(wrapped.key) else { return nil }
        return named.name
      }
      return seals.automatic.allSatisfy { current.contains($0.name) }
    }
  }

  // MARK: Calling the seals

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

  /// Ends all waits for seals, so that a service that hangs does not delay the shutdown.
  package func abandonCalls() { composition.seals.abandonCalls() }

  /// The health of each seal as of its last use. Does not call the seals.
  package var health: [SealHealth] {
    let seals = composition.seals
    let failing = failures.withLock { $0 }
    if !seals.isAutomatic && seals.disabled.isEmpty { return [SealHealth(name: seals.type)] }
    return seals.automatic.map { SealHealth(name: $0.name, failingSince: failing[$0.name]) }
      + seals.disabled.map { SealHealth(name: $0.name, isDisabled: true) }
  }

  /// Notes whether a call of a seal succeeded.
  func note(_ seal: NamedSeal, failed: Bool) {
    let now = composition.clock.now()
    failures.withLock { $0[seal.name] = failed ? $0[seal.name] ?? now : nil }
  }

  /// For how long a seal has been failing; zero if all work.
  func longestFailure(now: Timestamp) -> TimeSpan { failures.withLock { $0 }.values.map { now - $0 }.max() ?? .zero }
}
