internal import Barrier
internal import EngineAPI
internal import JSONText
internal import OpenPGP
internal import Primitives
package import SecretMemory
internal import StorageAPI
internal import Tokens

/// Creates the keys and the first data of a new node.
package final class Initializer: NodePart {
  let context: NodeContext
  private let sealStore: SealStore
  private let lifecycle: Lifecycle
  private let reportedWarning: Locked<String?> = Locked(nil)

  init(context: NodeContext, sealStore: SealStore, lifecycle: Lifecycle) {
    self.context = context
    self.sealStore = sealStore
    self.lifecycle = lifecycle
  }

  /// Throws what `initialize` would, as far as that is known without calling the seals.
  package func check(_ request: InitializationRequest) throws { _ = try recipients(of: request) }

  private func recipients(of request: InitializationRequest) throws -> (PGPRecipients, rootTokenKey: PGPPublicKey?) {
    if let source = composition.migrationSource, source.exists, let refusal = source.refusal {
      throw EngineError.invalid(refusal)
    }
    if !request.isUnattended && !settings.initializationRefusal.isEmpty {
      throw EngineError.invalid(settings.initializationRefusal)
    }
    return try request.check(against: composition.seals)
  }

  /// Creates a new root key and the initial data of a node.
  ///
  /// The seal configuration is written last. If the process ends before that, the node is not initialised, and the next
  /// attempt deletes the incomplete data.
  package func initialize(_ request: InitializationRequest) throws -> InitializationResult {
    let initialized = EngineError.invalid("Vault is already initialized")
    guard try !sealStore.isInitialized else { throw initialized }
    let (recipients, rootTokenKey) = try recipients(of: request)
    // Call the seals and encrypt first, so that an error changes nothing.
    let keys = try InitialKeys(request, seals: composition.seals, random: composition.random)
    let unsealShares = keys.unsealShares.isEmpty ? [] : try recipients.encrypt(keys.unsealShares)
    let recoveryShares = keys.recoveryShares.isEmpty ? [] : try recipients.encrypt(keys.recoveryShares)
    return try lifecycle.mutex.withLock { (_) throws in
      guard try !sealStore.isInitialized else { throw initialized }
      let random = composition.random
      try sealStore.deleteIncompleteData()
      let sealed = context.sealedBarrier
      try sealed.initialize(rootKey: keys.rootKey)
      let barrier = try sealed.unseal(rootKey: keys.rootKey)
      try ClusterIdentity.make(name: settings.clusterName, random: random).write(to: barrier)
      try BuiltinMounts.create(in: barrier, extra: request.extraMounts, random: random)

      let state = try ActiveState(barrier: barrier, context: context)
      var batch = WriteBatch()
      var rootToken = ""
      if request.isUnattended {
        batch.put(StoragePaths.firstConfiguration, Array("due".utf8))
        if !recipients.isEmpty {
          let backup = ShareBackup(nonce: random.uuid(), recipients, recoveryShares)
          batch.put(StoragePaths.recoveryShareBackup, JSONText(backup.json).bytes)
        }
      } else {
        rootToken = try state.tokens.issueRoot(id: request.rootTokenID, now: composition.clock.now())
        if let rootTokenKey { rootToken = try rootTokenKey.encrypt(token: rootToken) }
      }
      if lifecycle.declaredAuditDevices.withLock({ $0.contains(where: \.isOnlyForNewServers) }) {
        batch.put(StoragePaths.firstAuditDevices, Array("due".utf8))
      }
      if let recoveryKey = keys.recoveryKey {
        batch.put(StoragePaths.recoveryKey, recoveryKey.withBytes { Array($0) })
      }
      if let record = keys.recoveryRecord { batch.put(StoragePaths.unsealKeys + RecoveryKeySet.name, record.bytes) }
      let tags = ShareTags(keys.unsealShares + keys.recoveryShares, random: random)
      batch.put(StoragePaths.shareTags, JSONText(tags.json).bytes)
      if let record = time.record(after: nil) { batch.put(StoragePaths.trustedTime, record.encoded) }
      batch.put(StoragePaths.sealConfiguration, keys.configuration.bytes)
      try barrier.beginAuthenticating(alongside: batch)
      barrier.seal()
      log.info("initialised")
      return InitializationResult(
        rootToken: rootToken, unsealShares: unsealShares, recoveryShares: recoveryShares)
    }
  }

  // MARK: The first configuration

  /// A node that initialises itself gives nobody a root token. Instead, its storage says that the first configuration
  /// is due, until the leader has applied all of it.
  ///
  /// Works on a standby, too, because only the existence of the value counts.
  package var awaitsFirstConfiguration: Bool {
    get throws { try composition.store.get(StoragePaths.firstConfiguration) != nil }
  }

  /// Calls `apply` with a root token, and revokes the token whatever happens. Does nothing if the first configuration
  /// is not due, so that nobody gets such a token later.
  /// - Parameter state: of the leader. Its commits fail after another node has taken over.
  package func configureFirst(_ state: ActiveState, _ apply: (_ rootToken: SecretBytes) throws -> Void) throws {
    guard try state.barrier.get(StoragePaths.firstConfiguration) != nil else { return }
    try state.tokens.revokeInitializationTokens()
    let outcome = Result {
      try apply(SecretBytes(copying: try state.tokens.issueForInitialization(now: state.clock.now()).utf8))
    }
    try state.tokens.revokeInitializationTokens()
    try outcome.get()
    var batch = WriteBatch()
    batch.delete(StoragePaths.firstConfiguration)
    _ = try state.barrier.commit(batch)
  }

  /// Sets what the seal status says about the initialisation. Anybody can read it.
  package func report(warning: String?) { reportedWarning.withLock { $0 = warning } }

  var warning: String? { reportedWarning.withLock { $0 } }
}
