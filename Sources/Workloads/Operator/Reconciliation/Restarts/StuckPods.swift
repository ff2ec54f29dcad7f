internal import JSONText
internal import KubernetesClient
internal import Primitives

/// Lets the rollout of a StatefulSet go on. Kubernetes replaces none of its pods while one is unready, and a pod with a
/// dead credential never becomes ready again. Such a pod serves nobody, so it is evicted.
struct StuckPods {
  /// How long the next eviction waits for the successor of the last one. The pods of a clustered application may only
  /// become ready together.
  private static let startTimeout: TimeSpan = .minutes(5)

  let target: RestartTarget
  let statefulSet: KubernetesObject
  let secret: DeliveredSecret
  let attempt: Attempt

  /// Evicts at most one pod.
  /// - Returns: why it could not; nil if it has, or if none is due.
  func evictNext(of outdated: [OutdatedPod]) throws(Interruption) -> String? {
    let strategy = statefulSet.spec["updateStrategy"]
    guard target.kind == "StatefulSet", strategy?["type"] != "OnDelete" else { return nil }
    let first = statefulSet.spec["ordinals"]?["start"]?.int64Value ?? 0
    let partition = strategy?["rollingUpdate"]?["partition"]?.int64Value ?? 0
    let stuck = outdated.compactMap { outdated -> (number: Int64, pod: SecretConsumer)? in
      let pod = outdated.pod
      guard let dead = outdated.dead, !pod.isReady, let number = number(of: pod.name.name), number >= first,
        number - first >= partition, secret.record.evictions[pod.name.name].map({ $0 < dead.time }) ?? true
      else { return nil }
      return (number, pod)
    }
    guard let pod = stuck.min(by: { $0.number < $1.number })?.pod, try !awaitsSuccessor(except: pod) else { return nil }
    do throws(Interruption) { try attempt.evict(pod) } catch {
      guard case .kubernetes(let failure) = error, [403, 429].contains(failure.status) else { throw error }
      let cure =
        failure.status == 403
        ? "the operator needs the right to create pods/eviction"
        : "its PodDisruptionBudget refuses that. Give the budget unhealthyPodEvictionPolicy: AlwaysAllow"
      let obstacle = "the pod \(pod.name.name) is unready with a dead credential, and was not evicted: \(cure)"
      try attempt.report(ObjectEvent(isWarning: true, reason: "EvictionRefused", message: obstacle))
      return obstacle
    }
    secret.noteEviction(of: pod.name)
    let message = "evicted the pod \(pod.name.name), which was unready with a dead credential"
    try attempt.report(ObjectEvent(reason: "PodEvicted", message: message))
    return nil
  }

  private func number(of pod: String) -> Int64? { pod.after(prefix: target.name.name + "-").flatMap { Int64($0) } }

  private func awaitsSuccessor(except stuck: SecretConsumer) throws(Interruption) -> Bool {
    let consumers = try secret.consumers() ?? []
    return secret.record.evictions.contains { name, time in
      number(of: name) != nil && name != stuck.name.name && attempt.now < time + Self.startTimeout
        && !consumers.contains { $0.name.name == name && $0.isReady }
    }
  }
}
