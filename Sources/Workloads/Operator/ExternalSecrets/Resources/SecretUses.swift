package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions

extension ExternalSecret {
  /// The requests that an ExternalSecret needs. Entries for stores of other providers need none.
  package static func uses(
    of object: KubernetesObject, _ attempt: Attempt
  ) throws(Interruption) -> [SecretUse] {
    guard object.apiVersion.hasPrefix("external-secrets.io/"), object.kind == ResourceType.externalSecret.kind else {
      return []
    }
    let resource = try checked { () throws(SyncFailure) in try ExternalSecret(object) }
      .resolved { reference throws(Interruption) in try reference.resolved(for: object.name.namespace, attempt) }
    let resolver = StoreResolver(attempt: attempt, selection: StoreSelection())
    var uses: [SecretUse] = []

    func add(_ reference: RemoteReference, _ store: StoreReference?) throws(Interruption) {
      guard let store = try access(store) else { return }
      let places = try checked { () throws(SyncFailure) in
        try reference.fetchesMetadata ? store.paths.metadata(reference.key) : store.paths.secret(reference.key)
      }
      let fields = reference.fetchesMetadata ? [] : [reference.property].compactMap(\.self)
      let paths = places.map { reference.fetchesMetadata ? $0.metadata : $0.data }
      if let known = uses.firstIndex(where: {
        $0.login == store.login && $0.namespace == store.provider.namespace && $0.paths == paths
      }) {
        uses[known].fields += fields
      } else {
        uses.append(SecretUse(store.login, .read, paths: paths, fields: fields, namespace: store.provider.namespace))
      }
    }

    func access(_ reference: StoreReference?) throws(Interruption) -> StoreAccess? {
      guard let reference = reference ?? resource.store else {
        throw .failed(.reading, "secretStoreRef is missing: name a SecretStore or ClusterSecretStore")
      }
      guard try resolver.store(reference, for: resource.name.namespace).isForVault else { return nil }
      return try resolver.access(reference, for: resource.name.namespace)
    }

    for entry in resource.data { try add(entry.reference, entry.store) }
    for source in resource.dataFrom {
      switch source.source {
      case .extract(let reference): try add(reference, source.store)
      case .find(let search):
        guard let store = try access(source.store) else { continue }
        let places = try checked { () throws(SyncFailure) in try store.paths.folder(search.path ?? "") }
        uses.append(SecretUse(store.login, .list, paths: places.map(\.metadata), namespace: store.provider.namespace))
      case .generator(let reference) where reference.isForVault:
        let request = try GeneratorReader(attempt: attempt, resolver: resolver).request(
          reference, namespace: resource.name.namespace)
        uses.append(SecretUse(request))
      case .generator: continue
      }
    }
    if !uses.isEmpty { try checked { () throws(SyncFailure) in try resource.target.template?.checkSyntax() } }
    return uses
  }
}
