internal import Barrier
internal import EngineAPI
internal import Primitives
internal import SealAPI
package import SecretMemory
internal import StorageAPI
internal import Tokens

/// Replaces the storage by a snapshot.
package struct SnapshotRestorer: NodePart {
  let context: NodeContext
  let sealStore: SealStore
  let lifecycle: Lifecycle
  let pending: PendingUnsealing
  let wrapping: RootKeyWrapping

  /// Replaces the whole storage by a snapshot and unseals the node again. If the current root key does not match the
  /// snapshot, the node stays sealed until it is unsealed with the keys of the snapshot.
  ///
  /// - Parameters:
  ///   - force: accept a snapshot with another root key.
  ///   - remaining: the number of requests that this does not wait for, such as the request to restore.
  /// - Throws: 400 if the snapshot is refused. Nothing has changed then.
  @discardableResult
  package func restore(_ file: ByteSource, force: Bool, leaving remaining: Int) throws -> ReplacedData {
    guard composition.storageStatus != nil else { throw EngineError.invalid("raft storage is not in use") }
    let (contents, rootKey): (SnapshotContents, SecretBytes?)
    do { (contents, rootKey) = try accept(file, force: force) } catch let damage as DamagedSnapshot {
      throw EngineError.invalid(damage.description)
    }
    var replaced = lifecycle.state?.backups.saveBeforeRestore() ?? ReplacedData()
    try replace(with: contents, rootKey: rootKey, leaving: remaining)
    wrapping.update()
    replaced.isSealed = lifecycle.state == nil && rootKey == nil && composition.seals.isAutomatic
    return replaced
  }

  /// - Returns: the root key of the snapshot, if this node can get it.
  private func accept(_ file: ByteSource, force: Bool) throws -> (SnapshotContents, SecretBytes?) {
    var contents = try SnapshotContents(file)
    var configuration = try Self.sealConfiguration(of: contents)
    guard contents.format <= ClusterIdentity.newestFormat else {
      throw EngineError.invalid("a newer version of this program wrote this snapshot: run that version")
    }
    let seals = composition.seals
    guard !seals.differ(from: configuration) else {
      let type = configuration.seals.first?.type ?? ConfiguredSeals.sharesType
      let own = type == seals.type ? "a seal with another name" : "\"\(seals.type)\""
      throw EngineError.invalid(
        "the snapshot is of a node sealed by \"\(type)\", and this one is sealed by \(own): "
          + "start an empty server from it with `server -restore`")
    }
    guard let rootKey = try lifecycle.state?.barrier.currentRootKey else { throw Failures.sealed }
    let matchesCurrentKey = contents.isSealed(by: rootKey)
    // Call the seals before changing anything, because they may take long.
    let snapshotRootKey = matchesCurrentKey ? rootKey : try? sealStore.askSeals(configuration)
    // A snapshot of this cluster needs an old key of this seal. If that is gone, the restore would lose everything.
    if force, snapshotRootKey == nil, !configuration.seals.isEmpty, configuration.keySets.isEmpty,
      let cluster = contents.clusterID, cluster == lifecycle.state?.cluster.id
    {
      let keys = configuration.seals.map { "\"\($0.key.keyID)\"" }.joined(separator: " or ")
      throw EngineError.invalid(
        "the seal cannot open this snapshot, so the server would stay sealed: give the seal its key \(keys) again")
    }
    guard force || snapshotRootKey.map(contents.isSealed) == true else {
      throw EngineError.invalid(
        "could not verify hash file, possibly the snapshot is using a different set of unseal keys; "
          + "use the snapshot-force API to bypass this check")
    }
    if try !contents.verify(rootKey: snapshotRootKey ?? rootKey) { warnUnverified() }
    // The current wrapped root keys stay, because a seal's key may have been replaced since the snapshot was taken.
    if matchesCurrentKey, let current = try sealStore.configuration()?.value {
      configuration.seals = current.seals
      configuration.keySets = current.keySets
      try contents.replace(sealConfiguration: configuration.bytes, rootKey: rootKey, random: composition.random)
    }
    return (contents, snapshotRootKey)
  }

  private func replace(with contents: SnapshotContents, rootKey: SecretBytes?, leaving remaining: Int) throws {
    try lifecycle.exclusively { state in
      let current = try state.barrier.currentRootKey
      // A cluster that was itself restored beside its original does not replace that one.
      let isOwn = contents.clusterID.map { $0 == state.cluster.id } ?? contents.isSealed(by: current)
      let wasOnlyOne = (try? state.lastRestore.get()).map { $0.isOriginalGone || $0.isAccepted } ?? true
      let isOnlyOne = wasOnlyOne && !state.role.mayBeCopy
      lifecycle.close(state, leaving: remaining)
      do throws(StoreError) {
        _ = try composition.store.replaceAll(contents)
      } catch {
        if case .outcomeUnknown = error {
          log.error("the snapshot may be restored or not", [("error", "\(error)")])
        } else {
          log.error("cannot write the snapshot to the storage; the previous data is unchanged", [("error", "\(error)")])
        }
        if (try? lifecycle.activate(rootKey: current)) == nil {
          pending.retry.withLock { $0 = composition.clock.now() }
        }
        throw error
      }
      noteRestore(contents, isOriginalGone: isOwn && isOnlyOne)
      log.info("restored a snapshot", [("keys", "\(contents.count)")])
      do { try lifecycle.activate(rootKey: rootKey ?? current) } catch {
        log.warn("the node is sealed after restoring a snapshot: unseal it with the keys of the snapshot")
      }
    }
  }

  /// Fills the empty storage of a node that does not serve yet. It is unchanged if the snapshot is refused.
  /// - Parameter verifies: false to save what is left in a snapshot with damaged values.
  package func start(from file: ByteSource, verifies: Bool) throws {
    var contents = try SnapshotContents(file)
    contents.leavesReceipt = verifies
    let configuration = try Self.sealConfiguration(of: contents)
    var rootKey: SecretBytes?
    if verifies, !configuration.seals.isEmpty {
      do { rootKey = try sealStore.askSeals(configuration, old: true) } catch {
        // Data that nobody can unseal would keep the next start from restoring the right snapshot.
        if configuration.keySets.isEmpty {
          throw WrongSnapshotKey(description: "the seal cannot open it: \(ProblemList.text(error))")
        }
      }
    }
    if let rootKey {
      guard try contents.verify(rootKey: rootKey) else { throw DamagedSnapshot("its keyring cannot be decrypted") }
    } else {
      warnUnverified()
    }
    _ = try composition.store.replaceAll(contents)
    noteRestore(contents, isOriginalGone: false)
    log.info("started from a snapshot", [("keys", "\(contents.count)")])
  }

  /// The same for a snapshot that was chosen by its checks. It also works while the empty node listens.
  /// - Parameter claim: one to which nobody has objected.
  package func start(from snapshot: VerifiedSnapshot, after claim: ServerID? = nil) throws {
    // Silence means something only if the original would have objected. One whose snapshots name no author would not.
    let isOriginalGone = claim != nil && snapshot.contents.author != nil
    if snapshot.rootKey == nil { warnUnverified() }
    try lifecycle.mutex.withLock { (_) throws in
      guard try !sealStore.isInitialized else { throw EngineError.invalid("Vault is already initialized") }
      _ = try composition.store.replaceAll(snapshot.contents)
      noteRestore(snapshot.contents, isOriginalGone: isOriginalGone, claim: claim)
    }
    log.info("started from a snapshot", [("keys", "\(snapshot.values)"), ("taken", snapshot.time?.rfc3339 ?? "")])
  }

  /// Makes an empty node an unsealed copy. Whoever has the keys of a snapshot can decrypt all of it anyway.
  /// - Returns: a root token that only this copy knows.
  package func openCopy(of snapshot: VerifiedSnapshot) throws -> SecretBytes {
    guard settings.isDrill, let rootKey = snapshot.rootKey else { throw Failures.sealed }
    try start(from: snapshot)
    try lifecycle.open(rootKey: rootKey)
    guard let state = lifecycle.state else { throw Failures.sealed }
    return SecretBytes(copying: try state.tokens.issueRoot(id: nil, now: state.clock.now()).utf8)
  }

  private func noteRestore(_ contents: SnapshotContents, isOriginalGone: Bool, claim: ServerID? = nil) {
    let circumstances = RestoreCircumstances(
      snapshotTime: contents.time, isOriginalGone: isOriginalGone,
      claim: claim)
    context.restore.withLock { $0 = circumstances }
  }

  private func warnUnverified() {
    log.warn("the snapshot is complete, but its values were not tested: save a snapshot after unsealing to test them")
  }

  private static func sealConfiguration(of contents: SnapshotContents) throws -> SealConfiguration {
    guard let bytes = contents.sealConfiguration, let configuration = try? SealConfiguration(bytes: bytes) else {
      throw EngineError.invalid("the snapshot contains no readable seal configuration")
    }
    return configuration
  }
}
