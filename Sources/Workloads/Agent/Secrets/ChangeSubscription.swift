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
  /// Whether the paths or the token have changed since the last look at the watch.
  private var hasChanged: Bool = false
  private var due: Timestamp?

  /// - Parameter path: at which the secret was read; nil if it needs no events.
  mutating func follow(_ query: SecretQuery, at path: String?) {
    let path = controlled.contains(query) ? nil : path
    if paths[query] != path { hasChanged = true }
    paths[query] = path
  }

  /// Also after its approval, the server reports nothing about this path, and a read would call the approvers.
  mutating func needsApproval(_ query: SecretQuery) {
    controlled.insert(query)
    follow(query, at: nil)
  }

  mutating func forget(_ query: SecretQuery) {
    controlled.remove(query)
    follow(query, at: nil)
  }

  /// The stream would end with the old token.
  mutating func tokenChanged() {
    hasNewToken = true
    if !paths.isEmpty { hasChanged = true }
  }

  mutating func next(at now: Timestamp) -> Action {
    guard hasChanged else { return .wait(until: nil) }
    let time = due ?? now + Self.collectionTime
    due = time
    guard time <= now else { return .wait(until: time) }
    due = nil
    hasChanged = false
    let wanted = Array(StringSet(paths.values).sorted().prefix(OpenWatch.maxPaths))
    let isCovered = wanted.isEmpty ? watched.isEmpty : !hasNewToken && wanted.allSatisfy(watched.contains)
    if isCovered { return .wait(until: nil) }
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
