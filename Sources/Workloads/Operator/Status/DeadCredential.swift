internal import JSONText
package import KubernetesClient
package import Primitives
package import Reconciliation

/// A running container that has taken a lease's Secret at its start, although that lease has ended since.
package struct DeadCredential: Sendable, Equatable {
  package let pod: ObjectName
  package let container: String
  /// The lease had ended by this time.
  package let end: Timestamp
  private let hasController: Bool

  /// The one rule for dead credentials. Nil if the pod has none from this Secret, or if the record does not tell.
  package init?(in pod: KubernetesObject, from secret: String, _ record: ReplacedLeases, now: Timestamp) {
    if pod.isBeingDeleted { return nil }
    let statuses = ["containerStatuses", "initContainerStatuses"].flatMap { pod.status[$0]?.arrayValue ?? [] }
    for name in PodSecretUse(.object(pod.spec)).containers(startingWith: secret) {
      let text = statuses.first { $0["name"] == .string(name) }?["state"]?["running"]?["startedAt"]?.stringValue
      guard let reported = text.flatMap({ Timestamp(rfc3339: $0) }) else { continue }
      // The kubelet reads the Secret a moment before the start. Its clock may be behind the operator's, but no container
      // is older than its pod, or than the restart that has made the pod.
      let earliest = [pod.creationTime, RestartTarget.restart(thatMade: pod)].compactMap(\.self)
      let start = earliest.reduce(reported - .seconds(1), max)
      guard let lease = record.all.first(where: { $0.delivery.contains(start) && $0.end <= now }) else { continue }
      self.pod = pod.name
      container = name
      end = lease.end
      hasController = pod.owners.contains { $0["controller"] == true }
      return
    }
    return nil
  }

  /// Replaces the pod. A rollout would not do that while the pod or its successor is not ready.
  package var command: String {
    let kubectl = "kubectl -n \(pod.namespace)"
    return hasController
      ? "\(kubectl) delete pod \(pod.name)" : "\(kubectl) get pod \(pod.name) -o yaml | kubectl replace --force -f -"
  }

  package var text: String { "the pod \(pod.name) still has a credential whose lease has ended: run \(command)" }

  /// For places with little room.
  package static func summary(of all: [DeadCredential]) -> String {
    (all.prefix(3).map(\.text) + (all.count > 3 ? ["\(all.count - 3) more pods have one"] : [])).joined(separator: "; ")
  }
}
