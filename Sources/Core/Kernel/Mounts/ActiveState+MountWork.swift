internal import EngineAPI
internal import Primitives

/// Runs the background work of the mounts of all namespaces, also of those that no request has loaded.
extension ActiveState {
  /// The time between two namespaces in a sweep. Loading all at once would slow down requests after a failover.
  static let sweepStep: TimeSpan = .milliseconds(2)

  func startMountWork() {
    sweep(from: since)
    mountWork.start { [namespaces] job, id, now in
      guard let mounts: MountTable = try namespaces.namespace(id)?.mounts else { return nil }
      guard job == id.description else { return try mounts.work(job, now: now) }
      mounts.requestAllWork()
      return nil
    }
  }

  /// Lets every engine look for work that is due.
  func requestAllMountWork(now: Timestamp) {
    rootNamespace.mounts.requestAllWork()
    sweep(from: now)
  }

  /// Gives each namespace a job under its own ID, which loads it. Like any job, it is repeated after a failure.
  private func sweep(from start: Timestamp) {
    var time: Timestamp = start
    for id in namespaces.ids where !id.isRoot {
      mountWork.request(id.description, in: id, at: time)
      time = time + Self.sweepStep
    }
  }
}
