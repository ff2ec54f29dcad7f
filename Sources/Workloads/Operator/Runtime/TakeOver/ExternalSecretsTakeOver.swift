internal import JSONText
package import KubernetesClient
internal import Primitives
internal import ResourceDefinitions

/// Moves stores for Vault from the External Secrets Operator to Coffer. That operator goes on with other providers.
package struct ExternalSecretsTakeOver: Sendable {
  private static let controller = "coffer"
  /// The value of `spec.controller` before.
  private static let annotation = "coffer.dev/former-controller"
  private static let definition = ObjectName(name: "externalsecrets.external-secrets.io")

  private let api: any KubernetesAPI

  package init(_ api: any KubernetesAPI) { self.api = api }

  /// - Parameter namespace: empty for the whole cluster, with its ClusterSecretStores.
  /// - Returns: what was done, a line for each change.
  package func run(namespace: String, isUndone: Bool) throws(TakeOverError) -> [String] {
    do throws(KubernetesError) {
      if !isUndone { try checkDefinitions() }
      var lines: [String] = []
      for type in ResourceKind.types(.store) where type.isNamespaced || namespace.isEmpty {
        let found = try api.list(type, namespace: namespace.isEmpty ? nil : namespace, selector: "").objects
        for store in found where ["vault", "openBao"].contains(where: { store.spec["provider"]?[$0] != nil }) {
          if let line = try move(type, store, isUndone: isUndone) { lines.append(line) }
        }
      }
      return lines.isEmpty ? ["Nothing to do."] : lines
    } catch { throw TakeOverError(error) }
  }

  /// Without this annotation, `helm uninstall` deletes the definitions, and with them all ExternalSecrets and Secrets.
  private func checkDefinitions() throws(KubernetesError) {
    guard let definition = try api.get(.customResourceDefinition, Self.definition),
      definition.annotations["meta.helm.sh/release-name"] != nil,
      definition.annotations["helm.sh/resource-policy"] != "keep"
    else { return }
    let release = definition.annotations["meta.helm.sh/release-name"] ?? "external-secrets"
    let namespace = definition.annotations["meta.helm.sh/release-namespace"] ?? "external-secrets"
    throw KubernetesError(
      status: 0,
      """
      Removing the Helm release \(release) later would delete every ExternalSecret with its Secret. Prevent that first:
        helm upgrade \(release) external-secrets/external-secrets -n \(namespace) --reuse-values \
      --set-string 'crds.annotations.helm\\.sh/resource-policy=keep'
      """)
  }

  private func move(
    _ type: ResourceType, _ store: KubernetesObject, isUndone: Bool
  ) throws(KubernetesError) -> String? {
    let present = store.spec["controller"]?.stringValue ?? ""
    guard (present == Self.controller) == isUndone else { return nil }
    let title = "\(type.kind) \(store.name)"
    if let tool = Management.tool(store) {
      return "\(title): \(tool) manages it. \(isUndone ? "Remove" : "Set") spec.controller: coffer in Git."
    }
    let former = store.annotations[Self.annotation] ?? ""
    let next: JSONValue = isUndone ? (former.isEmpty ? .null : .string(former)) : .string(Self.controller)
    let remembered: JSONValue = isUndone || present.isEmpty ? .null : .string(present)
    let patch: JSONObject = [
      "metadata": [
        "uid": .string(store.uid), "resourceVersion": .string(store.resourceVersion),
        "annotations": [Self.annotation: remembered],
      ], "spec": ["controller": next],
    ]
    _ = try api.patch(type, store.name, .merge(patch), subresource: "")
    return "\(title): \(isUndone ? "returned to the External Secrets Operator" : "Coffer serves it now")"
  }
}
