internal import JSONText
package import KubernetesClient
internal import Primitives

/// Whether the pods from before a rollout restart have ended.
package enum RolloutProgress: Sendable, Equatable {
  case finished, running
  /// A target is missing or of an unknown kind, so nothing tells which pods have the old data.
  case unknown(target: String)

  /// The default of Kubernetes.
  private static let gracePeriod: Int64 = 30

  /// - Parameter restart: identifies the restart.
  init(of targets: [RestartTarget], restart: String, _ attempt: Attempt) throws(Interruption) {
    self = .finished
    for target in targets {
      guard let type = target.type, let workload = try attempt.get(type, target.name) else {
        self = .unknown(target: target.title)
        return
      }
      if !target.isRolledOut(workload) {
        attempt.memory.rollouts[target.title] = nil
        self = .running
      } else if let hasEndingPods = try Self.hasEndingPods(workload, attempt) {
        if hasEndingPods { self = .running }
      } else if !Self.isPastGracePeriod(workload, title: target.title, restart: restart, attempt) {
        self = .running
      }
    }
  }

  /// A workload's status leaves out pods that are shutting down. Nil if the operator may not list pods.
  private static func hasEndingPods(_ workload: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> Bool? {
    do throws(Interruption) {
      return try attempt.list(.pod, namespace: workload.name.namespace, selector: workload.podSelector).contains {
        $0.isBeingDeleted && $0.status["phase"] != "Succeeded" && $0.status["phase"] != "Failed"
      }
    } catch {
      guard case .kubernetes(let failure) = error, failure.status == 403 else { throw error }
      return nil
    }
  }

  /// The time counts from when this operator first saw the rollout complete.
  private static func isPastGracePeriod(
    _ workload: KubernetesObject, title: String, restart: String, _ attempt: Attempt
  )
    -> Bool
  {
    let seen = attempt.memory.rollouts[title].flatMap { $0.restart == restart ? $0.since : nil }
    let since = min(seen ?? attempt.now, attempt.now)
    attempt.memory.rollouts[title] = (restart, since)
    let period = workload.spec["template"]?["spec"]?["terminationGracePeriodSeconds"]?.int64Value ?? gracePeriod
    return attempt.now.seconds - since.seconds > period
  }
}

extension KubernetesObject {
  /// Selects at least the pods of a workload. Empty if it names no labels.
  package var podSelector: String {
    (spec["selector"]?["matchLabels"]?.objectValue?.members ?? [])
      .compactMap { label in label.value.stringValue.map { "\(label.name)=\($0)" } }.joined(separator: ",")
  }
}
