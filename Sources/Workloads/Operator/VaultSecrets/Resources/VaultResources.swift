internal import KubernetesClient
internal import Primitives
package import Reconciliation

/// What the operator and the commands find out about the resources of the Vault Secrets Operator.
package enum VaultResources {}

/// Settings of the operator that its reconcilers need.
package struct VaultSecretsSettings: Sendable {
  /// The namespace of the operator. It holds the defaults `VaultAuth/default` and `VaultConnection/default`.
  package var operatorNamespace: String
  /// The key of the digests in the status of resources.
  package var digestKey: ContentDigestKey
  /// The server of `VaultConnection/default` while no such object exists. Empty for none.
  package var defaultAddress = ""
  /// The Secret with that server's `ca.crt`, in the operator's namespace. Empty for the system's authorities.
  package var defaultAuthoritySecret = ""
  /// Leaves out `_raw` everywhere.
  package var excludesRaw = false

  package init(operatorNamespace: String, digestKey: ContentDigestKey) {
    self.operatorNamespace = operatorNamespace
    self.digestKey = digestKey
  }
}

extension VaultResources {
  /// The VaultConnection `default` in the operator's namespace; nil if there is none.
  package static func defaultConnection(
    _ settings: VaultSecretsSettings, _ attempt: Attempt
  ) throws(Interruption) -> ServerConnection? {
    let name = ObjectName(namespace: settings.operatorNamespace, name: "default")
    let resolver = LoginResolver(settings: settings, attempt: attempt)
    guard let object = resolver.findConnection(name) else { return nil }
    return try resolver.connection(object)
  }
}
