internal import Barrier
internal import EngineAPI
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// Fills an empty storage with converted data, and proves that it can be read.
package struct TakeoverImporter: NodePart {
  let context: NodeContext
  let sealStore: SealStore

  /// Initialises this node with the data of another server.
  ///
  /// `body` gets the node's parts without their background work, so nothing expires and no other system is called. The
  /// seal configuration is written last: if the process ends before that, the node is not initialised, and the next
  /// attempt deletes the incomplete data.
  package func takeOver(_ takeover: Takeover, _ body: (ActiveState, TakeoverNamespaces) throws -> Void) throws {
    guard try !sealStore.isInitialized else { throw EngineError.invalid("the storage already has data") }
    let rootKey = SecretBytes(count: 32, fill: composition.random.fill)
    var configuration = SealConfiguration()
    var batch = takeover.batch
    switch takeover.keys {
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
    for mount in takeover.mounts { batch.put(mount.storageKey, mount.encoded) }

    var leftovers = WriteBatch()
    leftovers.writes.append(.deletePrefix(""))
    _ = try composition.store.commit(leftovers)
    let sealed = context.sealedBarrier
    try sealed.initialize(
      rootKey: rootKey, firstTerm: takeover.encryptionTerm, installed: takeover.encryptionKeyInstalled)
    let barrier = try sealed.unseal(rootKey: rootKey)
    defer { barrier.seal() }
    _ = try barrier.commit(batch)
    try ClusterIdentity(name: takeover.clusterName, id: takeover.clusterID).write(to: barrier)
    try RootGenerationAccess.protect(in: barrier)
    let state = try ActiveState(barrier: barrier, context: context)
    defer { for namespace in state.namespaces.loaded { namespace.mounts.close() } }
    try body(state, TakeoverNamespaces(state: state))
    try barrier.maintain(now: composition.clock.now())

    var last = WriteBatch()
    if let record = takeover.record {
      _ = try readBack(takeover.keys, configuration)
      last.put(StoragePaths.takeover, record.bytes)
    }
    last.put(StoragePaths.sealConfiguration, configuration.bytes)
    _ = try composition.store.commit(last)
  }

  /// Decrypts all stored values with the keys of a takeover, to prove that a server can.
  /// - Returns: the number of values.
  package func readBack(_ keys: Takeover.Keys) throws -> Int {
    guard let configuration = try sealStore.configuration()?.value else {
      throw EngineError.invalid("the result is not initialised")
    }
    return try readBack(keys, configuration)
  }

  private func readBack(_ keys: Takeover.Keys, _ configuration: SealConfiguration) throws -> Int {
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
