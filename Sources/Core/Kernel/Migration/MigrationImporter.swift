internal import Barrier
internal import EngineAPI
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// Fills an empty storage with converted data, and verifies that it can be read.
package struct MigrationImporter: NodePart {
  let context: NodeContext
  let sealStore: SealStore

  /// Initialises this node with the data of another server.
  ///
  /// `body` gets the node's parts without their background work, so nothing expires and no other system is called. The
  /// seal configuration is written last: if the process ends before that, the node is not initialised, and the next
  /// attempt deletes the incomplete data.
  package func migrate(_ migration: Migration, _ body: (ActiveState, MigrationNamespaces) throws -> Void) throws {
    guard try !sealStore.isInitialized else { throw EngineError.invalid("the storage already has data") }
    let rootKey = SecretBytes(count: 32, fill: composition.random.fill)
    var configuration = SealConfiguration()
    var batch = migration.batch
    switch migration.keys {
    case .shares(let key, let shares):
      configuration.keySets = [
        UnsealKeySet(
          name: UnsealKeySet.firstName, shares: shares, rootKey: try composition.seals.shares(key).wrap(rootKey))
      ]
    case .seals(let recoveryKey, let shares):
      configuration.seals = try composition.seals.wrap(rootKey)
      configuration.recovery = recoveryKey == nil ? nil : shares
      if let recoveryKey { batch.put(StoragePaths.recoveryKey, recoveryKey.withBytes { Array($0) }) }
    }
    for mount in migration.mounts { batch.put(mount.storageKey, mount.encoded) }

    try sealStore.deleteIncompleteData()
    let sealed = context.sealedBarrier
    try sealed.initialize(
      rootKey: rootKey, firstTerm: migration.encryptionTerm, installed: migration.encryptionKeyInstalled)
    let barrier = try sealed.unseal(rootKey: rootKey)
    defer { barrier.seal() }
    _ = try barrier.commit(batch)
    try ClusterIdentity(name: migration.clusterName, id: migration.clusterID).write(to: barrier)
    let state = try ActiveState(barrier: barrier, context: context)
    defer { for namespace in state.namespaces.loaded { namespace.mounts.close() } }
    try body(state, MigrationNamespaces(state: state))
    try barrier.maintain(now: composition.clock.now())

    var last = WriteBatch()
    if let record = migration.record {
      _ = try readBack(migration.keys, configuration)
      last.put(StoragePaths.migration, record.encoded)
    }
    last.put(StoragePaths.sealConfiguration, configuration.bytes)
    try barrier.beginAuthenticating(alongside: last)
  }

  /// Decrypts all stored values with the keys of a migration, to verify that a server can.
  /// - Returns: the number of values.
  package func readBack(_ keys: Migration.Keys) throws -> Int {
    guard let configuration = try sealStore.configuration()?.value else {
      throw EngineError.invalid("the result is not initialised")
    }
    return try readBack(keys, configuration)
  }

  private func readBack(_ keys: Migration.Keys, _ configuration: SealConfiguration) throws -> Int {
    let rootKey =
      switch keys {
      case .shares(let key, _):
        try configuration.keySets.first?.unwrap(with: key, composition.seals)
      case .seals: try sealStore.askSeals(configuration)
      }
    guard let rootKey else { throw EngineError.invalid("the result has no unseal keys") }
    let barrier = try context.sealedBarrier.unseal(rootKey: rootKey)
    defer { barrier.seal() }
    return try barrier.countReadableValues(in: composition.store)
  }
}

extension Barrier {
  /// - Throws: if a value cannot be decrypted.
  func countReadableValues(in store: any PhysicalStore) throws -> Int {
    var count = 0
    try store.snapshot().forEach { key, _ in
      if try get(String(decoding: key, as: UTF8.self)) != nil { count += 1 }
    }
    return count
  }
}
