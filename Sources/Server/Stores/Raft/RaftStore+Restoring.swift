internal import Consensus
internal import Glibc
internal import Primitives
package import StorageAPI

/// Replaces all data, with a few megabytes of it in memory at a time.
extension RaftStore {
  /// On a single node, the state database is replaced in one step, which is durable or has no effect. The log only gets
  /// an entry that marks the position, and then begins anew.
  package func replaceAll(_ replacement: any StoreContents) throws(StoreError) -> CommitIndex {
    let contents = AdmittedContents(contents: replacement, limits: limits)
    if belongsToCluster.withLock({ $0 }) { return try replaceInCluster(contents) }
    let outcome = exclusively { () -> Outcome in
      do throws(StoreError) {
        if belongsToCluster.withLock({ $0 }) { throw .unavailable("another node has just joined: try again") }
        if let deletion { throw .unavailable(deletion) }
        let position = LogPosition(index: state.committed.index + 1, term: term)
        try state.replace(with: contents, at: position) { () throws(StoreError) in
          try saveTerm()
          try log.segments.append([LogEntry(index: position.index, term: term, kind: .barrier, payload: [])])
        }
        // If the state database is lost, a replay of these entries would undo the restore.
        do throws(StoreError) { try log.segments.removeAll() } catch {
          report("warn", "cannot remove the log from before the restore: \(error)")
        }
        return .success(position.index)
      } catch { return .failure(error) }
    }
    guard let outcome else { throw .unavailable("the store is closed") }
    return try outcome.get()
  }

  private func replaceInCluster(_ contents: any StoreContents) throws(StoreError) -> CommitIndex {
    var bytes = 0
    try contents.read { bytes += $0.count + $1.count }
    if bytes <= StagedContents.partBytes { return try replaceInOneEntry(contents) }
    // Once the replacement is committed, no node can read until it has written the new state.
    var volume = statvfs()
    if statvfs(settings.folder, &volume) == 0, UInt64(volume.f_bavail) * UInt64(volume.f_frsize) < UInt64(bytes) * 4 {
      throw .full
    }
    isRestoring.withLock { $0 = true }
    defer { isRestoring.withLock { $0 = false } }
    _ = try append(StagedContents.clear)
    let index: CommitIndex
    do throws(StoreError) {
      var followers = clusterStatus?.configuration.members.map(\.id) ?? []
      let parts = try StagedContents.store(contents) { batch throws(StoreError) in
        let index = try append(batch)
        keepPace(with: &followers, at: index)
        return index
      }
      index = try append(StagedContents.replacement(by: parts))
    } catch {
      _ = try? append(StagedContents.clear)
      throw error
    }
    do throws(StoreError) { _ = try state.get(ClusterRecord.key) } catch {
      throw .outcomeUnknown("the cluster has the new data, but this node cannot write it yet: \(error)")
    }
    return index
  }

  private func replaceInOneEntry(_ contents: any StoreContents) throws(StoreError) -> CommitIndex {
    guard let record = try state.get(ClusterRecord.key) else { throw Self.withoutCluster }
    var batch = WriteBatch(writes: [.deletePrefix("")])
    try contents.read { batch.put(String(decoding: $0, as: UTF8.self), $1) }
    batch.put(ClusterRecord.key, record.bytes)
    return try commit(batch)
  }

  /// Waits for the slowest node, because the parts that it lacks would pile up in memory. A node that makes no progress
  /// for two seconds is left behind, and gets them from the disk later.
  private func keepPace(with followers: inout [NodeID], at index: CommitIndex) {
    guard let runtime = cluster.withLock({ $0 }) else { return }
    func late() -> [NodeID] {
      runtime.running.withLock { running in
        followers.filter { (running.machine?.replica.matchIndex(of: $0) ?? index) + 4 < index }
      }
    }
    let end = Deadline(after: .seconds(2))
    while !late().isEmpty, !end.hasPassed {
      _ = runtime.waitForChange(from: runtime.status, atMost: .milliseconds(2))
    }
    let behind = late()
    followers.removeAll { behind.contains($0) }
  }

  /// Deletes the parts of a restore that an earlier leader could not complete. Call it on the leader.
  package func removeAbandonedRestore() throws(StoreError) {
    guard !isRestoring.withLock({ $0 }), try !list(StagedContents.folder, after: nil, limit: 1).isEmpty else { return }
    _ = try append(StagedContents.clear)
  }
}

/// Contents within the store's limits, and without the records of another cluster.
private struct AdmittedContents: StoreContents {
  let contents: any StoreContents
  let limits: StoreLimits

  func forEach(_ body: (_ key: [UInt8], _ value: [UInt8]) throws -> Void) throws {
    try contents.forEach { key, value in
      guard key.count <= limits.keyBytes, value.count <= limits.valueBytes else { throw StoreError.tooLarge }
      if !key.starts(with: StagedContents.reserved.utf8) { try body(key, value) }
    }
  }
}
