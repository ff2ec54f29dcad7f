package import KubernetesClient
package import Primitives

/// Brings objects of one type in sync.
package protocol Reconciler: Sendable {
  var type: ResourceType { get }

  /// Looks at the object and does the next things that are necessary. It may be called at any time, and must then find
  /// out what is done already. See `Attempt` for the rules.
  func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> AttemptOutcome
}

/// When the next attempt is due. Changes of what it used, and `Attempt.lookAgain`, start one earlier.
package struct AttemptOutcome: Sendable, Equatable {
  package enum Next: Sendable, Equatable {
    case never
    /// At this time, for example to renew a lease.
    case after(TimeSpan)
    /// To see changes on the server. It is put off while the server confirms that there are none.
    case refresh(TimeSpan)
    /// The attempt failed for this reason. The delay grows with each failure.
    case retry(String)
    /// The server is sealed or does not respond. The next attempt begins when it is back.
    case whenAvailable(address: String)
  }

  package var next: Next
  /// False if the attempt has ended early, because it saw an outdated object.
  package private(set) var isComplete: Bool = true

  /// The object has changed since it was read. The watch will deliver its new version shortly.
  package static var outdated: AttemptOutcome {
    var outcome = AttemptOutcome(.after(.seconds(1)))
    outcome.isComplete = false
    return outcome
  }

  package var hasSucceeded: Bool { isComplete && !hasFailed }

  var hasFailed: Bool {
    switch next {
    case .retry, .whenAvailable: true
    case .never, .after, .refresh: false
    }
  }

  package init(_ next: Next) { self.next = next }

  /// The outcome after an error from a server.
  package init(_ error: ServerError) {
    if case .unavailable(let address, _, _) = error {
      next = .whenAvailable(address: address)
    } else {
      next = .retry(error.description)
    }
  }
}
