package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions

/// What the operator needs to serve the resources of the External Secrets Operator.
package enum ExternalSecretsResources {
  /// - Parameter isClusterWide: false if the operator serves only some namespaces. Resources of the whole cluster then
  ///   belong to others.
  package static func reconcilers(_ selection: StoreSelection, key: ContentDigestKey, isClusterWide: Bool)
    -> [any Reconciler]
  {
    var reconcilers: [any Reconciler] = [
      StoreReconciler(isCluster: false, selection), ExternalSecretReconciler(selection, key: key),
      PushSecretReconciler(selection, key: key),
    ]
    if isClusterWide {
      reconcilers += [
        StoreReconciler(isCluster: true, selection), FanOutReconciler(.externalSecret), FanOutReconciler(.pushSecret),
      ]
    }
    return reconcilers
  }

  /// The workloads that an ExternalSecret names in its annotation. Empty if that is malformed.
  package static func restartTargets(of object: KubernetesObject) -> [RestartTarget] {
    (try? ExternalSecretRestart.targets(of: object)) ?? []
  }

  /// Watches beside that for ServiceAccounts.
  /// - Parameter namespace: nil for the whole cluster.
  package static func scopes(namespace: String?) -> [WatchScope] {
    let watched = ResourceKind.types(.watched, of: .eso)
    var scopes = watched.filter(\.isNamespaced).map { WatchScope($0, namespace: namespace) }
    scopes.append(
      WatchScope(.secret, namespace: namespace, selector: "\(SecretNames.managedLabel)=true", onlyMetadata: true))
    if namespace == nil {
      scopes += watched.filter { !$0.isNamespaced }.map { WatchScope($0) }
      scopes.append(WatchScope(.namespace, onlyMetadata: true))
    }
    return scopes
  }
}
