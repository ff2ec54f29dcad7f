internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// Writes the status of a resource of this group. Its conditions have fewer fields than those of others.
struct ResourceStatus {
  let type: ResourceType
  let object: KubernetesObject
  let attempt: Attempt

  func conditions(_ condition: Condition) -> JSONValue {
    let list = object.conditionList([condition], now: attempt.now).arrayValue ?? []
    return .array(
      list.map { entry in
        var fields = entry.objectValue ?? [:]
        fields["observedGeneration"] = nil
        return .object(fields)
      })
  }

  func write(_ condition: Condition, _ status: JSONObject = [:]) throws(Interruption) {
    var status = status
    status["conditions"] = conditions(condition)
    try attempt.updateStatus(type, object, status)
  }

  /// What to do after an error. Nil if the status has to say it.
  static func outcomeWithoutStatus(_ error: Interruption) -> AttemptOutcome? {
    guard case .kubernetes(let failure) = error else { return nil }
    if failure.isConflict || failure.isAlreadyExists { return .outdated }
    // Nothing can be created in a namespace that is being deleted.
    return failure.causes.contains("NamespaceTerminating") ? AttemptOutcome(.never) : nil
  }

  static func outcome(_ error: Interruption) -> AttemptOutcome {
    if case .server(let failure) = error { return AttemptOutcome(failure) }
    return AttemptOutcome(.retry(error.description))
  }
}
