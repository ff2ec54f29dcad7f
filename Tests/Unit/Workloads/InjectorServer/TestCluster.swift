import ClusterFixture
import Injector
import InjectorServer
import JSONText
import KubernetesClient
import Primitives

/// A simulated cluster behind the protocols that the injector uses.
final class TestCluster: KubernetesAPI, PodReplacement, @unchecked Sendable {
  // Unchecked because tests use it on one thread.
  let objects = SimulatedCluster()
  /// The types that the program has no right to.
  var forbidden: [ResourceType] = []
  var writes = 0
  var evicted: [String] = []
  /// What the webhooks do with new pods.
  var admission: (KubernetesObject) -> KubernetesObject = { $0 }
  var evictionError: KubernetesError?

  private func check(_ type: ResourceType) throws(KubernetesError) {
    if forbidden.contains(type) { throw KubernetesError(status: 403, reason: "Forbidden", "no right") }
  }

  func get(_ type: ResourceType, _ name: ObjectName) throws(KubernetesError) -> KubernetesObject? {
    try check(type)
    return objects.object(type, name)
  }

  func list(
    _ type: ResourceType, namespace: String?, selector: String
  ) throws(KubernetesError) -> (objects: [KubernetesObject], resourceVersion: String) {
    try check(type)
    return (objects.objects(type).filter { namespace == nil || $0.name.namespace == namespace }, "1")
  }

  func create(_ type: ResourceType, _ object: KubernetesObject) throws(KubernetesError) -> KubernetesObject {
    try check(type)
    writes += 1
    return try objects.create(type, object)
  }

  func replace(
    _ type: ResourceType, _ object: KubernetesObject, subresource: String
  ) throws(KubernetesError) -> KubernetesObject {
    try check(type)
    writes += 1
    return try objects.replace(type, object)
  }

  /// Only the patches of the webhook's configuration.
  func patch(
    _ type: ResourceType, _ name: ObjectName, _ patch: KubernetesPatch, subresource: String
  ) throws(KubernetesError) -> KubernetesObject {
    guard case .json(let operations) = patch, var object = objects.object(type, name) else {
      throw KubernetesError(status: 422, "unexpected patch")
    }
    writes += 1
    var webhooks = object["webhooks"]?.arrayValue ?? []
    for (index, operation) in operations.enumerated() where operation["op"] == "add" {
      let place = index / 2
      guard operation["path"]?.stringValue == "/webhooks/\(place)/clientConfig/caBundle",
        var webhook = webhooks[place].objectValue, var client = webhook["clientConfig"]?.objectValue
      else { throw KubernetesError(status: 422, "unexpected path") }
      client["caBundle"] = operation["value"]
      webhook["clientConfig"] = .object(client)
      webhooks[place] = .object(webhook)
    }
    object["webhooks"] = .array(webhooks)
    return try objects.replace(type, object)
  }

  func delete(
    _ type: ResourceType, _ name: ObjectName, uid: String, resourceVersion: String
  ) throws(KubernetesError) { try objects.delete(type, name, uid: uid) }

  func token(
    _ account: ObjectName, audiences: [String], lifetime: TimeSpan
  ) throws(KubernetesError) -> AccountToken { throw KubernetesError(status: 403, "no right") }

  func dryRun(creating pod: KubernetesObject) throws(KubernetesError) -> KubernetesObject { admission(pod) }

  func evict(_ pod: KubernetesObject) throws(KubernetesError) {
    if let evictionError { throw evictionError }
    evicted.append(pod.name.name)
  }
}
