package import Primitives

/// Who runs a rotation, and why.
package enum RotationMode: Equatable {
  /// `kv rotate` or `config rotate`: rotates now, and waits for the grace period. A forced run goes on if the stored
  /// value fails its check.
  case command(grace: TimeSpan, isForced: Bool)
  /// `config rotate -leaked`: takes the lock from any other run, and has no grace period.
  case leak(isForced: Bool)
  /// `emergency revoke`: a forced leak whose new value replaces all fields. The command handles copies itself.
  case emergency
  /// `config apply`, with or without `-watch`: does only what is due, and never waits.
  case watch(Watch)

  package struct Watch: Equatable {
    /// Nil for the default: a day, or half the interval if that is shorter.
    let grace: TimeSpan?
    /// Whether the stored value is checked between rotations.
    let verifies: Bool
    /// Differs after each restore of a snapshot, which can bring back a revoked value.
    let restoreID: String
    /// If false, an unfinished rotation goes on, but no new one begins.
    let beginsRotations: Bool

    package init(grace: TimeSpan?, verifies: Bool, restoreID: String, beginsRotations: Bool = true) {
      self.beginsRotations = beginsRotations
      self.grace = grace
      self.verifies = verifies
      self.restoreID = restoreID
    }
  }

  package var isUrgent: Bool {
    switch self {
    case .leak, .emergency: true
    case .command, .watch: false
    }
  }

  var isForced: Bool {
    switch self {
    case .command(_, let isForced), .leak(let isForced): isForced
    case .emergency: true
    case .watch: false
    }
  }

  var watch: Watch? { if case .watch(let watch) = self { watch } else { nil } }

  /// The time that consumers have to switch to the new value.
  func grace(interval: TimeSpan?) -> TimeSpan {
    switch self {
    case .command(let grace, _): grace
    case .leak, .emergency: .zero
    case .watch(let watch): watch.grace ?? min(.hours(24), .seconds((interval ?? .hours(48)).seconds / 2))
    }
  }
}
