internal import ExternalSecrets
internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions
internal import VaultSecrets

/// A Secret that the operator does not overwrite, because the server may have lost its values. Users see it as `Held`.
/// The CLI inspects and releases it with the user's kubectl permissions.
package struct FrozenSecret {
  package let name: ObjectName
  private let type: ResourceType
  private let resource: KubernetesObject
  private let secret: KubernetesObject
  private let api: any KubernetesAPI

  /// Finds the frozen Secrets.
  /// - Parameter namespace: the Kubernetes namespace to search, or nil for the whole cluster.
  package static func all(in namespace: String?, _ api: any KubernetesAPI) throws(KubernetesError) -> [FrozenSecret] {
    var found: [FrozenSecret] = []
    for type in ResourceKind.types(.freezesSecret) {
      var resources: [KubernetesObject] = []
      do throws(KubernetesError) { resources = try api.list(type, namespace: namespace, where: isFrozen) } catch {
        if !error.isNotFound { throw error }
      }
      for resource in resources {
        let target = resource.spec[type == .externalSecret ? "target" : "destination"]?["name"]?.stringValue
        let name = ObjectName(
          namespace: resource.name.namespace, name: target.flatMap { $0.isEmpty ? nil : $0 } ?? resource.name.name)
        guard let secret = try api.get(.secret, name) else { continue }
        found.append(FrozenSecret(name: name, type: type, resource: resource, secret: secret, api: api))
      }
    }
    return found
  }

  private static func isFrozen(_ resource: KubernetesObject) -> Bool {
    resource.condition("Ready")?.reason == SecretOrigin.frozenReason
  }

  package var owner: String { "\(type.kind)/\(resource.name.name)" }

  package var resourceID: String { resource.uid }

  package func storedFields() throws(StoredFields.Refusal) -> [StoredFields] {
    func find(_ type: ResourceType, _ name: ObjectName) -> KubernetesObject? { try? api.get(type, name) }
    if type == .externalSecret { return try ExternalSecret.storedFields(of: resource, in: secret, find: find) }
    return [
      try VaultResources.storedFields(
        of: resource, in: secret, path: VaultResources.secretPath(of: resource, find: find))
    ]
  }

  /// Lets the operator overwrite the frozen Secret, by removing its origin annotation. Fails if the Secret's data has
  /// changed since it was read for the user's decision.
  package func release() throws(KubernetesError) {
    let annotation =
      type == .externalSecret
      ? ExternalSecret.originAnnotation(of: resource.name.name) : VaultResources.originAnnotation
    // The annotation that keeps the Secret frozen may have changed already: once the Secret's values are imported into
    // the server, the operator can unfreeze it by itself.
    guard var live = try api.get(.secret, name), live.annotations[annotation] == secret.annotations[annotation] else {
      return
    }
    guard live["data"] == secret["data"] else { throw KubernetesError(status: 409, "the Secret \(name) has changed") }
    live.annotations[annotation] = nil
    do throws(KubernetesError) { _ = try api.replace(.secret, live, subresource: "") } catch {
      guard error.isConflict, try api.get(.secret, name)?.annotations[annotation] != secret.annotations[annotation]
      else {
        throw error
      }
    }
  }

  /// Returns the result of releasing the Secret: nil while its resource still reports it as frozen, an empty string if
  /// the resource is ready or gone, and otherwise why the resource is not ready.
  package func outcome() throws(KubernetesError) -> String? {
    guard let live = try api.get(type, resource.name) else { return "" }
    if Self.isFrozen(live) { return nil }
    return live.condition("Ready").map { $0.status == .yes ? "" : $0.message } ?? ""
  }
}
