internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import WorkloadAccess

/// Decides whether an ExternalSecret must call its VaultDynamicSecret generators before its refresh interval ends.
struct GeneratedCredentials {
  let resource: ExternalSecret
  let attempt: Attempt
  let resolver: StoreResolver

  /// The request of the generator that has made a lease or a certificate. Nil if that is not certain.
  func request(thatMade source: ValueSource) -> ServerRequest? {
    let generators = GeneratorReader(attempt: attempt, resolver: resolver)
    let namespace = resource.name.namespace
    let references = resource.generators.compactMap { try? $0.resolved(for: namespace, attempt) }.filter(\.isForVault)
    let fitting = references.compactMap { try? generators.request($0, namespace: namespace) }.filter { request in
      source.kind == .lease
        ? references.count == 1 || source.id.hasPrefix(request.path.trimming("/") + "/")
        : CredentialPaths.issuesCertificates(request.path)
    }
    return fitting.count == 1 ? fitting.first : nil
  }

  /// Whether the generated credentials must be replaced: one has ended or ends soon, or the Secret's data is damaged or
  /// outdated.
  /// - Parameter isIntact: true if nobody else has changed the Secret.
  func needReplacement(isIntact: Bool) throws(Interruption) -> Bool {
    let generators = GeneratorReader(attempt: attempt, resolver: resolver)
    let references = resource.generators.filter(\.isForVault)
    let namespace = resource.name.namespace
    let name = ObjectName(namespace: namespace, name: resource.target.name)
    let secret = isIntact ? attempt.object(.secret, name) : try attempt.get(.secret, name)
    guard let secret, let record = GenerationRecord(in: secret, of: resource),
      record.credentials.count == references.count
    else {
      // The Secret has no usable annotation that describes its generated credentials, as when another operator
      // wrote it.
      guard isIntact, resource.refreshPolicy == .periodic else { return !isIntact }
      return try generators.hasOtherTokens(references, namespace: namespace)
    }
    if !isIntact, !record.isIntact(in: secret) { return true }
    for (reference, credential) in zip(references, record.credentials) where !credential.isIrreplaceable {
      let request = try generators.request(reference, namespace: namespace)
      guard case .valid(let remaining) = try attempt.inspect(credential, of: request, in: name) else { return true }
      // Follow the lease's TTL on the server, because a restore or a clock jump makes the recorded time wrong.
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
