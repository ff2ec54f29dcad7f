internal import Barrier
internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SealAPI
internal import SecretMemory
internal import StorageAPI

extension Node {
  private static let sumsPurpose = "snapshot/sums"

  /// The current content of the storage, as a file that is generated while it is sent.
  package func snapshot(_ state: ActiveState) throws -> @Sendable (_ send: ([UInt8]) throws -> Void) throws -> Void {
    guard let status = composition.storageStatus?() else { throw EngineError.invalid("raft storage is not in use") }
    let snapshot = try composition.store.snapshot()
    try authenticate(snapshot, state)
    let now = composition.clock.now()
    let measure = try SnapshotArchive.measure(snapshot)
    let meta = JSONText(
      [
        "Version": 1, "ID": .string("\(status.term)-\(snapshot.index)-\(now.nanoseconds / 1_000_000)"),
        "Index": .int(snapshot.index), "Term": .int(status.term), "Size": .int(measure.stateBytes),
        "Keys": .int(measure.keys), "Time": .string(now.rfc3339),
        "Configuration": .strings(composition.cluster?.status.members.map(\.name) ?? []),
      ] as JSONObject
    ).bytes
    let sums = SnapshotArchive.sumsText(meta: meta, stateDigest: measure.stateDigest)
    let sealedSums = try WrappingKey(state.barrier.currentRootKey).wrap(
      SecretBytes(copying: sums), purpose: Self.sumsPurpose, random: composition.random)
    log.info("creating a snapshot", [("keys", "\(measure.keys)"), ("bytes", "\(measure.stateBytes)")])
    return { send in
      try SnapshotArchive.write(
        snapshot, measure, meta: meta, sealedSums: sealedSums, time: now.seconds, to: send)
    }
  }

  /// True if a holder of the present root key sealed these sums.
  func isSealed(_ sums: [UInt8], as sealedSums: [UInt8], _ state: ActiveState) throws -> Bool {
    let opened = try? WrappingKey(state.barrier.currentRootKey).unwrap(sealedSums, purpose: Self.sumsPurpose)
    return opened == SecretBytes(copying: sums)
  }

  /// Replaces the whole storage by a snapshot and unseals the node again. If the current root key does not match the
  /// snapshot, the node stays sealed until it is unsealed with the keys of the snapshot.
  ///
  /// - Parameters:
  ///   - force: accept a snapshot with another root key.
  ///   - remaining: the number of requests that this does not wait for, such as the request to restore.
  /// - Throws: 400 if the snapshot is refused. Nothing has changed then.
  package func restore(_ file: [UInt8], force: Bool, leaving remaining: Int) throws {
    guard composition.storageStatus != nil else { throw EngineError.invalid("raft storage is not in use") }
    guard var contents = SnapshotArchive.read(file) else {
      throw EngineError.invalid("the file is not a snapshot, or it is damaged or incomplete")
    }
    guard let bytes = contents.value(StoragePaths.sealConfiguration),
      let configuration = try? SealConfiguration(bytes: bytes)
    else { throw EngineError.invalid("the snapshot contains no readable seal configuration") }
    let seals = composition.seals
    guard !seals.differ(from: configuration) else {
      let type = configuration.seals.first?.type ?? ConfiguredSeals.sharesType
      let own = type == seals.type ? "a seal with another name" : "\"\(seals.type)\""
      throw EngineError.invalid(
        "the snapshot is of a node sealed by \"\(type)\", and this one is sealed by \(own): "
          + "start an empty server from it with `server -restore`")
    }
    guard let rootKey = try state?.barrier.currentRootKey else { throw Failures.sealed }
    func matches(_ key: SecretBytes) -> Bool {
      let opened = try? WrappingKey(key).unwrap(contents.sealedSums, purpose: Self.sumsPurpose)
      return opened == SecretBytes(copying: contents.sums)
    }
    let matchesCurrentKey = matches(rootKey)
    // Call the seals before changing anything, because they may take long.
    let snapshotRootKey = matchesCurrentKey ? rootKey : try? askSeals(configuration)
    guard force || snapshotRootKey.map(matches) == true else {
      throw EngineError.invalid(
        "could not verify hash file, possibly the snapshot is using a different set of unseal keys; "
          + "use the snapshot-force API to bypass this check")
    }
    if matchesCurrentKey { try contents.keepWrappings(of: sealConfiguration()?.value) }
    try replace(with: contents, rootKey: snapshotRootKey, leaving: remaining)
    updateWrappings()
  }

  private func replace(with contents: SnapshotArchive.Contents, rootKey: SecretBytes?, leaving remaining: Int) throws {
    try exclusively { state in
      let current = try state.barrier.currentRootKey
      close(state, leaving: remaining)
      do {
        _ = try composition.store.replaceAll(contents.entries)
      } catch {
        log.error("cannot write the snapshot to the storage; the previous data is unchanged")
        try? activate(rootKey: current)
        throw error
      }
      log.info("restored a snapshot", [("keys", "\(contents.entries.count)")])
      do { try activate(rootKey: rootKey ?? current) } catch {
        log.warn("the node is sealed after restoring a snapshot: unseal it with the keys of the snapshot")
      }
    }
  }
}

extension SnapshotArchive.Contents {
  /// Keeps the current wrapped root keys, because a seal's key may have been replaced since the snapshot was taken.
  fileprivate mutating func keepWrappings(of current: SealConfiguration?) throws {
    guard let current, let at = entries.firstIndex(where: { $0.key == StoragePaths.sealConfiguration }) else { return }
    var configuration = try SealConfiguration(bytes: entries[at].value)
    (configuration.seals, configuration.keySets) = (current.seals, current.keySets)
    entries[at].value = configuration.bytes
  }
}
