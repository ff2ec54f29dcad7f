internal import JSONText
package import KubernetesClient
package import Primitives
package import Reconciliation

/// A resource of the operator, a pod with an agent, or a workload that cannot get such a pod.
package struct StatusEntry: Sendable {
  package enum State: String, Sendable {
    case ready = "Ready"
    case notReady = "NotReady"
    /// Its Secret may have values that the server has lost.
    case frozen = "Held"
    /// No operator has looked at it or still does, it waits for its store, or its pods cannot be seen.
    case unknown = "Unknown"
    /// The pod asks for an agent, and started without one.
    case noAgent = "NoAgent"
  }

  package let kind: String
  package let name: ObjectName
  package let created: Timestamp?
  let uid: String
  package internal(set) var state: State
  /// Its secrets are polled, because their watch is down.
  package let isWatchDown: Bool
  /// Whether its status shows that it has worked at some time.
  let hasDelivered: Bool
  /// Coffer leaves it to an original operator that has no ready pod.
  package internal(set) var awaitsOperator: Bool = false
  /// Why it is not ready, or what to do about its watch.
  package internal(set) var cause = ""
  package internal(set) var secrets = UsedSecrets()
  /// Those with which it logs in, as far as the manifests tell.
  var roles: [LoginRole] = []
  /// Those of `roles` for which it uses the operator's own identity.
  var ownIdentityRoles: [LoginRole] = []
  /// Whether it is a ClusterSecretStore whose conditions keep its role for some namespaces.
  var reservesRoles: Bool = false
  var usesDefaultAuth: Bool = false
  /// The Secret that it writes.
  package internal(set) var target: String?
  /// That use this Secret, or that own the pod, as `Kind/name`.
  package internal(set) var workloads: [String] = []
  package internal(set) var hasAgent: Bool = false
  /// The pods that have started with older values of its Secret.
  package internal(set) var outdatedPods: [OutdatedPod] = []
  let restarts: DeclaredRestarts
  package let replacedValues: ReplacedValues

  /// Says what to do, if the workloads were not restarted for the last change of the Secret.
  package var restartFailure: String? {
    restarts.failure.map { "its workloads keep the old Secret (\($0)): correct the restart targets, or the workload" }
  }

  init(_ type: ResourceType, _ object: KubernetesObject, _ state: State) {
    kind = type.kind
    name = object.name
    created = object.creationTime
    uid = object.uid
    self.state = state
    hasDelivered = ["refreshTime", "secretMAC", "lastRenewalTime", "serialNumber"].contains { name in
      object.status[name].map { ![.null, "", 0].contains($0) } == true
    }
    isWatchDown = object.annotations[PollingReporter.annotation] != nil
    restarts = DeclaredRestarts(of: object)
    replacedValues = ReplacedValues(of: object)
  }

  /// The pods whose older value no longer works.
  package var deadPods: [OutdatedPod] { outdatedPods.filter { $0.dead != nil } }

  func endedValues(now: Timestamp) -> [ReplacedValue] { replacedValues.all.filter { $0.hasEnded(at: now) } }

  /// - Parameter pod: of its namespace.
  func outdated(_ pod: KubernetesObject, now: Timestamp) -> OutdatedPod? {
    target.flatMap { SecretConsumer(pod, of: $0) }.flatMap { OutdatedPod($0, replacedValues, now: now) }
  }
}

/// A workload that gets a secret of the server, or a resource that delivers it to no workload.
package struct SecretUser: Sendable, Equatable {
  package let namespace: String
  /// As `Kind/name`; empty if no workload refers to the Secret.
  package let workload: String
  /// `agent`, or the resource as `Kind/name`.
  package let source: String
  /// Nil if some of its paths are not known, so that it may get the secret.
  package let path: String?
}
