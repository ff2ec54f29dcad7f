internal import Consensus
internal import Files
internal import Glibc
internal import Primitives
internal import StorageAPI

extension RaftStore {
  /// What is damaged, and what to do. The store refuses all requests then.
  package var damage: String? { damageText.withLock { $0 } ?? state.disk.damage }

  /// Leaves the cluster, so that the damage does not spread, and another node leads.
  func stopIfDamaged() {
    guard damageText.withLock({ $0 == nil }), let damage = state.disk.damage else { return }
    let text = DamageAdvice.text(damage, folder: settings.folder)
    damageText.withLock { $0 = text }
    report("error", "this node stops serving: \(text)")
    DamageMark.suspect.set(in: settings.folder)
    cluster.withLock { $0 }?.fail("its data is damaged")
  }

  /// Says which files were deleted while the store was open. It can still read them, but refuses all changes.
  package var deletion: String? { deletionText.withLock { $0 } }

  /// Open files go on working after they were deleted, so changes would be acknowledged, and lost at the next start.
  func stopIfDeleted() {
    let paths = ["/state/data.mdb", "/log"].map { settings.folder + $0 }
    guard deletion == nil, let path = paths.first(where: { access($0, F_OK) != 0 && errno == ENOENT }) else { return }
    let runtime = cluster.withLock { $0 }
    let advice = runtime == nil ? ": save a snapshot before you stop this server, because only it has the data" : ""
    let text = "\(path) was deleted\(advice)"
    deletionText.withLock { $0 = text }
    report("error", text)
    runtime?.fail("its files were deleted")
  }

  /// The other nodes agree on other data than this node has.
  package func noteDifference() {
    DamageMark.differs.set(in: settings.folder)
    (state.disk as? LMDBState)?.note(.damaged(DamageMark.difference))
  }

  /// Messages about damage name this snapshot. False if the note could not be stored.
  package func noteGoodSnapshot(_ description: String) -> Bool {
    let path = settings.folder + "/" + DamageAdvice.snapshotNote
    return (try? File.replace(path, with: Array(description.utf8))) != nil
  }

  /// Adds instructions to errors about damage.
  static func advising<R>(_ folder: String, _ body: () throws(StoreError) -> R) throws(StoreError) -> R {
    do throws(StoreError) { return try body() } catch {
      guard case .damaged(let text) = error else { throw error }
      throw .damaged(DamageAdvice.text(text, folder: folder))
    }
  }

  /// Notices lost files of a cluster's member, although the others are intact.
  static func checkFilesMatch(
    _ log: SegmentLog, _ election: ElectionFile, _ state: LogPosition, isMember: Bool
  ) throws(StoreError) {
    if isMember, !election.exists {
      throw .damaged("the data folder is damaged: \(election.path) is missing, so this node could vote twice.")
    }
    // It would apply its whole log as a single node, with entries that were never committed.
    if state.index == 0, log.hasBecomeCluster {
      throw .damaged("the data folder is damaged: the state database of this member of a cluster is empty.")
    }
  }
}
