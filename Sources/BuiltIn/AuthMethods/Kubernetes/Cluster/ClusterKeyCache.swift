internal import EngineAPI
internal import Primitives
internal import StorageAPI

/// Decides when a cluster's keys are fetched. The caller fetches them whenever `begin` returns true.
struct KeySchedule: Sendable {
  /// The age at which keys are fetched again, so that removed keys stop working.
  static let lifetime = TimeSpan.hours(1)
  /// The age until which keys are used while the API server cannot be reached.
  static let maximumAge = TimeSpan.hours(24)
  /// Anybody can send tokens with an unknown key, so these cause at most one fetch in this time.
  static let pause = TimeSpan.seconds(10)

  private var fetched: Timestamp?
  private var attempted: Timestamp?

  func isUsable(now: Timestamp) -> Bool { fetched.map { now - $0 < Self.maximumAge } ?? false }

  mutating func begin(now: Timestamp, isKeyUnknown: Bool) -> Bool {
    if let attempted, attempted <= now, now - attempted < Self.pause { return false }
    guard isKeyUnknown || fetched.map({ now - $0 >= Self.lifetime || $0.isAhead(of: now) }) ?? true else {
      return false
    }
    attempted = now
    return true
  }

  mutating func succeeded(now: Timestamp) { fetched = now }
  /// The pause begins after the attempt, which can have taken long.
  mutating func failed(now: Timestamp) { attempted = now }
}

/// The keys of the configured cluster. Only one login at a time fetches them. Others wait only if they need the result.
final class ClusterKeyCache: Sendable {
  private struct State {
    /// The configuration for which the keys were fetched.
    var configuration: CommitIndex?
    var keys: ClusterKeys?
    var schedule = KeySchedule()
  }

  private let state = Locked(State())
  private let mutex = FiberMutex(())

  /// The keys with which a token can be verified. They can lack the key `id`, if the cluster has no such key.
  func keys(
    id: String?, configuration: CommitIndex, clock: WallClock, fetch: () throws(EngineError) -> ClusterKeys
  ) throws(EngineError) -> ClusterKeys {
    if let known = current(configuration, now: clock.now()), known.contains(id: id) {
      let isOld = state.withLock { $0.schedule.begin(now: clock.now(), isKeyUnknown: false) }
      if !isOld { return known }
      // If this fails, the known keys still count.
      let new = try? KubernetesMethod.callOut { () throws(EngineError) in
        try mutex.withLock { _ throws(EngineError) in try replace(configuration, clock, fetch) }
      }
      return new ?? known
    }
    return try KubernetesMethod.callOut { () throws(EngineError) in
      try mutex.withLock { _ throws(EngineError) in try wanted(id, configuration, clock, fetch) }
    }
  }

  /// What another login has fetched meanwhile, or the result of a fetch, if one is allowed now.
  private func wanted(
    _ id: String?, _ configuration: CommitIndex, _ clock: WallClock, _ fetch: () throws(EngineError) -> ClusterKeys
  ) throws(EngineError) -> ClusterKeys {
    let known = current(configuration, now: clock.now())
    if let known, known.contains(id: id) { return known }
    if state.withLock({ $0.schedule.begin(now: clock.now(), isKeyUnknown: true) }) {
      return try replace(configuration, clock, fetch)
    }
    guard let known else { throw .busy("the public keys of the Kubernetes API server are not available; try again") }
    return known
  }

  private func current(_ configuration: CommitIndex, now: Timestamp) -> ClusterKeys? {
    state.withLock { state in
      if state.configuration != configuration { state = State(configuration: configuration) }
      return state.schedule.isUsable(now: now) ? state.keys : nil
    }
  }

  private func replace(
    _ configuration: CommitIndex, _ clock: WallClock, _ fetch: () throws(EngineError) -> ClusterKeys
  ) throws(EngineError) -> ClusterKeys {
    let keys: ClusterKeys
    do throws(EngineError) { keys = try fetch() } catch {
      state.withLock { $0.schedule.failed(now: clock.now()) }
      throw error
    }
    state.withLock { state in
      guard state.configuration == configuration else { return }
      state.keys = keys
      state.schedule.succeeded(now: clock.now())
    }
    return keys
  }
}
