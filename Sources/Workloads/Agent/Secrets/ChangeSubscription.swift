internal import Primitives
internal import WorkloadAccess

/// Decides when the agent opens a watch for its secrets, and which of them are outdated. Their interval stays in force,
/// for servers without events and for more secrets than one watch takes.
///
/// This type does nothing itself: its owner does what `next` says and reports the outcome.
struct ChangeSubscription: Sendable {
  enum Action: Sendable, Equatable {
    /// Ends the last stream, and opens another one with this number.
    case open(stream: Int, paths: [String])
    /// The watch is down, so ask the server what it is. Report `identified`.
    case identifyServer
    case wait(until: Timestamp?)
  }

  enum Report: Sendable {
    case notice(stream: Int, OpenWatch.Notice)
    case ended(stream: Int, WatchRetry.End)
    case identified(WatchFallback.Server)
  }

  enum Effect: Sendable, Equatable {
    case outdated(SecretQuery)
    case leaseEnded(String)
    case checkToken
    case warnOfPolling
  }

  /// The secrets of a template arrive one after the other, and get one stream.
  private static let collectionTime = TimeSpan.milliseconds(500)

  private let random: RandomSource
  private var paths: [SecretQuery: String] = [:]
  private var controlled: Set<SecretQuery> = []
  /// The number of the last stream, and its paths while it is open.
  private var stream = 0
  private var covered: StringSet = []
  private var due: Timestamp?
  private var retry: WatchRetry = WatchRetry()
  private var fallback: WatchFallback = WatchFallback()

  /// Whether the secrets are read once a minute, because the watch is down.
  var isPolling: Bool { fallback.isPolling }

  init(random: RandomSource) { self.random = random }

  /// - Parameter path: at which the secret was read; nil if it needs no events.
  mutating func follow(_ query: SecretQuery, at path: String?) {
    paths[query] = controlled.contains(query) ? nil : path
  }

  /// Also after its approval, the server reports nothing about this path, and a read would call the approvers.
  mutating func needsApproval(_ query: SecretQuery) {
    controlled.insert(query)
    paths[query] = nil
  }

  mutating func keep(_ isNeeded: (SecretQuery) -> Bool) {
    paths = paths.filter { isNeeded($0.key) }
    controlled = controlled.filter(isNeeded)
  }

  /// The stream would end with the old token.
  mutating func tokenChanged() {
    covered = []
    due = nil
    retry.tokenChanged()
  }

  mutating func next(at now: Timestamp) -> Action {
    let wanted = Array(StringSet(paths.values).sorted().prefix(OpenWatch.maxPaths))
    if wanted.isEmpty { fallback.stop() }
    if fallback.beginCheck(at: now) { return .identifyServer }
    if wanted.allSatisfy(covered.contains) { return .wait(until: fallback.due) }
    let time = due ?? now + Self.collectionTime
    guard time <= now else {
      due = time
      return .wait(until: min(time, fallback.due ?? time))
    }
    due = nil
    stream += 1
    fallback.down(at: now)
    covered = StringSet(wanted)
    return .open(stream: stream, paths: wanted)
  }

  /// - Parameter mayLookUp: see `TokenValidity`.
  mutating func handle(_ report: Report, mayLookUp: Bool = true, at now: Timestamp) -> [Effect] {
    switch report {
    case .notice(_, .changed(let changed)): return outdated(changed.contains)
    case .notice(_, .leaseEnded(let lease)): return [.leaseEnded(lease)]
    case .notice(stream, .started):
      retry.started(at: now)
      fallback.started()
      // They can have changed before the stream began.
      return outdated(covered.contains)
    case .ended(stream, let end) where !covered.isEmpty:
      covered = []
      fallback.down(after: end, at: now)
      let shouldVerify = retry.shouldVerifyToken(after: end, mayLookUp: mayLookUp)
      due = now + retry.pause(after: end, at: now, random: random)
      return shouldVerify ? [.checkToken] : []
    case .identified(let server):
      let action = fallback.checked(server, at: now)
      return action == .wait ? [] : outdated { _ in true } + (action == .warnAndPoll ? [.warnOfPolling] : [])
    case .notice, .ended: return []
    }
  }

  private func outdated(_ isChanged: (String) -> Bool) -> [Effect] {
    paths.filter { isChanged($0.value) }.map { .outdated($0.key) }
  }
}
