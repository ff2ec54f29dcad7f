internal import Primitives
internal import SnapshotStorageAPI

/// Saves the changes that schedules follow.
extension SnapshotScheduler {
  /// Saves all that is unsaved, whatever the limits of the schedules are.
  func saveUnsavedChanges(atMost limit: TimeSpan) {
    if unsaved.schedulesWithChanges.isEmpty { return }
    lastSave.run(atMost: limit) { [self] in
      timer.mutex.withLock { _ in
        for name in unsaved.schedulesWithChanges where !timer.isStopping {
          guard let schedule = try? schedule(name), var status = try? status(name),
            (try? isPermitted(name, schedule)) == true
          else { continue }
          saveChanges(name, schedule, &status)
        }
      }
    }
  }

  func saveChanges(_ name: String, _ schedule: SnapshotSchedule, _ status: inout SnapshotScheduleStatus) {
    guard let storage = try? storage(schedule) else { return }
    notePassedOver(name, schedule, &status)
    recent.take(name, schedule, in: storage, &status) { try? save($0, of: name) }
  }
}
