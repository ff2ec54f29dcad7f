internal import EngineAPI
internal import Primitives
internal import ServerLogging

/// Runs the background work of the mounts of all namespaces, also of those that no request has loaded.
extension ActiveState {
  /// The time between two namespaces in a sweep. Loading all at once would slow down requests after a failover.
  static let sweepStep: TimeSpan = .milliseconds(2)
  private static let pauseWithoutThread: TimeSpan = .seconds(1)
  private static let pauseWhileWithheld: TimeSpan = .seconds(1)

  func startMountWork(log: Logger) {
    sweep(from: since)
    for id in namespaces.index(\.tainted) { scheduleDeletion(of: id) }
    start(mountWork) { state, job, namespace, now in try state.perform(job, in: namespace, now: now, log: log) }
    start(mountChecks) { _, mount, namespace, now in
      namespace.requests.isClosed ? nil : try namespace.mounts.engine(mount)?.check(now)
    }
  }

  private func start(
    _ jobs: MountWork, _ perform: @escaping @Sendable (ActiveState, String, Namespace, Timestamp) throws -> Timestamp?
  ) {
    let threads = TenantSlots(capacity: MountSchedule.maximumThreads)
    jobs.start { [weak self] job, id, now in
      guard let self, let namespace = try namespaces.namespace(id) else { return nil }
      return try threads.occupy(
        for: namespace.path, { try perform(self, job, namespace, now) }, otherwise: { now + Self.pauseWithoutThread })
    }
  }

  private func perform(_ job: String, in namespace: Namespace, now: Timestamp, log: Logger) throws -> Timestamp? {
    guard job == namespace.id.description else {
      let engine = namespace.mounts.engine(job)
      if engine?.workChangesOtherSystems == true, role.withholdsWork { return now + Self.pauseWhileWithheld }
      return try engine?.work(now)
    }
    if namespace.requests.isClosed { return try continueDeletion(of: namespace, now: now, log: log) }
    namespace.mounts.requestAllWork()
    return nil
  }

  /// Lets every engine look for work that is due.
  func requestAllMountWork(now: Timestamp) {
    rootNamespace.mounts.requestAllWork()
    sweep(from: now)
  }

  /// Gives each namespace a job under its own ID, which loads it. Like any job, it is repeated after a failure.
  private func sweep(from start: Timestamp) {
    var time = start
    for id in namespaces.ids where !id.isRoot {
      mountWork.request(id.description, in: id, at: time)
      time = time + Self.sweepStep
    }
  }
}
