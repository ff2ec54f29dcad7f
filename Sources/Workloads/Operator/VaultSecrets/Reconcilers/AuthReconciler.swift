internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions

/// Checks whether a VaultAuth is complete. It does not log in: resources do that with their own accounts.
package struct AuthReconciler: Reconciler {
  private static let finalizer = "vaultauth.secrets.hashicorp.com/finalizer"

  package let type = ResourceType.vaultAuth
  private let settings: VaultSecretsSettings

  package init(_ settings: VaultSecretsSettings) { self.settings = settings }

  package func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> AttemptOutcome {
    if object.isBeingDeleted {
      _ = try attempt.setFinalizer(Self.finalizer, false, type, object)
      return AttemptOutcome(.never)
    }
    let object = try attempt.setFinalizer(Self.finalizer, true, type, object)
    let resolver = LoginResolver(settings: settings, attempt: attempt)
    do throws(Interruption) {
      let auth = try resolver.settings(of: object)
      _ = try resolver.connection(auth.connectionReference, of: object)
    } catch {
      if object.status.text("error") != error.description {
        try attempt.report(ObjectEvent(isWarning: true, reason: "InvalidResourceRef", message: error.description))
      }
      try attempt.updateStatus(type, object, status(object, error.description, attempt))
      if case .kubernetes = error { return AttemptOutcome(.retry(error.description)) }
      // The Secret with the connection's CA certificate is not watched, so nothing reports that it has appeared.
      return AttemptOutcome(.after(.seconds(20)))
    }
    if object.status["valid"] != true {
      try attempt.report(
        ObjectEvent(reason: "Accepted", message: "Successfully handled VaultAuth resource request"))
    }
    try attempt.updateStatus(type, object, status(object, nil, attempt))
    return AttemptOutcome(.never)
  }

  private func status(_ object: KubernetesObject, _ problem: String?, _ attempt: Attempt) -> JSONObject {
    let isValid = problem == nil
    let message = problem ?? "VaultAuth accepted"
    var conditions: [Condition] = []
    if object.spec["vaultAuthGlobalRef"]?.objectValue != nil {
      conditions.append(Condition("Available", isValid, reason: "VaultAuthGlobalRef", message))
    }
    conditions.append(Condition("Healthy", isValid, reason: isValid ? "Healthy" : "Unhealthy", message))
    conditions.append(Condition("Ready", isValid, reason: "Ready", message))
    return [
      "valid": .bool(isValid), "error": .string(problem ?? ""),
      "conditions": object.conditionList(conditions, now: attempt.now),
    ]
  }
}
