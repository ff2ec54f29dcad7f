internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions

/// The paths on the server behind an ExternalSecret or PushSecret, whatever its logins are.
package struct SecretOrigins {
  /// For each secret, the places that the operator tries. A folder that is searched ends with `/*`.
  package private(set) var places: [[String]] = []
  /// The paths that its generators request.
  package private(set) var generatorPaths: [String] = []
  /// Those with which its stores and generators log in.
  package private(set) var roles: [LoginRole] = []
  /// Those of `roles` for which they use the operator's own identity.
  package private(set) var ownIdentityRoles: [LoginRole] = []
  /// False if a store or generator was not found, so that there are more.
  package private(set) var isComplete = true
  /// Whether a store or generator is one for another provider.
  package private(set) var hasForeignSource = false
  /// The Secret that an ExternalSecret writes.
  package private(set) var target: String?

  private let namespace: String
  private let find: (ResourceType, ObjectName) -> KubernetesObject?

  /// - Parameter find: returns a store or generator.
  package init(_ object: KubernetesObject, find: @escaping (ResourceType, ObjectName) -> KubernetesObject?) {
    namespace = object.name.namespace
    self.find = find
    do throws(SyncFailure) {
      if object.kind == ResourceType.pushSecret.kind {
        try add(PushSecret(object))
      } else {
        try add(ExternalSecret(object))
      }
    } catch { isComplete = false }
  }

  private mutating func add(_ resource: ExternalSecret) throws(SyncFailure) {
    let resource = try resource.resolved { [find, namespace] reference throws(SyncFailure) in
      guard reference.isOfCluster, let object = find(.clusterGenerator, ObjectName(name: reference.name)) else {
        return reference
      }
      return try reference.resolved(for: namespace, by: object)
    }
    target = resource.target.name
    for entry in resource.data { try add(entry.reference.key, in: entry.store ?? resource.store) }
    for source in resource.dataFrom {
      switch source.source {
      case .extract(let reference): try add(reference.key, in: source.store ?? resource.store)
      case .find(let search):
        if let (paths, namespace) = try paths(source.store ?? resource.store) {
          add(try paths.folder(search.path ?? "").map { $0.data + "/*" }, namespace: namespace)
        }
      case .generator(let reference) where reference.isForVault:
        let generator =
          reference.embedded ?? find(.dynamicSecretGenerator, ObjectName(namespace: namespace, name: reference.name))
        if let generator {
          let settings = try DynamicSecretGenerator(generator)
          generatorPaths.append(settings.path)
          addRole(of: settings.provider)
          add([settings.path], namespace: settings.provider.namespace)
        } else {
          isComplete = false
        }
      case .generator(let reference) where reference.isOfCluster: isComplete = false
      case .generator(let reference): if !reference.isLocal { hasForeignSource = true }
      }
    }
  }

  private mutating func add(_ resource: PushSecret) throws(SyncFailure) {
    if !resource.dataTo.isEmpty { isComplete = false }
    for store in resource.stores {
      let reference = store.name.map { StoreReference(kind: store.kind, name: $0) }
      for entry in resource.data { try add(entry.remoteKey, in: reference) }
    }
  }

  private mutating func add(_ key: String, in store: StoreReference?) throws(SyncFailure) {
    if let (paths, namespace) = try paths(store) { add(try paths.secret(key).map(\.data), namespace: namespace) }
  }

  private mutating func add(_ paths: [String], namespace: String) {
    let paths = paths.map { ServerRequest.completePath($0, in: namespace) }
    if !places.contains(paths) { places.append(paths) }
  }

  private mutating func addRole(of provider: VaultProvider) {
    if let role = provider.role, !roles.contains(role) { roles.append(role) }
    if let role = provider.ownIdentityRole, !ownIdentityRoles.contains(role) { ownIdentityRoles.append(role) }
  }

  private mutating func paths(_ reference: StoreReference?) throws(SyncFailure) -> (SecretPaths, namespace: String)? {
    guard let reference, let object = find(reference.type, reference.objectName(from: namespace)) else {
      isComplete = false
      return nil
    }
    let store = try SecretStore(object)
    guard store.isForVault else {
      hasForeignSource = true
      return nil
    }
    let provider = try store.vault()
    addRole(of: provider)
    return (SecretPaths(mount: provider.path, version: provider.version), provider.namespace)
  }
}
