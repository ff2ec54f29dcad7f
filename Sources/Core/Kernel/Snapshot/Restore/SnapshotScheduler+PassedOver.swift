internal import Primitives
internal import SnapshotStorageAPI

extension SnapshotScheduler {
  /// Records the snapshots that are newer than the restored one, once after each restore. That happens before the first
  /// new snapshot, so that a server which is restored from that one keeps them, too.
  func notePassedOver(_ name: String, _ schedule: SnapshotSchedule, _ status: inout SnapshotScheduleStatus) {
    guard let restore, status.restoreID != restore.id, let storage = try? storage(schedule) else { return }
    func newer(_ prefix: String) throws -> [String] {
      let own = try storage.names(beginningWith: prefix).compactMap { SnapshotName($0) }.filter {
        $0.prefix == prefix && $0.cluster == upload.tag
      }
      return own.filter { $0.time > restore.snapshotTime ?? restore.time && $0.time <= restore.time }.map(\.text)
        .sorted()
    }
    guard let regular = try? newer(schedule.filePrefix), let recent = try? newer(schedule.recentPrefix) else { return }
    status.passedOver = StringSet(status.passedOver + regular).sorted()
    status.recentPassedOver = StringSet(status.recentPassedOver + recent.suffix(1)).sorted()
    status.restoreID = restore.id
    try? save(status, of: name)
  }
}
