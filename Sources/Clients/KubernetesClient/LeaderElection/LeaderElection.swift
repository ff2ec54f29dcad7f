internal import JSONText
package import Primitives

/// Makes one of several replicas the leader, with a lease in the cluster.
package final class LeaderElection: Sendable {
  /// Clocks and waiting, which tests replace.
  package struct Timing: Sendable {
    package var uptime = WallClock.uptime
    package var wall = WallClock.system
    /// Nil waits until the time is over or the election is stopped.
    package var pause: (@Sendable (TimeSpan) -> Void)?

    package init() {}
  }

  private struct State {
    var candidate: Candidate
    var isStopped = false
    var hasEnded = false
  }

  private let client: APIServerClient
  private let name: ObjectName
  private let annotations: StringMap<String>
  private let times: LeaseTimes
  private let timing: Timing
  private let state: ConditionLocked<State>

  /// - Parameter identity: unique among the replicas, such as the pod's name with a random part.
  /// - Parameter annotations: the leader writes them into the lease.
  package init(
    _ client: APIServerClient, lease name: ObjectName, identity: String, annotations: StringMap<String> = [:],
    times: LeaseTimes = LeaseTimes(),
    timing: Timing = Timing()
  ) {
    self.name = name
    self.annotations = annotations
    self.times = times
    self.timing = timing
    let state = ConditionLocked(State(candidate: Candidate(identity: identity, times: times)))
    self.state = state
    // A request for the lease that hangs must end before this replica has to stop.
    self.client = client.limited {
      let left = state.withLock { $0.candidate.timeLeft(timing.uptime.now()) }
      return left > .zero ? min(left, times.deadline) : times.deadline
    }
  }

  /// How long this replica may still act as the leader; zero if it is not. Use it with `APIServerClient.limited(by:)`.
  package func timeLeft() -> TimeSpan { state.withLock { $0.candidate.timeLeft(timing.uptime.now()) } }

  /// Takes part on a thread of its own.
  ///
  /// - Parameters:
  ///   - failed: receives errors of the API server.
  ///   - changed: called with true when this replica becomes the leader. It must return at once, because the lease is
  ///     renewed on the same thread. Called with false when it must stop. It must return when the work has ended.
  package func start(
    failed: @escaping @Sendable (KubernetesError) -> Void, changed: @escaping @Sendable (_ isLeader: Bool) -> Void
  ) throws(KubernetesError) {
    guard let thread = BackgroundThread({ self.run(failed: failed, changed: changed) }) else {
      throw KubernetesError(status: 0, "the system cannot start another thread")
    }
    thread.detach()
  }

  /// Ends the work, gives the lease back, and returns then. For the end of the process (SIGTERM).
  package func stop() {
    state.update { $0.isStopped = true }
    _ = state.wait(atMost: times.duration) { $0.hasEnded ? true : nil }
  }

  /// Returns when `stop` has been called.
  func waitUntilStopping() { _ = state.wait { $0.isStopped ? true : nil } }

  // MARK: The thread

  func run(failed: (KubernetesError) -> Void, changed: (Bool) -> Void) {
    var isLeader = false
    /// As this replica wrote it.
    var current: KubernetesObject?
    while !state.withLock({ $0.isStopped }) {
      do throws(KubernetesError) { current = try attempt(current) } catch {
        current = nil
        // Another replica was faster.
        if error.status != 409 { failed(error) }
      }
      let left = timeLeft()
      if isLeader != (left > .zero) {
        isLeader = left > .zero
        changed(isLeader)
      }
      rest(isLeader ? min(times.retry, left) : times.retry)
    }
    if isLeader { changed(false) }
    if timeLeft() > .zero { giveBack(current, failed) }
    state.update { $0.hasEnded = true }
  }

  /// Renews or takes the lease, where this replica may.
  /// - Returns: the written lease.
  private func attempt(_ current: KubernetesObject?) throws(KubernetesError) -> KubernetesObject? {
    var old = current
    if old == nil { old = try client.get(.lease, name) }
    let now = timing.uptime.now()
    let (mayWrite, candidate) = state.withLock { state in
      (state.candidate.mayWrite(old, now: now), state.candidate)
    }
    guard mayWrite else { return nil }
    var new = candidate.lease(name, after: old, time: timing.wall.now())
    for (key, value) in annotations { new.annotations[key] = value }
    let written: KubernetesObject
    if old == nil {
      written = try client.create(.lease, new)
    } else {
      written = try client.replace(.lease, new, subresource: "")
    }
    state.withLock { $0.candidate.wrote(sent: now) }
    return written
  }

  private func giveBack(_ current: KubernetesObject?, _ failed: (KubernetesError) -> Void) {
    do throws(KubernetesError) {
      var lease = current
      if lease == nil { lease = try client.get(.lease, name) }
      guard let lease else { return }
      let candidate = state.withLock { $0.candidate }
      _ = try client.replace(.lease, candidate.returned(lease, time: timing.wall.now()), subresource: "")
    } catch { failed(error) }
    state.withLock { $0.candidate.gaveUp() }
  }

  private func rest(_ time: TimeSpan) {
    if let pause = timing.pause { return pause(time) }
    _ = state.wait(atMost: time) { $0.isStopped ? true : nil }
  }
}
