internal import Barrier
internal import EngineAPI
internal import JSONText
package import Primitives
package import SecretMemory
package import StorageAPI

/// What a new node needs before it can take over the data of another server.
package struct Takeover: Sendable {
  package enum Keys: Sendable {
    /// The key that people's unseal keys result in. They can go on to use them.
    case shares(SecretBytes, ShareConfiguration)
    /// The seals of the configuration wrap the root key. Recovery keys stay the same.
    case seals(recoveryKey: SecretBytes?, ShareConfiguration?)
  }

  package var keys: Keys
  package var clusterName: String
  package var clusterID: String
  /// All mounts, also the built-in ones.
  package var mounts: [MountEntry]
  /// The number of the encryption key that the other server uses.
  package var encryptionTerm: UInt32 = 1
  /// Since when it uses this key.
  package var encryptionKeyInstalled: Timestamp?
  /// Further values that must exist from the start.
  package var batch: WriteBatch
  /// For data that stays in the storage folder. Then all values are read back before the result counts.
  package var record: TakeoverRecord?

  package init(keys: Keys, clusterName: String, clusterID: String, mounts: [MountEntry], batch: WriteBatch) {
    self.keys = keys
    self.clusterName = clusterName
    self.clusterID = clusterID
    self.mounts = mounts
    self.batch = batch
  }
}

extension Node {
  /// Initialises this node with the data of another server.
  ///
  /// `body` gets the node's parts without their background work, so nothing expires and no other system is called. The
  /// seal configuration is written last: if the process ends before that, the node is not initialised, and the next
  /// attempt deletes the incomplete data.
  package func takeOver(_ takeover: Takeover, _ body: (ActiveState) throws -> Void) throws {
    guard try !isInitialized else { throw EngineError.invalid("the storage already has data") }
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
    for mount in takeover.mounts { batch.put(mount.storageKey, JSONText(mount.record).bytes) }

    var leftovers = WriteBatch()
    leftovers.writes.append(.deletePrefix(""))
    _ = try composition.store.commit(leftovers)
    let sealed = sealedBarrier
    try sealed.initialize(
      rootKey: rootKey, firstTerm: takeover.encryptionTerm, installed: takeover.encryptionKeyInstalled)
    let barrier = try sealed.unseal(rootKey: rootKey)
    defer { barrier.seal() }
    _ = try barrier.commit(batch)
    try ClusterIdentity(name: takeover.clusterName, id: takeover.clusterID).write(to: barrier)
    try RootGenerationAccess.protect(in: barrier)
    let state = try ActiveState(barrier: barrier, node: self)
    defer { state.rootNamespace.mounts.close() }
    try body(state)
    try barrier.maintain(now: composition.clock.now())

    var last = WriteBatch()
    if let record = takeover.record {
      _ = try readBack(takeover.keys, configuration)
      last.put(StoragePaths.takeover, record.bytes)
    }
    last.put(StoragePaths.sealConfiguration, configuration.bytes)
    _ = try composition.store.commit(last)
  }
}
