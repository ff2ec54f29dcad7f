internal import Kernel
package import Primitives
internal import SnapshotStorageAPI

/// Saves the changes that schedules follow.
extension SnapshotScheduler {
  package func saveUnsavedChanges(atMost limit: TimeSpan) {
    let deadline = Deadline(after: limit)
    let jobs = unsaved.schedulesWithChanges.map { name in
      let job = BackgroundJob()
      job.run(atMost: .zero) { [self] in
        try? workers.withLock(of: name) {
          guard unsaved.of(name)?.oldest != nil, let schedule = try schedule(name), isPermitted(schedule) else {
            return
          }
          var status = try status(name)
          saveChanges(name, schedule, &status)
        }
      }
      return job
    }
    for job in jobs { job.awaitEnd(atMost: deadline.remaining) }
  }

  func saveChanges(_ name: String, _ schedule: SnapshotSchedule, _ status: inout SnapshotScheduleStatus) {
    guard let storage = try? storage(schedule) else { return }
    notePassedOver(name, schedule, &status)
    recent.take(name, schedule, in: storage, &status) { try? save($0, of: name) }
  }
}
