import ClusterFixture
import JSONText
import KubernetesClient
import Primitives
import Reconciliation

@testable import KubernetesOperator

/// A model of the Kubernetes API server as one operator process sees it, with failures, refusals and delayed watches.
final class ModelAPIServer: KubernetesAPI, WatchSource, EventSink, @unchecked Sendable {
  // `Sendable` is unchecked because `Lockstep` lets only one thread run at a time.
  private struct Running: RunningWatch { func stop() {} }

  private let cluster: SimulatedCluster
  private let random: RandomSource
  private var watches: [(scope: WatchScope, receive: (WatchEvent) -> Void)] = []
  var isAlive = true
  /// The percentage of requests that fail. Half of the failed writes take effect anyway.
  var failureRate: UInt64 = 0
  /// Whether a simulated admission webhook refuses writes of the applications' Secrets.
  var refusesSecrets = false
  var holdsWatches = false
  var refusesPods = false
  /// The number of further writes after which the operator process dies. Nil for no limit.
  var writesLeft: Int?
  var died: () -> Void = {}
  var wrote: (ResourceType, KubernetesObject) -> Void = { _, _ in }

  init(_ cluster: SimulatedCluster, _ random: RandomSource) {
    self.cluster = cluster
    self.random = random
  }

  func record(_ event: ObjectEvent, for object: KubernetesObject) {}

  func watch(
    _ scope: WatchScope, failed: @escaping @Sendable (KubernetesError) -> Void,
    receive: @escaping @Sendable (WatchEvent) -> Void
  ) throws(KubernetesError) -> any RunningWatch {
    _ = cluster.takeChanges()
    watches.append((scope, receive))
    receive(.replaced(cluster.objects(scope.type).filter(scope.contains)))
    return Running()
  }

  /// Delivers the queued changes of objects to the operator's watches, and returns whether there were any.
  func deliver() -> Bool {
    let changes = holdsWatches ? [] : cluster.takeChanges()
    for change in changes {
      switch change.event {
      case .changed(let object), .deleted(let object):
        for watch in watches where watch.scope.type == change.type && watch.scope.contains(object) {
          watch.receive(change.event)
        }
      case .replaced: break
      }
    }
    return !changes.isEmpty
  }

  func disconnect() { (isAlive, watches, died, wrote) = (false, [], {}, { _, _ in }) }

  // MARK: Requests

  private func mayFail(_ rate: UInt64) throws(KubernetesError) {
    if !isAlive || random.below(100) < rate { throw KubernetesError(status: 500, "a failure") }
  }

  private func write(
    _ type: ResourceType, _ body: () throws(KubernetesError) -> KubernetesObject
  ) throws(KubernetesError) -> KubernetesObject {
    try mayFail(failureRate / 2)
    let object = try body()
    wrote(type, object)
    writesLeft = writesLeft.map { $0 - 1 }
    if writesLeft == 0 { died() }
    try mayFail(failureRate / 2)
    return object
  }

  private func admit(_ type: ResourceType, _ object: KubernetesObject, isNew: Bool) throws(KubernetesError) {
    guard type == .secret, object.name.namespace != "operator" else { return }
    if refusesSecrets { throw KubernetesError(status: 403, "a webhook refuses it") }
    let old = isNew ? nil : cluster.object(type, object.name)
    let isFrozen = old?["immutable"] == true && old?["data"] != object["data"]
    if isFrozen || (object["type"] == "kubernetes.io/tls" && object["data"]?["tls.crt"] == nil) {
      throw KubernetesError(status: 422, reason: "Invalid", "the Secret is invalid")
    }
  }

  func get(_ type: ResourceType, _ name: ObjectName) throws(KubernetesError) -> KubernetesObject? {
    try mayFail(failureRate)
    return cluster.object(type, name)
  }

  func list(
    _ type: ResourceType, namespace: String?, selector: String
  ) throws(KubernetesError) -> (objects: [KubernetesObject], resourceVersion: String) {
    if type == .pod, refusesPods { throw KubernetesError(status: 403, "the operator may not list pods") }
    return try cluster.list(type, namespace: namespace, selector: selector)
  }

  func create(_ type: ResourceType, _ object: KubernetesObject) throws(KubernetesError) -> KubernetesObject {
    try admit(type, object, isNew: true)
    return try write(type) { () throws(KubernetesError) in try cluster.create(type, object) }
  }

  func replace(
    _ type: ResourceType, _ object: KubernetesObject, subresource: String
  ) throws(KubernetesError) -> KubernetesObject {
    try admit(type, object, isNew: false)
    return try write(type) { () throws(KubernetesError) in try cluster.replace(type, object, subresource: subresource) }
  }

  func patch(
    _ type: ResourceType, _ name: ObjectName, _ patch: KubernetesPatch, subresource: String
  ) throws(KubernetesError) -> KubernetesObject {
    try write(type) { () throws(KubernetesError) in try cluster.patch(type, name, patch, subresource: subresource) }
  }

  func delete(_ type: ResourceType, _ name: ObjectName, uid: String, resourceVersion: String) throws(KubernetesError) {
    try mayFail(failureRate)
    try cluster.delete(type, name, uid: uid)
  }

  func evict(_ pod: KubernetesObject) throws(KubernetesError) { try cluster.evict(pod) }

  func token(_ account: ObjectName, audiences: [String], lifetime: TimeSpan) throws(KubernetesError) -> AccountToken {
    try cluster.token(account, audiences: audiences, lifetime: lifetime)
  }
}
