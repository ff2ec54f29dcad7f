internal import ExternalSecrets
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions

/// Runs a reconciler only for the objects that Coffer serves, and that no other operator writes.
package struct ExclusiveReconciler: Reconciler {
  /// How soon the operator notices that a generator names it.
  private static let generatorInterval: TimeSpan = .seconds(30)

  private let reconciler: any Reconciler
  private let responsibility: Responsibility
  private let results: SyncResults

  package var type: ResourceType { reconciler.type }

  package init(_ reconciler: any Reconciler, _ responsibility: Responsibility, results: SyncResults = SyncResults()) {
    self.reconciler = reconciler
    self.responsibility = responsibility
    self.results = results
  }

  package func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> AttemptOutcome {
    let key = ObjectKey(type, object.name)
    let party = try responsibility.party(for: object, type, attempt)
    if party == .other {
      // What this operator knows about the object is outdated when it gets the object again.
      let hasNamedCoffer = attempt.memory.hasNamedCoffer
      attempt.memory = ObjectMemory()
      attempt.memory.hasNamedCoffer = hasNamedCoffer
      return AttemptOutcome(ControllerClass.dependsOnGenerator(object) ? .after(Self.generatorInterval) : .never)
    }
    let original = type.family.map(responsibility.original) ?? .gone
    // What the original has written before it left does not show that another one runs.
    if attempt.memory.isBesideOriginal, original == .gone { attempt.memory.writes = nil }
    attempt.memory.isBesideOriginal = party == .coffer && original.isPresent
    let writes = party == .coffer ? ForeignWrites(object, type, round: results.round, attempt) : nil
    let outcome: AttemptOutcome
    do throws(Interruption) {
      // A ready original reports on the object itself.
      if original.isReady, try writes?.otherWriter() != nil { return AttemptOutcome(.never) }
      outcome = if let stopped = try writes?.standBack() { stopped } else { try reconciler.reconcile(object, attempt) }
    } catch {
      outcome = AttemptOutcome(.retry(error.description))
    }
    writes?.noteOwnWrites()
    if outcome.isComplete { results.record(key, failure: outcome.failure(of: attempt.written[key] ?? object)) }
    return outcome
  }
}

extension AttemptOutcome {
  /// Why the attempt has failed; nil if it has not.
  /// - Parameter object: with the status that the attempt has left.
  func failure(of object: KubernetesObject) -> String? {
    switch next {
    case .retry(let reason): reason
    case .whenAvailable(let address): "\(address) is sealed or does not respond"
    case .never, .after, .refresh: object.condition("Ready").flatMap { $0.status == .no ? $0.message : nil }
    }
  }
}
