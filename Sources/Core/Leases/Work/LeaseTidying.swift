internal import EngineAPI
internal import Primitives
internal import StorageAPI
internal import Tokens

extension LeaseStore {
  /// Repairs the stored leases: revokes leases whose token no longer exists, restores missing entries of the index of
  /// due leases, deletes index entries without a lease, and retries irrevocable leases once.
  func tidy(in namespace: NamespaceID, now: Timestamp) throws {
    var ended = 0
    var repaired = 0
    try eachLease(below: "", in: namespace) { id in
      if work.withLock({ $0.isStopping }) { return }
      guard let stored = try read(id) else { return }
      let lease = stored.lease
      if lease.revocation == nil, !lease.owner.isEmpty, try !tokens.ownerExists(lease.owner) {
        try markRevoked([id], now: now)
        revokeSoon([id], now: now)
        ended += 1
      } else if lease.isIrrevocable {
        revokeSoon([id], now: now)
      } else if let due = lease.due, try store.get(LeasePaths.due.key(lease.name, at: due)) == nil {
        var batch = WriteBatch()
        batch.writes = schedulingWrites(lease)
        if try commit(batch, ifUnchanged: [stored]) { schedule(lease) }
        repaired += 1
      }
    }
    for state in FailureState.allCases {
      repaired += try removeStray(below: state.folder(in: namespace)) { String(decoding: $0, as: UTF8.self) }
    }
    // All namespaces share these indexes.
    if namespace.isRoot {
      try store.forEachName(below: LeasePaths.due.prefix) { hour in
        repaired += try removeStray(below: LeasePaths.due.prefix + hour) { DueEntry($0)?.id ?? "" }
      }
      try store.forEachName(below: LeasePaths.owners) { owner in
        repaired += try removeStray(below: LeasePaths.owners + owner) { String(decoding: $0, as: UTF8.self) }
      }
    }
    dependencies.log("finished tidying leases", [("ended", "\(ended)"), ("repaired", "\(repaired)")])
  }

  /// Deletes index entries whose lease does not exist.
  private func removeStray(below folder: String, _ id: ([UInt8]) -> String) throws -> Int {
    var count = 0
    try store.forEachName(below: folder) { name in
      guard let stored = try store.get(folder + name) else { return }
      let id = id(stored.bytes)
      if try read(id) != nil { return }
      var batch = WriteBatch()
      batch.delete(folder + name)
      batch.preconditions = [.absent(key: LeasePaths.lease(id)), .unchanged(key: folder + name, since: stored.index)]
      do throws(StoreError) {
        _ = try store.commit(batch)
        count += 1
      } catch { if error != .conflict { throw error } }
    }
    return count
  }
}
