internal import JSONText
internal import KubernetesClient
internal import Primitives

/// The server's StatefulSet and its pods, and what an upgrade would do to their majority.
struct ServerRollout {
  enum Verdict {
    case safe
    /// Fewer pods would drop these members of the cluster.
    case dropsMembers([String])
    /// A rolling update would stop a healthy pod while another one is down.
    case losesMajority(stopped: String, down: String)
    /// As `losesMajority`, but the rollout before this one has taken the pods down, so only an upgrade repairs them.
    case corrects(down: String)
  }

  private let set: KubernetesObject
  /// By their numbers. Nil for a pod that does not exist.
  private let pods: [KubernetesObject?]

  /// Nil if there is no such StatefulSet.
  init?(_ api: any KubernetesAPI, _ name: ObjectName) throws(KubernetesError) {
    guard let set = try api.get(.statefulSet, name) else { return nil }
    var pods: [KubernetesObject?] = []
    for number in 0..<max(0, set.spec["replicas"]?.int64Value ?? 1) {
      pods.append(try api.get(.pod, ObjectName(namespace: name.namespace, name: "\(name.name)-\(number)")))
    }
    self.set = set
    self.pods = pods
  }

  var isDrill: Bool {
    let container = set.spec["template"]?["spec"]?["containers"]?.arrayValue?.first
    return container?["args"]?.arrayValue?.contains("-drill") == true
  }

  /// - Parameters:
  ///   - nodes: the number of pods afterwards, or 0 if it stays.
  ///   - checksum: of the new pods.
  func verdict(nodes: Int, checksum: String) -> Verdict {
    let kept = nodes > 0 ? min(pods.count, nodes) : pods.count
    let members = (kept..<pods.count).filter { number in
      pods[number]?.labels["coffer.dev/removed"] != "true" && pods[number]?.labels["vault-initialized"] != "false"
    }
    guard members.isEmpty else { return .dropsMembers(members.reversed().map(podName)) }
    guard set.spec["updateStrategy"]?["type"] != "OnDelete", set.annotations["coffer.dev/pods"] != checksum else {
      return .safe
    }
    // A rolling update of a StatefulSet begins with the highest ordinal, and ignores whether lower pods are ready.
    guard let healthy = (0..<kept).last(where: isReady) else { return .safe }
    let down = (0..<healthy).filter { !isReady($0) }
    guard let first = down.first else { return .safe }
    guard let unexplained = down.first(where: { !hasUnfinishedRevision($0) }) else {
      return .corrects(down: podName(first))
    }
    // A failed rollout that has cost the majority also makes the pods of the earlier revision unready.
    let hasMajority = 2 * (0..<kept).count(where: isReady) > kept
    if !hasMajority, (0..<kept).contains(where: { !isReady($0) && hasUnfinishedRevision($0) }) {
      return .corrects(down: podName(first))
    }
    return .losesMajority(stopped: podName(healthy), down: podName(unexplained))
  }

  private func podName(_ number: Int) -> String { "\(set.name.name)-\(number)" }

  private func isReady(_ number: Int) -> Bool {
    guard let pod = pods[number], !pod.isBeingDeleted else { return false }
    return pod.status["conditions"]?.arrayValue?.contains { $0["type"] == "Ready" && $0["status"] == "True" } == true
  }

  /// Whether the pod has another revision than the last one with which all pods were ready.
  private func hasUnfinishedRevision(_ number: Int) -> Bool {
    guard let revision = pods[number]?.labels["controller-revision-hash"],
      let finished = set.status["currentRevision"]?.stringValue
    else { return false }
    return revision != finished
  }
}
