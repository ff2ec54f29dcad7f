internal import Primitives

/// The finalizers of the External Secrets Operator. Whoever serves an object releases them, or its deletion would wait
/// forever. Coffer itself adds only that of PushSecrets.
package enum Finalizers {
  package static let externalSecret: String = "externalsecrets.external-secrets.io/externalsecret-cleanup"
  static let pushSecret: String = "pushsecret.externalsecrets.io/finalizer"
  /// On a store from which a PushSecret will delete.
  static let store: String = "secretstore.externalsecrets.io/finalizer"
  static let clusterExternalSecret: String = "externalsecrets.external-secrets.io/clusterexternalsecret-cleanup"
  /// On each namespace that a ClusterExternalSecret serves. Its name follows.
  static let namespacePrefix: String = "externalsecrets.external-secrets.io/ces-"

  package static func contains(_ finalizer: String) -> Bool {
    [externalSecret, pushSecret, store, clusterExternalSecret].contains(finalizer)
      || finalizer.hasPrefix(namespacePrefix)
  }
}
