internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation

/// Delivers a secret with a lease, such as a database login, and renews or replaces it in time: VaultDynamicSecret.
package struct DynamicSecretReconciler: Reconciler {
  private static let finalizer = "vaultdynamicsecret.secrets.hashicorp.com/finalizer"

  package let type = VaultResources.dynamicSecret
  private let settings: VaultSecretsSettings

  package init(_ settings: VaultSecretsSettings) { self.settings = settings }

  package func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> Outcome {
    if object.isBeingDeleted {
      if object.finalizers.contains(Self.finalizer) { try revokeLease(object, attempt) }
      _ = try attempt.setFinalizer(Self.finalizer, false, type, object)
      return Outcome(.never)
    }
    let object = try attempt.setFinalizer(Self.finalizer, true, type, object)
    do throws(Interruption) {
      var sync = DynamicSecretSync(type: type, object: object, attempt: attempt, settings: settings)
      try sync.adoptDelivery()
      return try sync.run()
    } catch {
      return try DynamicSecretSync.status(type, object, attempt).fail(error)
    }
  }

  /// Errors don't keep the object: the lease ends at the latest with its time.
  private func revokeLease(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) {
    let lease = object.status.object("secretLease").text("id")
    let login = object.status.object("vaultClientMeta").text("cacheKey")
    guard !lease.isEmpty, !login.isEmpty else { return }
    do throws(Interruption) {
      try attempt.send(
        withHeldLogin: login, "sys/leases/revoke", ["lease_id": .string(lease)],
        namespace: object.spec.text("namespace"))
    } catch {
      if case .suspended = error { throw error }
      // Without the right to revoke a lease, its token can still go.
      if case .server(.refused(403, _)) = error { return try attempt.logOut(id: login) }
      try attempt.report(
        ObjectEvent(
          isWarning: true, reason: "SecretLeaseRevoke",
          message: "the lease was not revoked and ends by itself: \(error.description)"))
    }
  }
}
