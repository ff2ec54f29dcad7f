internal import Barrier
internal import EngineAPI
internal import Primitives
internal import StorageAPI

/// Stores uses on the leader. A record changes only if its day does, whichever node has seen the use.
final class UseStore: NodePart {
  let context: NodeContext
  private let storage: StorageView
  private let namespaces: NamespaceTree
  private let role: any ServerRole
  /// Set from the start until it is stored that the counting begins again.
  private let hasMissedUses: Locked<Bool> = Locked(false)

  init(context: NodeContext, barrier: Barrier, namespaces: NamespaceTree, role: any ServerRole) {
    self.context = context
    storage = StorageView(barrier, prefix: "")
    self.namespaces = namespaces
    self.role = role
  }

  /// Every leader stores the time, but only one that counts uses stores a copy of it.
  func start() throws {
    let differs = try storage.get(StoragePaths.trustedTime)?.bytes != storage.get(StoragePaths.countedTime)?.bytes
    hasMissedUses.withLock { $0 = differs }
  }

  // MARK: Counting

  private var storedCounting: StoredRecord<UseCounting> { StoredRecord(storage, StoragePaths.useCounting) }

  /// As it is now, also if that cannot be stored.
  func counting() throws -> UseCounting { advanced(try storedCounting.replaced()) }

  private func advanced(_ stored: UseCounting?) -> UseCounting {
    var counting = stored ?? UseCounting()
    if hasMissedUses.withLock({ $0 }) { counting.interrupt() }
    var versions: [Int] = []
    if let cluster = composition.cluster, cluster.hasOtherNodes {
      versions = cluster.status.members.compactMap { $0.report?.protocolVersion }
    }
    counting.advance(
      to: time.settled, restoreID: role.lastRestore?.id ?? "",
      isCounted: versions.allSatisfy { $0 >= UseRecorder.protocolVersion })
    return counting
  }

  /// - Parameter loss: see `UnsavedUses.loss`.
  func updateCounting(loss: Int64 = 0) throws {
    let record = storedCounting
    try storage.transaction { transaction in
      let stored = try transaction.get(record.key).flatMap { try? UseCounting(encoded: $0) }
      var counting = advanced(stored)
      counting.noteLoss(on: loss)
      if counting != stored { record.put(counting, in: &transaction) }
    }
    hasMissedUses.withLock { $0 = false }
  }

  // MARK: Uses

  /// It can be repeated.
  func save(_ batch: UnsavedUses) throws {
    if batch.loss > 0 { try updateCounting(loss: batch.loss) }
    for (id, objects) in Dictionary(grouping: batch.changes.keys, by: \.namespace) {
      guard let namespace = try namespaces.namespace(id) else { continue }
      var mounts: StringMap<Mount> = [:]
      for mount in namespace.mounts.all(.secret) + namespace.mounts.all(.auth) { mounts[mount.uuid] = mount }
      try StorageView(namespace.store, prefix: "").transaction { transaction in
        for object in objects {
          guard let mount = mounts[object.mountID.string], let change = batch.changes[object] else { continue }
          try apply(change, to: object.name.string, of: mount, in: namespace, &transaction)
        }
      }
    }
  }

  private func apply(
    _ change: UnsavedUses.Change, to name: String, of mount: Mount, in namespace: Namespace,
    _ transaction: inout Transaction
  ) throws {
    let key = UseRecord.key(name, mountID: mount.uuid)
    let stored = try transaction.get(key).flatMap { try? UseRecord(encoded: $0) }
    // Clients can watch any name, so only what exists gets a record.
    if stored == nil || change.wasDeleted, !mayExist(name, of: mount, in: namespace) {
      if stored != nil { transaction.delete(key) }
      return
    }
    var record = stored ?? UseRecord()
    record.merge(change.record)
    // Reading the mount's entry makes the commit fail if the mount is removed meanwhile.
    guard record != stored ?? UseRecord(), try transaction.get(mount.entry.storageKey) != nil else { return }
    transaction.put(key, record.encoded)
  }

  private func mayExist(_ name: String, of mount: Mount, in namespace: Namespace) -> Bool {
    guard let layout = mount.useLayout else { return false }
    let prefix = mount.requestPath
    do {
      if try namespace.ask(.read, prefix + layout.definition(of: name), now: time.calendar) != nil { return true }
    } catch { return true }
    // A mount that moves does not respond.
    return !mount.takesRequests || mount.requestPath != prefix
  }
}
