internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions

/// Delivers a certificate with its key, and replaces it before it expires: VaultPKISecret.
package struct PKISecretReconciler: Reconciler {
  private static let finalizer = "vaultpkisecrets.secrets.hashicorp.com/finalizer"

  package let type = ResourceType.vaultPKISecret
  private let settings: VaultSecretsSettings

  package init(_ settings: VaultSecretsSettings) { self.settings = settings }

  package func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> AttemptOutcome {
    if object.isBeingDeleted {
      if object.finalizers.contains(Self.finalizer) { try PKISecretSync(resource(object, attempt)).cleanUp() }
      _ = try attempt.setFinalizer(Self.finalizer, false, type, object)
      return AttemptOutcome(.never)
    }
    let resource = resource(try attempt.setFinalizer(Self.finalizer, true, type, object), attempt)
    return try resource.sync(
      failed: { ["valid": false, "error": .string($0.description)] }, PKISecretSync(resource).run)
  }

  private func resource(_ object: KubernetesObject, _ attempt: Attempt) -> SyncedResource {
    SyncedResource(type, object, attempt, settings, required: ["lastGeneration": 0, "valid": false, "error": ""])
  }
}
