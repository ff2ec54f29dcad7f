internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// Restarts workloads after a change of their Secret.
///
/// The time of the restart is stored in the resource's status first. If the operator stops in between, the next one
/// patches exactly that time, so a workload restarts once for each change. The delay before it collects the changes of
/// several Secrets.
struct RolloutRestart {
  static let conditionType = "RolloutRestart"
  static let retryInterval = TimeSpan.seconds(10)
  private static let annotation = "vso.secrets.hashicorp.com/restartedAt"
  private static let announcement = "restart at "

  let owner: KubernetesObject
  let delay: TimeSpan
  let attempt: Attempt

  private var targets: [JSONObject] { owner.spec.objects("rolloutRestartTargets") }

  /// The condition to store before the Secret changes; nil without targets.
  func announced() -> Condition? {
    guard !targets.isEmpty else { return nil }
    let time = Timestamp(seconds: (attempt.now + delay).seconds + 1).rfc3339
    return Condition(Self.conditionType, .unknown, reason: "RolloutRestartTriggered", Self.announcement + time)
  }

  /// The time of a restart that is not done yet.
  func due(_ condition: Condition?) -> Timestamp? {
    guard let condition, condition.status == .unknown, condition.message.hasPrefix(Self.announcement) else {
      return nil
    }
    return Timestamp(rfc3339: String(condition.message.dropFirst(Self.announcement.count)))
  }

  /// Restarts all targets. Returns the condition with the result; nil if the API server could not do it now. Then call
  /// this again after `retryInterval`.
  func perform(at time: Timestamp) throws(Interruption) -> Condition? {
    var failures: [String] = []
    var isPostponed = false
    for target in targets {
      do throws(Interruption) {
        try restart(target, time)
      } catch {
        if case .suspended = error { throw error }
        if case .kubernetes(let failure) = error, failure.isTemporary { isPostponed = true }
        let text = "\(target.text("kind")) \(target.text("name")): \(error.description)"
        failures.append(text)
        try attempt.report(
          ObjectEvent(isWarning: true, reason: "RolloutRestartFailed", message: "cannot restart \(text)"))
      }
    }
    if isPostponed { return nil }
    guard failures.isEmpty else {
      return Condition(
        Self.conditionType, false, reason: "RolloutRestartTriggeredFailed",
        "not restarted: \(failures.joined(separator: "; "))")
    }
    try attempt.report(
      ObjectEvent(
        reason: "RolloutRestartTriggered", message: "Rollout restart triggered for \(targets.count) workload(s)"))
    return Condition(
      Self.conditionType, true, reason: "RolloutRestartTriggered", "restarted at \(time.rfc3339)")
  }

  private func restart(_ target: JSONObject, _ time: Timestamp) throws(Interruption) {
    let name = ObjectName(namespace: owner.name.namespace, name: target.text("name"))
    guard let type = Self.type(target.text("kind")) else {
      throw .failed(reason: "RolloutRestartUnsupported", "this kind of workload cannot be restarted")
    }
    guard let workload = try attempt.get(type, name) else {
      throw .failed(reason: "RolloutRestartFailed", "not found")
    }
    let text = time.rfc3339
    if type.group == "argoproj.io" {
      if let last = workload.spec["restartAt"]?.stringValue, isCovered(last, time) { return }
      try attempt.patch(type, name, .merge(["spec": ["restartAt": .string(text)]]))
      return
    }
    if workload.spec.flag("paused") { throw .failed(reason: "RolloutRestartFailed", "the rollout is paused") }
    let template = workload.spec.object("template").object("metadata")
    if let last = template.textMap("annotations")[Self.annotation], isCovered(last, time) { return }
    let metadata: JSONObject = ["annotations": [Self.annotation: .string(text)]]
    try attempt.patch(
      type, name, .strategicMerge(["spec": ["template": ["metadata": .object(metadata)]]]))
  }

  /// Whether a restart for another Secret came after the change.
  private func isCovered(_ last: String, _ time: Timestamp) -> Bool {
    guard let last = Timestamp(rfc3339: last) else { return false }
    return last > time - delay
  }

  private static func type(_ kind: String) -> ResourceType? {
    switch kind {
    case "Deployment": .deployment
    case "StatefulSet": .statefulSet
    case "DaemonSet": .daemonSet
    case "argo.Rollout":
      ResourceType(group: "argoproj.io", version: "v1alpha1", kind: "Rollout", plural: "rollouts")
    default: nil
    }
  }
}

extension KubernetesError {
  /// The same request can succeed later.
  fileprivate var isTemporary: Bool { status == 0 || status == 409 || status == 429 || status >= 500 }
}
