package import EngineAPI
package import Primitives
internal import Rotations

/// Schedules the rotations of passwords. It is a plain state machine without a clock or threads. The stored records of
/// the accounts contain the same times, and the queue is filled from them when the mount starts.
package struct RotationQueue: Sendable {
  private static let backoff: Backoff = Backoff(shortest: .seconds(5), longest: .minutes(5))

  private var times = ExpiryQueue()
  /// The number of consecutive failures, by name.
  private var failures: StringMap<Int> = [:]
  private var reasons: StringMap<EngineProblem> = [:]
  package private(set) var isFilled = false
  private var lastClockReading: Timestamp?

  /// Adds the stored times. Names that are already in the queue have newer ones.
  package mutating func fill(_ stored: StringMap<Timestamp>) {
    for (name, time) in stored where times.time(of: name) == nil { times.schedule(name, at: time) }
    isFilled = true
  }

  package mutating func schedule(_ name: String, at time: Timestamp) {
    failures[name] = nil
    reasons[name] = nil
    times.schedule(name, at: time)
  }

  /// Schedules a retry. The delay doubles with each consecutive failure.
  /// - Parameter problem: nil if the rotation was not even tried, because another one has just failed.
  package mutating func failed(_ name: String, at now: Timestamp, problem: EngineProblem? = nil) {
    if let problem { reasons[name] = problem }
    let count = failures[name] ?? 0
    failures[name] = count + 1
    times.schedule(name, at: now + Self.backoff.pause(afterFailures: count + 1))
  }

  /// Makes the failed rotations due at once, because their system works again.
  package mutating func retryFailed(at now: Timestamp) {
    for name in failures.keys { times.schedule(name, at: now) }
  }

  /// The rotations whose last attempt has failed.
  package var problems: [EngineProblem] { reasons.values.sorted { $0.name < $1.name } }

  /// Checks the account again later, because another thread is changing it.
  package mutating func postpone(_ name: String, until time: Timestamp) { times.schedule(name, at: time) }

  package mutating func cancel(_ name: String) {
    failures[name] = nil
    reasons[name] = nil
    times.cancel(name)
  }

  /// Call it with each new time and before `takeDue`. Times from a clock that was ahead are too late, so all accounts
  /// are checked again when the clock has gone back.
  package mutating func noteClock(_ now: Timestamp) {
    defer { lastClockReading = now }
    guard let lastClockReading, lastClockReading.isAhead(of: now) else { return }
    for name in times.takeDue(Timestamp(nanoseconds: .max), limit: .max) { times.schedule(name, at: now) }
  }

  package mutating func takeDue(_ now: Timestamp, limit: Int) -> [String] { times.takeDue(now, limit: limit) }

  package mutating func next() -> Timestamp? { times.next() }
}

/// The state of a mount's rotations in memory.
package final class PasswordRotations: Sendable {
  package let queue = Locked(RotationQueue())
  /// Names of the accounts that a thread is changing.
  private let busy = ConditionLocked<StringSet>([])

  package let conflicts: AccountConflicts = AccountConflicts()

  package init() {}

  /// The stored reports, and the attempts that have left nothing to finish.
  package func problems(in storage: StorageView) throws -> [EngineProblem] {
    let reported = try RotationReport.problems(in: storage)
    let names = StringSet(reported.filter { $0.kind == .rotation }.map(\.name))
    return reported + queue.withLock { $0.problems }.filter { !names.contains($0.name) }
  }

  package func scheduleRetry(_ name: String, _ context: MountContext) {
    let now = context.clock.now()
    let next = queue.withLock { queue in
      queue.failed(name, at: now)
      return queue.next()
    }
    if let next { context.requestWork(next) }
  }

  /// Runs `body`, which finds an account free and takes it, while no other request of the mount does that.
  package func claiming<R>(_ body: () throws -> R) throws -> R {
    defer { conflicts.invalidate() }
    // No role has the empty name.
    guard let result = try withExclusiveAccess(to: "", timeout: .seconds(30), body) else {
      throw EngineError.busy("another request is creating a role; try again")
    }
    return result
  }

  /// Runs `body` with exclusive access to the account. Returns nil if another thread keeps it for longer than
  /// `timeout`.
  package func withExclusiveAccess<R>(to name: String, timeout: TimeSpan, _ body: () throws -> R) rethrows -> R? {
    guard busy.wait(atMost: timeout, until: { $0.insert(name).inserted ? true : nil }) != nil else { return nil }
    defer { busy.update { _ = $0.remove(name) } }
    return try body()
  }
}
