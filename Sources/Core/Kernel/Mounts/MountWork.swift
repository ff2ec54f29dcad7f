internal import EngineAPI
import Primitives

/// The threads that do the background work of all mounts, or their checks. A node without namespaces has one.
final class MountWork: Sendable {
  typealias Body = @Sendable (_ mount: String, _ namespace: NamespaceID, _ now: Timestamp) throws -> Timestamp?

  /// The minimum delay between two calls for the same mount.
  static let minimumPause = TimeSpan.milliseconds(50)
  static let pauseAfterFailure = TimeSpan.seconds(10)

  private let clock: WallClock
  private let isPaused: @Sendable () -> Bool
  private let log: @Sendable (StaticString, [(String, String)]) -> Void
  private let schedule = ConditionLocked(MountSchedule())
  /// Set while the threads run.
  private let body: Locked<Body?> = Locked(nil)

  /// - Parameter isPaused: true while the clock is ahead. Engines would rotate and delete too early.
  init(
    clock: WallClock, isPaused: (@Sendable () -> Bool)? = nil,
    log: @escaping @Sendable (StaticString, [(String, String)]) -> Void
  ) {
    self.clock = clock
    self.isPaused = isPaused ?? { false }
    self.log = log
  }

  func request(_ mount: String, in namespace: NamespaceID, at time: Timestamp) {
    schedule.update { $0.request(mount, in: namespace, at: time) }
    keepSpareThread()
  }

  /// Cancels the mount's scheduled work and waits until its running work has ended.
  func cancel(_ mount: String, in namespace: NamespaceID) {
    _ = schedule.wait { $0.cancel(mount, in: namespace) ? true : nil }
  }

  /// Starts the first thread. Call this at most once.
  func start(_ body: @escaping Body) {
    self.body.withLock { $0 = body }
    schedule.update { $0.threads = 1 }
    startThread()
  }

  /// Returns when the threads have ended, or after `limit` if an engine hangs.
  func stop(atMost limit: TimeSpan = .seconds(10)) {
    schedule.update { $0.isStopping = true }
    _ = schedule.wait(atMost: limit) { $0.threads == 0 ? true : nil }
    body.withLock { $0 = nil }
  }

  private func keepSpareThread() { if schedule.withLock({ $0.claimSpareThread() }) { startThread() } }

  private func startThread() {
    let thread = BackgroundThread { [self] in
      if let body = body.withLock({ $0 }) { run(body) }
      schedule.update { $0.threads -= 1 }
    }
    guard let thread else {
      schedule.update { $0.threads -= 1 }
      log("the system cannot create a thread for the background work of mounts; restart the server", [])
      return
    }
    thread.detach()
  }

  private func run(_ body: Body) {
    while true {
      let now = clock.now()
      if isPaused() {
        if schedule.wait(atMost: .seconds(1), until: { $0.isStopping ? true : nil }) != nil { return }
        continue
      }
      let (step, seenRequests) = schedule.withLock { ($0.next(now), $0.requests) }
      switch step {
      case .stop: return
      case .work(let mount, let namespace): perform(mount, in: namespace, now: now, body)
      case .sleep(let until):
        // A wait does not notice that the clock is set, or that the machine was suspended.
        let pause = until.map { min(max(TimeSpan.zero, $0 - now), .seconds(2)) }
        _ = schedule.wait(atMost: pause) { $0.isStopping || $0.requests != seenRequests ? true : nil }
      }
    }
  }

  /// Does all work that is due at `now` in the calling thread. Returns the time of the next work.
  func perform(due now: Timestamp, _ body: Body) -> Timestamp? {
    while true {
      switch schedule.withLock({ $0.next(now) }) {
      case .stop: return nil
      case .sleep(let until): return until
      case .work(let mount, let namespace): perform(mount, in: namespace, now: now, body)
      }
    }
  }

  private func perform(_ mount: String, in namespace: NamespaceID, now: Timestamp, _ body: Body) {
    keepSpareThread()
    var next: Timestamp?
    do { next = try body(mount, namespace, now).map { max($0, now + Self.minimumPause) } } catch {
      log(
        "background work of a mount failed; will retry",
        [
          ("mount", mount), ("namespace_id", namespace.description),
          ("error", (error as? EngineError)?.messages.joined(separator: "; ") ?? "internal error"),
        ])
      next = now + Self.pauseAfterFailure
    }
    schedule.update { $0.finished(mount, in: namespace, next: next) }
  }
}
