internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions

/// Delivers a secret with a lease, such as a database login, and renews or replaces it in time: VaultDynamicSecret.
package struct DynamicSecretReconciler: Reconciler {
  private static let finalizer = "vaultdynamicsecret.secrets.hashicorp.com/finalizer"

  package let type = ResourceType.vaultDynamicSecret
  private let settings: VaultSecretsSettings

  package init(_ settings: VaultSecretsSettings) { self.settings = settings }

  package func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> AttemptOutcome {
    if object.isBeingDeleted {
      if object.finalizers.contains(Self.finalizer) { try DynamicSecretSync(resource(object, attempt)).cleanUp() }
      _ = try attempt.setFinalizer(Self.finalizer, false, type, object)
      return AttemptOutcome(.never)
    }
    let resource = resource(try attempt.setFinalizer(Self.finalizer, true, type, object), attempt)
    return try resource.sync(DynamicSecretSync(resource).run)
  }

  private func resource(_ object: KubernetesObject, _ attempt: Attempt) -> SyncedResource {
    SyncedResource(
      type, object, attempt, settings,
      required: [
        "lastGeneration": 0, "lastRenewalTime": 0,
        "secretLease": ["id": "", "duration": 0, "renewable": false, "requestID": ""],
      ])
  }
}
