internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions

/// Checks whether a server responds at the address of a VaultConnection.
package struct ConnectionReconciler: Reconciler {
  private static let finalizer = "vaultconnection.secrets.hashicorp.com/finalizer"

  package let type = ResourceType.vaultConnection
  private let settings: VaultSecretsSettings

  package init(_ settings: VaultSecretsSettings) { self.settings = settings }

  package func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> AttemptOutcome {
    if object.isBeingDeleted {
      _ = try attempt.setFinalizer(Self.finalizer, false, type, object)
      return AttemptOutcome(.never)
    }
    let object = try attempt.setFinalizer(Self.finalizer, true, type, object)
    do throws(Interruption) {
      try attempt.probe(try LoginResolver(settings: settings, attempt: attempt).connection(object))
    } catch {
      if object.status["valid"] != false {
        try attempt.report(ObjectEvent(isWarning: true, reason: "VaultClientError", message: error.description))
        try attempt.report(
          ObjectEvent(
            isWarning: true, reason: "InvalidConfiguration", message: "no server responds: \(error.description)"))
      }
      try attempt.updateStatus(type, object, status(object, error.description, attempt))
      if case .server(let failure) = error { return AttemptOutcome(failure) }
      return AttemptOutcome(.retry(error.description))
    }
    if object.status["valid"] != true {
      try attempt.report(ObjectEvent(reason: "Accepted", message: "VaultConnection accepted"))
    }
    try attempt.updateStatus(type, object, status(object, nil, attempt))
    return AttemptOutcome(.never)
  }

  private func status(_ object: KubernetesObject, _ problem: String?, _ attempt: Attempt) -> JSONObject {
    let isValid = problem == nil
    let reason = isValid ? "Accepted" : "InvalidConfiguration"
    let message = problem ?? "VaultConnection accepted"
    let conditions = [
      Condition("VaultPing", isValid, reason: reason, message),
      Condition("ResourceValidation", isValid, reason: reason, message),
      Condition("Healthy", isValid, reason: isValid ? "Healthy" : "Unhealthy", message),
      Condition("Ready", isValid, reason: "Ready", message),
    ]
    return ["valid": .bool(isValid), "conditions": object.conditionList(conditions, now: attempt.now)]
  }
}
