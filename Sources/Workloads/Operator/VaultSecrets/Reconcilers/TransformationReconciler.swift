internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions

/// Checks the templates of a SecretTransformation.
package struct TransformationReconciler: Reconciler {
  package let type = ResourceType.secretTransformation

  package init() {}

  package func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> AttemptOutcome {
    if object.isBeingDeleted { return AttemptOutcome(.never) }
    let problem = Transformation.problem(object)
    let message = problem ?? "SecretTransformation accepted"
    if object.status["valid"]?.boolValue != (problem == nil) {
      try attempt.report(
        ObjectEvent(
          isWarning: problem != nil, reason: problem == nil ? "Accepted" : "InvalidConfiguration", message: message))
    }
    let conditions = [
      Condition("Healthy", problem == nil, reason: problem == nil ? "Healthy" : "Unhealthy", message),
      Condition("Ready", problem == nil, reason: "Ready", message),
    ]
    try attempt.updateStatus(
      type, object,
      [
        "valid": .bool(problem == nil), "error": .string(problem ?? ""),
        "conditions": object.conditionList(conditions, now: attempt.now),
      ])
    return AttemptOutcome(.never)
  }
}
