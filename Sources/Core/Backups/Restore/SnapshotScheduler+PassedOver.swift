internal import Kernel
internal import Primitives
internal import SnapshotStorageAPI

extension SnapshotScheduler {
  /// Records the snapshots that are newer than the restored one, once after each restore. That happens before the first
  /// new snapshot, so that a server which is restored from that one keeps them, too.
  func notePassedOver(_ name: String, _ schedule: SnapshotSchedule, _ status: inout SnapshotScheduleStatus) {
    guard let restore, status.restoreID != restore.id,
      let names = try? storage(schedule).names(beginningWith: schedule.filePrefix)
    else { return }
    let newer = names.compactMap { SnapshotName($0) }.filter {
      $0.prefix == schedule.filePrefix && $0.cluster == upload.tag && $0.time > restore.snapshotTime ?? restore.time
        && $0.time <= restore.time
    }
    status.passedOver = StringSet(status.passedOver + newer.map(\.text)).sorted()
    if schedule.followsChanges { try? recent.sortFiles(name, schedule, in: storage(schedule), &status) }
    status.restoreID = restore.id
    try? save(status, of: name)
  }
}
