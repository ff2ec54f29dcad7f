internal import Primitives
internal import SealAPI
internal import ServerProblems
internal import StorageAPI

/// Tries a standby's own seals on each new wrapped root key. The leader's check cannot show that this node
/// lacks the new key, and the node would learn that only at its next start.
final class StandbySealCheck: Sendable {
  private struct State {
    /// The commit of the seal configuration that a seal of this node has opened last.
    var opened: CommitIndex?
    var retry: Deadline?
  }

  private static let retryInterval: TimeSpan = .minutes(1)

  private let state: Locked<State> = Locked(State())

  var problems: [ServerProblem] {
    guard state.withLock({ $0.retry != nil }) else { return [] }
    let cause =
      "no seal of this node can open the root key as the leader has wrapped it: do not restart the node before it has "
      + "the leader's seal configuration and keys"
    return [ServerProblem(.sealFailing, cause, of: "standby")]
  }

  func run(_ stored: StoredSealConfiguration, _ seals: ConfiguredSeals) {
    let known = state.withLock { $0 }
    if known.opened == stored.index || known.retry?.hasPassed == false { return }
    let usable = seals.usable(stored.value.seals, old: false)
    let opens =
      usable.isEmpty || usable.contains { (try? $0.seal.unsealing.unwrap($0.key.key)) != nil }
    state.withLock { state in
      if opens { state = State(opened: stored.index) } else { state.retry = Deadline(after: Self.retryInterval) }
    }
  }

  /// For a node that leads or is sealed, and so has other checks.
  func reset() { state.withLock { $0 = State() } }
}
