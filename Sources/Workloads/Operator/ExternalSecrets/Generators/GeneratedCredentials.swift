internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// Decides when an ExternalSecret calls its generators on servers before its interval is over.
struct GeneratedCredentials {
  let resource: ExternalSecret
  let attempt: Attempt
  let resolver: StoreResolver

  /// Whether a credential has ended or ends soon, or the Secret lacks what it should have.
  /// - Parameter isIntact: nobody has changed the Secret.
  func needReplacement(isIntact: Bool) throws(Interruption) -> Bool {
    let generators = GeneratorReader(attempt: attempt, resolver: resolver)
    let references = resource.generators.filter(\.isForVault)
    let namespace = resource.name.namespace
    let name = ObjectName(namespace: namespace, name: resource.target.name)
    let secret = isIntact ? attempt.object(.secret, name) : try attempt.get(.secret, name)
    guard let secret, let record = GenerationRecord(in: secret, of: resource),
      record.credentials.count == references.count
    else {
      // Another operator or Coffer 0.2 has written it.
      guard isIntact, resource.refreshPolicy == .periodic else { return !isIntact }
      return try generators.hasOtherTokens(references, namespace: namespace)
    }
    if !isIntact, !record.isIntact(in: secret) { return true }
    for (reference, credential) in zip(references, record.credentials) where !credential.isIrreplaceable {
      let request = try generators.request(reference, namespace: namespace)
      guard case .valid(let remaining) = try attempt.inspect(credential, of: request) else { return true }
      // The time in the record is wrong after a restore, or a step of the clock.
      if let remaining { attempt.lookAgain(after: remaining) }
      if remaining == .zero { return true }
    }
    if let renewal = record.renewal {
      if renewal <= attempt.now { return true }
      attempt.lookAgain(at: renewal)
    }
    guard resource.followsStores, !resource.stores.isEmpty else { return false }
    let stored = try SourceReader(resource, attempt, resolver).read(callsGenerators: false).stored
    return DataHash.ofData(stored) != record.stored
  }
}
