internal import Barrier
internal import EngineAPI
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// Migrates the data of another server that was found in the storage folder, and keeps it for the way back.
package final class InPlaceMigration: NodePart {
  private static let stopTimeout = TimeSpan.seconds(10)

  /// Why the last conversion has failed.
  private struct Failure {
    let error: any Error
    /// The shares of a conversion that has outlasted its request. Their holders have not seen the error yet.
    var shares: [SecretBytes] = []
  }

  let context: NodeContext
  private let sealStore: SealStore
  private let lifecycle: Lifecycle
  private let pending: PendingUnsealing
  private let isRunning: ConditionLocked<Bool> = ConditionLocked(false)
  private let failure: Locked<Failure?> = Locked(nil)
  /// The time that the request with the last share waits. Large conversions continue afterwards.
  let requestTimeout: Locked<TimeSpan> = Locked(.seconds(20))

  init(context: NodeContext, sealStore: SealStore, lifecycle: Lifecycle, pending: PendingUnsealing) {
    self.context = context
    self.sealStore = sealStore
    self.lifecycle = lifecycle
    self.pending = pending
  }

  /// True while this node has only the data of another server.
  package var isPending: Bool { (try? sealStore.pendingMigration) != nil }

  // MARK: Conversion

  /// Unseals the converted data. The conversion counts as running until this returns.
  typealias Unseal = @Sendable (_ shares: [SecretBytes]) throws -> Void

  /// Adds one share of the other server. With enough of them, converts its data and unseals this node.
  func add(_ share: SecretBytes, for source: any MigrationSource, then unseal: @escaping Unseal) throws {
    try ShareCollection.check(share)
    if source.shares.threshold == 0 {
      throw EngineError.invalid("a seal unseals the data of \(source.program), so the node needs no keys: see its log")
    }
    if isRunning.withLock({ $0 }) { throw Self.isConverting(source) }
    let unseen = failure.withLock { failure -> (any Error)? in
      guard failure?.shares.contains(share) == true else { return nil }
      failure?.shares = []
      return failure?.error
    }
    if let unseen { throw unseen }
    let step = pending.add(share, thresholds: [source.shares.threshold], random: composition.random)
    guard let shares = step?.shares(forThreshold: source.shares.threshold) else { return }
    let outcome = ConditionLocked<Result<Void, any Error>?>(nil)
    let thread = BackgroundThread { [self] in
      let result = Result { try convert(source, with: shares, then: unseal) }
      if case .failure(let error) = result {
        log.error("the data was not converted; nothing has changed", [("error", Self.text(error))])
      }
      outcome.update { $0 = result }
    }
    guard let thread else { throw EngineError.busy("the system cannot start a thread for the conversion") }
    thread.detach()
    // Then the status says that the conversion still runs.
    guard let result = outcome.wait(atMost: requestTimeout.withLock { $0 }, until: { $0 }) else { return }
    failure.withLock { $0?.shares = [] }
    try result.get()
  }

  /// Converts the data, and unseals this node.
  /// - Parameter shares: empty if a seal unseals the other server.
  func convert(_ source: any MigrationSource, with shares: [SecretBytes], then unseal: Unseal) throws {
    let mayRun = isRunning.update { isRunning in
      defer { isRunning = true }
      return !isRunning
    }
    guard mayRun else { throw Self.isConverting(source) }
    defer { isRunning.update { $0 = false } }
    // A conversion that has just ended must not begin anew, because that deletes its result.
    guard try sealStore.configuration() == nil else { return }
    if let peer = composition.cluster?.initializedPeer() {
      throw StoreError.unavailable(
        "\(peer) already has data. If it still runs \(source.program), stop it first. Otherwise unseal it, and this "
          + "node joins it")
    }
    failure.withLock { $0 = nil }
    do { try source.convert(with: shares) } catch {
      failure.withLock { $0 = Failure(error: error, shares: shares) }
      throw error
    }
    try unseal(shares)
    maintain()
  }

  private static func text(_ error: any Error) -> String {
    (error as? EngineError)?.messages.joined(separator: "; ") ?? "\(error)"
  }

  private static func isConverting(_ source: any MigrationSource) -> EngineError {
    EngineError.busy("the data of \(source.program) is being converted", retryAfterSeconds: 10)
  }

  /// Ends a running conversion, before the storage is closed.
  package func stop() {
    composition.migrationSource?.cancel()
    _ = isRunning.wait(atMost: Self.stopTimeout) { $0 ? nil : true }
  }

  // MARK: The way back

  /// Nil if this node's data was not converted.
  package var record: MigrationRecord? {
    get throws { try composition.store.get(StoragePaths.migration).map { try MigrationRecord(encoded: $0.bytes) } }
  }

  /// Refuses to go on with converted data after the other server has run again, because one of the two has changes that
  /// the other lacks.
  func checkSource() throws {
    guard let source = composition.migrationSource, try record != nil, source.exists, source.hasRunAgain else {
      return
    }
    throw EngineError.invalid(
      "\(source.program) has used \(source.location) after it was converted, so it may have newer changes. To go on "
        + "with the converted data, move \(source.location) to another folder. To convert the newer data, move log, "
        + "state and term to another folder. Then restart this server. Do the same on all nodes")
  }

  /// Deletes the old data when an operator has ended the way back. Call it every few seconds.
  func maintain() {
    guard let source = composition.migrationSource, !lifecycle.isSealed, source.exists else { return }
    do {
      let barrier = lifecycle.state?.barrier ?? lifecycle.standby?.barrier
      guard
        let record = try barrier?.authenticPlaintext(StoragePaths.migration).map({ try MigrationRecord(encoded: $0) })
      else {
        return
      }
      if record.finished == nil { return try source.markConverted() }
      if source.isNewer(than: record.position) { return }
      try source.delete()
      log.info("deleted the old data of \(source.program)", [("path", source.location)])
    } catch { log.error("cannot finish the migration yet; will retry", [("error", "\(error)")]) }
  }

  /// For the status of this node.
  var warnings: [String] {
    guard let source = composition.migrationSource, source.exists else { return [] }
    // The node serves requests before the conversion's thread has ended.
    if lifecycle.isSealed, isRunning.withLock({ $0 }) { return ["The data of \(source.program) is being converted."] }
    guard let record = try? record else {
      guard (try? sealStore.configuration()) == nil else { return [] }
      // Everybody can read the status, and the reason names roles and keys.
      if let failed = failure.withLock({ $0 }) {
        return [
          "The data of \(source.program) was not converted. The server's log has the reason."
            + (failed.shares.isEmpty ? "" : " You also get it if you enter your unseal key again.")
        ]
      }
      return [
        source.refusal ?? "This node has the data of \(source.program). It converts it when it is unsealed as before."
      ]
    }
    if source.isNewer(than: record.position) {
      return [
        "The old data of \(source.program) on this node is newer than the converted data, so changes are missing."
      ]
    }
    if record.finished != nil { return [] }
    return [
      "The old data of \(source.program) is kept for the way back. When you no longer need it: coffer migrate finish"
    ]
  }

  /// The paths of the keys that may have been converted with a wrong type, in all namespaces.
  package func misreadKeys(_ state: ActiveState) throws -> [String] {
    var paths: [String] = []
    for id in state.namespaces.ids {
      guard let namespace = try state.namespaces.namespace(id) else { continue }
      for entry in namespace.mounts.all(.secret).map(\.entry) {
        let storage = StorageView(state.barrier, prefix: id.storagePrefix + entry.storagePrefix)
        paths += try composition.misreadKeys(entry, storage).map { "\(namespace.path)\(entry.requestPath)\($0)" }
      }
    }
    return paths.sorted()
  }

  /// Ends the way back: all nodes delete the old data.
  /// - Parameter droppedKeys: those of `misreadKeys` whose old form nobody needs.
  package func finish(_ state: ActiveState, droppedKeys: [String] = []) throws {
    guard var record = try record else {
      throw EngineError.invalid("this server has not converted the data of another one")
    }
    if record.finished != nil { return }
    if let source = composition.migrationSource, source.exists, source.isNewer(than: record.position) {
      throw EngineError.invalid(
        "the old data in \(source.location) has changes that were not converted. Compare both, and delete it yourself")
    }
    let dropped = StringSet(droppedKeys)
    let misread = try misreadKeys(state).filter { !dropped.contains($0) }
    guard misread.isEmpty else {
      throw EngineError.invalid(
        "these keys may have been of the type xchacha20-poly1305, and then only OpenBao can decrypt their ciphertexts, "
          + "with the old data: \(misread.joined(separator: ", ")). Decrypt them there. Then delete each key here, or "
          + "name it with -drop-key=PATH")
    }
    _ = try state.barrier.countReadableValues(in: composition.store)
    record.finished = composition.clock.now()
    var batch = WriteBatch()
    batch.put(StoragePaths.migration, record.encoded)
    _ = try state.barrier.commit(batch)
    log.info("the way back has ended", [("program", composition.migrationSource?.program ?? "")])
    maintain()
  }
}
