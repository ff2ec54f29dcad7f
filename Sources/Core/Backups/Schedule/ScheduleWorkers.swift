internal import Kernel
internal import Primitives

/// The threads of the snapshot schedules. Each schedule has its own, so a storage that hangs delays no other.
final class ScheduleWorkers: Sendable {
  private struct Worker {
    let snapshots: SnapshotTimer = SnapshotTimer()
    /// Has a thread of its own, because an objection must not wait for a long upload.
    let claims: SnapshotTimer = SnapshotTimer()
  }

  private struct State {
    var workers: StringMap<Worker> = [:]
    /// They outlive their schedules, whose last upload can still run when another one gets the same name.
    var mutexes: StringMap<FiberMutex<Void>> = [:]
    var isStopping: Bool = false
  }

  private let state: Locked<State> = Locked(State())

  var isStopping: Bool { state.withLock { $0.isStopping } }

  /// Starts the threads of a schedule, or wakes them. Each job returns the time until it is due again.
  /// - Returns: false if the system cannot create a thread.
  func run(
    _ name: String, snapshots: @escaping @Sendable () -> TimeSpan?, claims: @escaping @Sendable () -> TimeSpan?
  ) -> Bool {
    let found = state.withLock { state -> (worker: Worker, isNew: Bool)? in
      if state.isStopping { return nil }
      if let worker = state.workers[name] { return (worker, false) }
      let worker = Worker()
      state.workers[name] = worker
      return (worker, true)
    }
    guard let (worker, isNew) = found else { return true }
    if isNew { return worker.snapshots.start(snapshots) && worker.claims.start(claims) }
    worker.snapshots.wake()
    worker.claims.wake()
    return true
  }

  /// Lets each schedule see whether a snapshot is due. It does not wait.
  func wake() { for worker in state.withLock({ Array($0.workers.values) }) { worker.snapshots.wake() } }

  /// Also lets each schedule look for claims.
  func wakeAll() {
    wake()
    for worker in state.withLock({ Array($0.workers.values) }) { worker.claims.wake() }
  }

  /// Runs `body` while the schedule takes no other snapshot.
  func withLock<R>(of name: String, _ body: () throws -> R) throws -> R {
    let mutex = state.withLock { state in
      let mutex = state.mutexes[name] ?? FiberMutex(())
      state.mutexes[name] = mutex
      return mutex
    }
    return try mutex.withLock { (_) throws -> R in try body() }
  }

  func remove(_ name: String) {
    let worker = state.withLock { $0.workers.removeValue(forKey: name) }
    worker?.snapshots.stop()
    worker?.claims.stop()
  }

  /// Returns when all uploads have ended, or after 10 seconds if a storage hangs.
  func stop(until end: Deadline = .never) {
    let workers = state.withLock { state in
      state.isStopping = true
      return state.workers
    }
    for name in workers.keys { remove(name) }
    let deadline = min(Deadline(after: .seconds(10)), end)
    for worker in workers.values { worker.snapshots.awaitEnd(until: deadline) }
  }
}
