import JSONText
import KubernetesClient
import Primitives
import SecretMemory
import Testing

@Suite(.enabled(if: Cluster.isThere))
struct ClientTests {
  private let client: APIServerClient
  private let namespace: String

  init() throws {
    client = try Cluster.client()
    namespace = try Cluster.namespace(client)
  }

  private func name(_ name: String) -> ObjectName { ObjectName(namespace: namespace, name: name) }

  @Test func changesObjectsOnlyAsTheyWere() throws {
    #expect(try client.get(.secret, name("web")) == nil)
    var first = try client.create(.secret, .secret(namespace, "web"))
    let exists = try refusal { try client.create(.secret, .secret(namespace, "web")) }
    #expect(exists.isAlreadyExists && !exists.isConflict)

    first.labels["a"] = "1"
    let second = try client.replace(.secret, first, subresource: "")
    #expect(second.labels["a"] == "1")
    let conflict = try refusal { try client.replace(.secret, first, subresource: "") }
    #expect(conflict.isConflict)

    let merged = try client.patch(.secret, name("web"), .merge(["metadata": ["labels": ["a": nil]]]), subresource: "")
    #expect(merged.labels.isEmpty)
    let patched = try client.patch(
      .secret, name("web"), .json([["op": "add", "path": "/data/more", "value": "MQ=="]]), subresource: "")
    #expect(patched["data"]?["more"] == "MQ==")
    let apply: JSONObject = ["apiVersion": "v1", "kind": "Secret", "data": ["third": "MQ=="]]
    let applied = try client.patch(
      .secret, name("web"), .apply(apply, fieldManager: "test", force: true), subresource: "")
    #expect(applied["data"]?.objectValue?.count == 3)

    let other = try refusal {
      try client.delete(.secret, name("web"), uid: "other", resourceVersion: "")
    }
    #expect(other.isConflict)
    try client.delete(.secret, name("web"), uid: first.uid, resourceVersion: "")
    try client.delete(.secret, name("web"), uid: first.uid, resourceVersion: "")
    #expect(try client.get(.secret, name("web")) == nil)
  }

  @Test func aTypeThatDoesNotExistIsAnError() throws {
    let type = ResourceType(group: "example.com", version: "v1", kind: "Thing", plural: "things")
    let error = try refusal { _ = try client.get(type, name("a")) }
    #expect(error.isNotFound)
  }

  @Test func readsListsInPages() throws {
    for index in 0..<520 {
      _ = try client.create(.configMap, KubernetesObject(.configMap, name("map-\(index)")))
    }
    let (objects, version) = try client.list(.configMap, namespace: namespace, selector: "")
    #expect(StringSet(objects.map(\.name.name).filter { $0.hasPrefix("map-") }).count == 520)
    #expect(!version.isEmpty && objects.allSatisfy { $0.kind == "ConfigMap" })
  }

  @Test func requestsTokens() throws {
    _ = try client.create(.serviceAccount, KubernetesObject(.serviceAccount, name("web")))
    let token = try client.token(name("web"), audiences: ["vault"], lifetime: .minutes(10))
    #expect(token.token.count > 100 && token.expires > WallClock.system.now())
  }

  @Test func watchesMetadataOfLabelledSecrets() throws {
    _ = try client.create(.secret, .secret(namespace, "old", labels: ["app": "x"]))
    _ = try client.create(.secret, .secret(namespace, "foreign"))
    let reports = Reports()
    let scope = WatchScope(.secret, namespace: namespace, selector: "app=x", onlyMetadata: true)
    let watch = try client.watch(scope, failed: { reports.add("failed \($0)") }) { event in
      switch event {
      case .replaced(let objects): reports.add("replaced \(objects.map(\.name.name))")
      case .changed(let object): reports.add("changed \(object.name.name) \(object.kind) \(object["data"] == nil)")
      case .deleted(let object): reports.add("deleted \(object.name.name)")
      }
    }
    _ = reports.wait(for: #"replaced ["old"]"#)
    _ = try client.create(.secret, .secret(namespace, "new", labels: ["app": "x"]))
    _ = try client.create(.secret, .secret(namespace, "other"))
    try client.delete(.secret, name("old"), uid: "", resourceVersion: "")
    #expect(reports.wait(for: "deleted old") == [#"replaced ["old"]"#, "changed new Secret true", "deleted old"])
    watch.stop()
  }

  /// The lease lasts for 15 seconds; the second replica does not wait for that.
  @Test func theNextLeaderFollowsAtOnce() throws {
    let reports = Reports()
    let elections = ["a", "b"].map { LeaderElection(client, lease: name("leader"), identity: $0) }
    func start(_ index: Int) throws {
      try elections[index].start(failed: { reports.add("failed \($0)") }) { reports.add("\(index) \($0)") }
    }
    try start(0)
    #expect(reports.wait(for: "0 true") == ["0 true"])
    #expect(elections[0].timeLeft() > .zero && elections[1].timeLeft() == .zero)
    try start(1)
    elections[0].stop()
    #expect(reports.wait(for: "1 true") == ["0 true", "0 false", "1 true"])
    elections[1].stop()
    #expect(try client.get(.lease, name("leader"))?.spec["holderIdentity"] == "")
  }

  @Test func writesEvents() throws {
    let secret = try client.create(.secret, .secret(namespace, "web"))
    let reports = Reports()
    let recorder = EventRecorder(client, instance: "pod", failed: { reports.add("failed \($0)") })
    for _ in 0..<3 { recorder.record(.warning, reason: "Sealed", "the server is sealed", about: secret) }
    let events = try client.list(.event, namespace: namespace, selector: "").objects
    #expect(events.count == 1 && events.first?["reason"] == "Sealed")
    #expect(events.first?["involvedObject"]?["uid"]?.stringValue == secret.uid)
  }
}
