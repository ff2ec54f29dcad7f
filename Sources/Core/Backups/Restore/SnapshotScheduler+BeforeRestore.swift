package import Kernel
internal import Primitives
internal import ServerProblems
internal import SnapshotStorageAPI

extension SnapshotScheduler {
  /// Leaves half of a client's usual timeout for the restore.
  private static let timeBeforeRestore: TimeSpan = .seconds(30)

  /// Lets each schedule save the present data, whatever its limits are. It deletes nothing.
  package func saveBeforeRestore() -> ReplacedData {
    let failure = "the data from before the restore is not saved"
    guard let names = try? names() else {
      return ReplacedData(warnings: ["\(failure), because the schedules cannot be read"])
    }
    let deadline = Deadline(after: Self.timeBeforeRestore)
    let results = Locked<StringMap<Result<String, any Error>>>([:])
    let jobs = names.map { name in
      let job = BackgroundJob()
      job.run(atMost: .zero) { [self] in
        let result = Result { try storeBeforeRestore(name) }
        results.withLock { $0[name] = result }
      }
      return job
    }
    for job in jobs { job.awaitEnd(atMost: deadline.remaining) }
    var replaced = ReplacedData()
    for name in names {
      let reason: String
      switch results.withLock({ $0[name] }) {
      case .success(let url)?:
        context.log.info("saved the data that the restore replaces", [("schedule", name), ("url", url)])
        replaced.urls.append(url)
        continue
      case .failure(let error)?:
        reason = error is SnapshotUpload.Cancelled ? "the server is paused, or stops" : ProblemList.text(error)
      case nil: reason = "its storage took more than \(Self.timeBeforeRestore.seconds) seconds"
      }
      context.log.warn(failure, [("schedule", name), ("error", reason)])
      replaced.warnings.append("\(failure) by the schedule \(name): \(reason)")
    }
    return replaced
  }

  /// The file has a prefix of its own, so no retention counts it, and no snapshot of the restored data gets its name.
  private func storeBeforeRestore(_ name: String) throws -> String {
    guard let schedule = try schedule(name) else { throw SnapshotUpload.Cancelled() }
    let target = SnapshotUpload.Target(
      schedule: name, storage: try storage(schedule), prefix: schedule.filePrefix + "-before-restore", isRetry: false)
    try upload.prepare(target)
    let taken = StringSet((try? target.storage.names(beginningWith: target.prefix)) ?? [])
    var file = SnapshotName(prefix: target.prefix, time: context.composition.clock.now(), cluster: upload.tag)
    // Names have whole seconds, and a script can restore twice in one.
    while taken.contains(file.text) {
      file = SnapshotName(prefix: file.prefix, time: file.time + .seconds(1), cluster: file.cluster)
    }
    var cost = SnapshotCost()
    return try upload.store(file.text, in: target, cost: &cost).url
  }
}
