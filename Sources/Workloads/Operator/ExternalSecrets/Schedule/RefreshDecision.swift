package import Primitives

/// Whether an attempt for an ExternalSecret reads the store.
package enum RefreshDecision: Sendable, Equatable {
  case refresh
  /// Nil for: only after a change.
  case wait(TimeSpan?)

  /// What is known from the last sync.
  package struct State: Sendable, Equatable {
    /// `status.refreshTime`; nil before the first sync.
    package var lastRefresh: Timestamp?
    /// The resource is as it was then.
    package var isUnchanged: Bool
    /// The Secret is as it was written.
    package var isSecretIntact: Bool

    package init(lastRefresh: Timestamp?, isUnchanged: Bool, isSecretIntact: Bool) {
      self.lastRefresh = lastRefresh
      self.isUnchanged = isUnchanged
      self.isSecretIntact = isSecretIntact
    }
  }

  /// Something is a reason for the attempt: the interval is over, the server reported a change, or an object changed.
  /// For resources that generate new secrets, only the interval counts, because each read makes another account.
  package static func decide(_ resource: ExternalSecret, _ state: State, now: Timestamp) -> RefreshDecision {
    guard let last = state.lastRefresh, state.isSecretIntact else { return .refresh }
    switch resource.refreshPolicy {
    case .createdOnce: return .wait(nil)
    case .onChange: return state.isUnchanged ? .wait(nil) : .refresh
    case .periodic:
      guard resource.refreshInterval > .zero else { return .wait(nil) }
      if !state.isUnchanged { return .refresh }
      // A clock that was set back must not stop the refreshes.
      let due = resource.generatesSecrets ? max(min(last, now) + resource.refreshInterval, now) : now
      guard let windows = resource.syncWindows else { return due <= now ? .refresh : .wait(due - now) }
      guard let start = windows.next(from: due) else { return .wait(nil) }
      return start <= now ? .refresh : .wait(start - now)
    }
  }
}
