internal import Primitives
internal import WorkloadAccess

/// Decides which paths the agent watches, and which of its secrets a notice makes outdated. Their interval stays in
/// force, for servers without events and for more secrets than one watch takes.
struct ChangeSubscription: Sendable {
  enum Action: Sendable, Equatable {
    /// Watch these paths instead of the last ones.
    case watch([String])
    case wait(until: Timestamp?)
  }

  /// The secrets of a template arrive one after the other, and get one stream.
  private static let collectionTime = TimeSpan.milliseconds(500)

  private var paths: [SecretQuery: String] = [:]
  private var controlled: Set<SecretQuery> = []
  private var watched: StringSet = []
  private var hasNewToken: Bool = false
  private var due: Timestamp?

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
  mutating func tokenChanged() { hasNewToken = true }

  mutating func next(at now: Timestamp) -> Action {
    let wanted = Array(StringSet(paths.values).sorted().prefix(OpenWatch.maxPaths))
    let isCovered = wanted.isEmpty ? watched.isEmpty : !hasNewToken && wanted.allSatisfy(watched.contains)
    let time = isCovered ? nil : due ?? now + Self.collectionTime
    due = time
    guard let time, time <= now else { return .wait(until: time) }
    due = nil
    hasNewToken = false
    watched = StringSet(wanted)
    return .watch(wanted)
  }

  /// The secrets to read again.
  func outdated(by notice: OpenWatch.Notice) -> [SecretQuery] {
    switch notice {
    case .changed(let changed): paths.filter { changed.contains($0.value) }.map(\.key)
    // They can have changed before the stream began.
    case .started: paths.filter { watched.contains($0.value) }.map(\.key)
    case .poll: Array(paths.keys)
    case .leaseEnded, .confirmed: []
    }
  }
}
