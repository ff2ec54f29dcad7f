internal import EngineAPI
import Primitives

/// The times at which mounts have background work. A state machine without a clock or threads.
struct MountSchedule: Sendable {
  enum Step: Equatable {
    case work(String)
    case sleep(until: Timestamp?)
    case stop
  }

  private var due: StringMap<Timestamp> = [:]
  /// The mount whose work is running.
  private(set) var running: String?
  var isStopping = false
  var hasThread = false
  /// The number of requests, from which a waiting thread sees that there was a new one.
  private(set) var requests = 0

  mutating func request(_ mount: String, at time: Timestamp) {
    if let scheduled = due[mount], scheduled <= time { return }
    due[mount] = time
    requests &+= 1
  }

  mutating func cancel(_ mount: String) { due[mount] = nil }

  /// The next step. After `work`, call `finished`.
  mutating func next(_ now: Timestamp) -> Step {
    if isStopping { return .stop }
    guard let first = due.min(by: { ($0.value, $0.key) < ($1.value, $1.key) }) else { return .sleep(until: nil) }
    if first.value > now { return .sleep(until: first.value) }
    due[first.key] = nil
    running = first.key
    return .work(first.key)
  }

  mutating func finished(_ mount: String, next: Timestamp?) {
    running = nil
    if let next { request(mount, at: next) }
  }
}

/// The thread that does the background work of all mounts, one at a time.
final class MountWork: Sendable {
  typealias Body = @Sendable (_ mount: String, _ now: Timestamp) throws -> Timestamp?

  /// The minimum delay between two calls for the same mount.
  static let minimumPause = TimeSpan.milliseconds(50)
  static let pauseAfterFailure = TimeSpan.seconds(10)

  private let clock: WallClock
  private let isPaused: @Sendable () -> Bool
  private let log: @Sendable (StaticString, [(String, String)]) -> Void
  private let schedule = ConditionLocked(MountSchedule())

  /// - Parameter isPaused: true while the clock is ahead. Engines would rotate and delete too early.
  init(
    clock: WallClock, isPaused: (@Sendable () -> Bool)? = nil,
    log: @escaping @Sendable (StaticString, [(String, String)]) -> Void
  ) {
    self.clock = clock
    self.isPaused = isPaused ?? { false }
    self.log = log
  }

  func request(_ mount: String, at time: Timestamp) { schedule.update { $0.request(mount, at: time) } }

  /// Cancels the mount's scheduled work and waits until its running work has ended.
  func cancel(_ mount: String) {
    _ = schedule.wait { schedule in
      schedule.cancel(mount)
      return schedule.running == mount ? nil : true
    }
  }

  /// Starts the thread. Call this at most once.
  func start(_ body: @escaping Body) {
    schedule.update { $0.hasThread = true }
    let thread = BackgroundThread { [self] in
      run(body)
      schedule.update { $0.hasThread = false }
    }
    guard let thread else {
      schedule.update { $0.hasThread = false }
      log("mounts do no background work, because the system cannot create a thread; restart the server", [])
      return
    }
    thread.detach()
  }

  /// Returns when the thread has ended, or after 10 seconds if an engine hangs.
  func stop() {
    schedule.update { $0.isStopping = true }
    _ = schedule.wait(atMost: .seconds(10)) { $0.hasThread ? nil : true }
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
      case .work(let mount): perform(mount, now: now, body)
      case .sleep(let until):
        let pause = until.map { max(TimeSpan.zero, $0 - now) }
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
      case .work(let mount): perform(mount, now: now, body)
      }
    }
  }

  private func perform(_ mount: String, now: Timestamp, _ body: Body) {
    var next: Timestamp?
    do { next = try body(mount, now).map { max($0, now + Self.minimumPause) } } catch {
      log(
        "background work of a mount failed; will retry",
        [("mount", mount), ("error", (error as? EngineError)?.messages.joined(separator: "; ") ?? "internal error")])
      next = now + Self.pauseAfterFailure
    }
    schedule.update { $0.finished(mount, next: next) }
  }
}
