internal import AutoAuth
internal import Primitives

/// Decides when the agent subscribes to changes of its secrets, and which of them are outdated. The interval for static
/// secrets stays in force, for servers without events.
///
/// This type does nothing itself: its owner does what `next` says and reports the outcome.
struct ChangeSubscription: Sendable {
  enum Action: Sendable, Equatable {
    /// Ends the last stream, and opens another one with this number.
    case open(stream: Int, paths: [String])
    case wait(until: Timestamp?)
  }

  enum Report: Sendable {
    case started(stream: Int)
    case changed(path: String)
    case ended(stream: Int, isRefused: Bool)
  }

  /// They are in the URL. Further secrets keep their interval.
  private static let maxPaths = 50
  /// The secrets of a template arrive one after the other, and get one stream.
  private static let collectionTime = TimeSpan.milliseconds(500)
  /// How long to leave a server alone that has no events, or none for this token.
  private static let pause = TimeSpan.minutes(10)

  private let random: RandomSource
  private var paths: [SecretQuery: String] = [:]
  private var controlled: Set<SecretQuery> = []
  /// The number of the last stream, and its paths while it is open.
  private var stream = 0
  private var covered: StringSet = []
  private var due: Timestamp?
  private var backoff = Backoff(shortest: .seconds(1), longest: .seconds(30))

  init(random: RandomSource) { self.random = random }

  /// - Parameter path: at which the secret was read; nil if it needs no events.
  mutating func follow(_ query: SecretQuery, at path: String?) {
    paths[query] = controlled.contains(query) ? nil : path
  }

  /// Also after its approval, the server would refuse the whole stream because of this path.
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
  }

  mutating func next(at now: Timestamp) -> Action {
    let wanted = Array(StringSet(paths.values).sorted().prefix(Self.maxPaths))
    if wanted.allSatisfy(covered.contains) { return .wait(until: nil) }
    let time = due ?? now + Self.collectionTime
    guard time <= now else {
      due = time
      return .wait(until: time)
    }
    due = nil
    stream += 1
    covered = StringSet(wanted)
    return .open(stream: stream, paths: wanted)
  }

  /// Returns the secrets that must be read again.
  mutating func handle(_ report: Report, at now: Timestamp) -> [SecretQuery] {
    switch report {
    case .changed(let path): return paths.filter { $0.value == path }.map(\.key)
    case .started(stream):
      backoff.reset()
      // They can have changed before the stream began.
      return paths.filter { covered.contains($0.value) }.map(\.key)
    case .ended(stream, let isRefused) where !covered.isEmpty:
      covered = []
      due = now + (isRefused ? Self.pause : backoff.next(random: random))
      return []
    case .started, .ended: return []
    }
  }
}
