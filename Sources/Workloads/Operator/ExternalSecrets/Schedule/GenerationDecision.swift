package import Primitives

/// What an attempt does with the Secret of an ExternalSecret that has generators.
///
/// A generated password exists nowhere else, so only `regenerate` replaces it, and only the refresh policy leads there.
/// Damage, failures and ended credentials lead to `rerender` at most.
package enum GenerationDecision: Sendable, Equatable {
  /// The Secret stays as it is.
  case keep
  /// Writes the Secret again with the passwords that it has. Credentials from a server are new.
  case rerender
  /// Replaces all generated values.
  case regenerate
  /// The Secret is damaged, but it has been repaired too often of late.
  case wait
  /// Asks a server, and then decides again with `State.isOutdated`.
  case inspect(Inspection)

  package enum Inspection: Sendable, Equatable {
    /// Whether a credential has ended or ends soon. With `repairs`, also whether others have changed its keys.
    case credentials(repairs: Bool)
    /// Whether a store has been restored since the Secret was written.
    case origin
  }

  package enum LastSync: Sendable {
    case succeeded, failed
    /// It found no Secret to merge into.
    case awaitsSecret
  }

  package struct State: Sendable {
    /// When the values were generated; nil before the first sync.
    package var lastRefresh: Timestamp?
    package var lastSync: LastSync = .succeeded
    /// The resource has been edited since the last sync.
    package var isEdited: Bool = false
    /// Its target has another name than at the last sync.
    package var isRenamed: Bool = false
    /// The Secret is as it was written.
    package var isSecretIntact: Bool = true
    package var isRepairLimitReached: Bool = false
    /// The result of the inspection; nil before it.
    package var isOutdated: Bool?

    package init(lastRefresh: Timestamp?) { self.lastRefresh = lastRefresh }
  }

  package static func decide(_ resource: ExternalSecret, _ state: State, now: Timestamp) -> GenerationDecision {
    // A resource that was restored without its status finds its values in the Secret.
    guard let last = state.lastRefresh else { return .rerender }
    // After a renaming, the former Secret has the only copy of the values, and gets deleted.
    let refresh = RefreshDecision.State(
      lastRefresh: last, isUnchanged: !state.isEdited || state.isRenamed, isSecretIntact: true)
    if RefreshDecision.decide(resource, refresh, now: now) == .refresh { return .regenerate }
    if state.lastSync == .awaitsSecret { return .rerender }

    // Each rendering makes new credentials on the server, so it needs a reason.
    if resource.generators.contains(where: \.isForVault) {
      let isDamaged = !state.isSecretIntact
      switch state.isOutdated {
      case nil: return .inspect(.credentials(repairs: isDamaged && !state.isRepairLimitReached))
      case true?: return .rerender
      case false?: return isDamaged && state.isRepairLimitReached ? .wait : .keep
      }
    }
    let readsStores = resource.followsStores && !resource.stores.isEmpty
    if !state.isSecretIntact || state.lastSync == .failed || readsStores { return .rerender }
    return state.isOutdated.map { $0 ? .rerender : .keep } ?? .inspect(.origin)
  }
}
