import ClusterFixture
import ExternalSecrets
import JSONText
import KubernetesClient
import Primitives
import ResourceDefinitions
import Testing
import VaultSecrets
import WorkloadStatus

@Suite struct ClusterStatusTests {
  private let cluster = SimulatedCluster()

  @discardableResult
  private func add(
    _ type: ResourceType, _ name: String, _ spec: String, agent: JSONObject = [:], status: String = "{}"
  ) throws -> KubernetesObject {
    var object = KubernetesObject(type, ObjectName(namespace: "shop", name: name))
    object["spec"] = .object(parsed(spec))
    if !agent.isEmpty {
      let all = [("agent-inject", JSONValue.string("true"))] + agent.members.map { ($0.name, $0.value) }
      object.metadata["annotations"] = .object(JSONObject(all.map { ("vault.hashicorp.com/" + $0.0, $0.1) }))
    }
    object = try cluster.create(type, object)
    object["status"] = .object(parsed(status))
    return try cluster.replace(type, object, subresource: "status")
  }

  private func users(_ path: String) throws -> [String] {
    try ClusterWorkloads(cluster, namespace: nil).users(of: path).map {
      "\($0.workload) \($0.source) \($0.path ?? "?")"
    }
  }

  @Test(arguments: [
    #"{"containers": [{"envFrom": [{"secretRef": {"name": "login"}}]}]}"#,
    #"{"initContainers": [{"env": [{"valueFrom": {"secretKeyRef": {"name": "login"}}}]}]}"#,
    #"{"volumes": [{"name": "a", "secret": {"secretName": "login"}}]}"#,
    #"{"volumes": [{"projected": {"sources": [{"secret": {"name": "login"}}]}}]}"#,
    #"{"imagePullSecrets": [{"name": "login"}]}"#,
  ])
  func aWorkloadWithoutPodsUsesItsSecrets(pod: String) throws {
    try add(
      .vaultStaticSecret, "db",
      #"{"type": "kv-v2", "mount": "team/kv", "path": "shop/db", "destination": {"name": "login"}}"#)
    #expect(try users("team/kv/shop/db") == [" VaultStaticSecret/db team/kv/data/shop/db"])
    try add(.deployment, "web", #"{"template": {"spec": \#(pod)}}"#)
    for path in ["team/kv/shop/db", "team/kv/data/shop/db", "team/kv/shop/", "team/"] {
      #expect(try users(path) == ["Deployment/web VaultStaticSecret/db team/kv/data/shop/db"], "\(path)")
    }
    for path in ["team/kv/shop/d", "team/kv/shop", "team/kv/shop/db/x", "team/kv/sho/"] {
      #expect(try users(path) == [], "\(path)")
    }
  }

  @Test func searchesAndUnknownPathsCount() throws {
    try add(
      .secretStore, "vault",
      #"{"provider": {"vault": {"server": "s", "path": "kv", "auth": {"kubernetes": {"role": "r"}}}}}"#)
    try add(.secretStore, "cloud", #"{"provider": {"aws": {}}}"#)
    for store in ["vault", "cloud", "absent"] {
      try add(
        .externalSecret, store,
        #"{"secretStoreRef": {"name": "\#(store)"}, "dataFrom": [{"find": {"path": "shop", "name": {"regexp": "."}}}]}"#
      )
    }
    try add(.pod, "report", #"{"containers": []}"#, agent: ["agent-inject-template-file-a": "/a.tpl"])
    #expect(
      try users("kv/shop/db").sorted()
        == [" ExternalSecret/absent ?", " ExternalSecret/vault kv/data/shop/*", "Pod/report agent ?"])
  }

  @Test func aPodHasTheStateOfItsAgent() throws {
    let (spec, agent) = (
      #"{"initContainers": [{"name": "vault-agent"}]}"#, ["agent-inject-secret-a": "kv/a"] as JSONObject
    )
    func status(_ members: String) -> String { #"{"initContainerStatuses": [{"name": "vault-agent", \#(members)}]}"# }
    try add(.pod, "a", spec, agent: agent, status: status(#""ready": true"#))
    try add(.pod, "b", spec, agent: agent, status: status(#""lastState": {"terminated": {"message": "ended"}}"#))
    let waiting = try add(.pod, "c", spec, agent: agent, status: status(#""ready": false"#))
    try add(.pod, "d", #"{"containers": [{"name": "web"}]}"#, agent: agent)
    try add(.pod, "done", spec, agent: agent, status: #"{"phase": "Succeeded"}"#)
    var event = KubernetesObject(.event, ObjectName(namespace: "shop", name: "c.1"))
    event["type"] = "Warning"
    event["message"] = "refused"
    event["involvedObject"] = ["uid": .string(waiting.uid)]
    _ = try cluster.create(.event, event)
    let entries = try ClusterWorkloads(cluster, namespace: "shop").entries
    #expect(
      entries.map { "\($0.name.name) \($0.state.rawValue) \($0.cause.prefix(7))" }.sorted()
        == ["a Ready ", "b NotReady ended", "c NotReady refused", "d NoAgent the pod"])
  }

  private func renew(_ namespace: String, at seconds: Int64, serving namespaces: [String]? = nil) throws {
    var lease = KubernetesObject(.lease, ObjectName(namespace: namespace, name: "coffer-operator"))
    lease["spec"] = ["renewTime": .string(Timestamp(seconds: seconds).rfc3339)]
    if let namespaces { lease.annotations = OperatorLease.annotations(namespaces: namespaces, families: [.vso]) }
    try? cluster.delete(.lease, lease.name)
    try cluster.create(.lease, lease)
  }

  @Test func withoutItsOperatorAResourceIsNotShownAsReady() throws {
    let ready = #"{"conditions": [{"type": "Ready", "status": "True"}]}"#
    try add(.vaultStaticSecret, "db", #"{"destination": {"name": "a"}}"#, status: ready)
    func state(meanwhile: @escaping () throws -> Void = {}) throws -> StatusEntry.State? {
      try ClusterWorkloads(cluster, namespace: "shop", now: Timestamp(seconds: 100)) { _ in try? meanwhile() }
        .entries.first?.state
    }
    #expect(try state() == .ready)
    try renew("coffer", at: 55)
    #expect(try state() == .ready)
    try renew("coffer", at: 50)
    #expect(try state() == .unknown)
    // Only the caller's clock is ahead.
    #expect(try state { try renew("coffer", at: 52) } == .ready)
    try renew("second", at: 99, serving: ["web"])
    #expect(try state() == .unknown)
    try renew("second", at: 99, serving: ["shop"])
    #expect(try state() == .ready)
    try cluster.delete(.lease, ObjectName(namespace: "second", name: "coffer-operator"))
    try renew("coffer", at: 50, serving: ["web"])
    #expect(try state() == .ready)
    try renew("coffer", at: 50, serving: [])
    #expect(try state() == .unknown)
    try add(.pod, "vso-1", #"{"containers": [{"image": "hashicorp/vault-secrets-operator:1.4.1"}]}"#, status: ready)
    #expect(try state() == .ready)
  }

  @Test func aWorkloadThatTheInjectorBlocksIsListed() throws {
    let template =
      #"{"template": {"metadata": {"annotations": {"vault.hashicorp.com/agent-inject": "true"}}, "spec": {}}}"#
    let failure = #"{"conditions": [{"type": "ReplicaFailure", "status": "True", "message": "no webhook"}]}"#
    try add(.deployment, "a", template, status: failure)
    let set = try add(.statefulSet, "b", template)
    try add(.statefulSet, "starting", template)
    try add(.deployment, "without-agent", #"{"template": {}}"#, status: failure)
    var event = KubernetesObject(.event, ObjectName(namespace: "shop", name: "b.1"))
    event["reason"] = "FailedCreate"
    event["message"] = "no webhook"
    event["involvedObject"] = ["uid": .string(set.uid)]
    try cluster.create(.event, event)
    #expect(
      try ClusterWorkloads(cluster, namespace: nil).entries.map { "\($0.name.name) \($0.state.rawValue): \($0.cause)" }
        == ["a", "b"].map { "\($0) NotReady: it cannot create a pod: no webhook" })
  }

  @Test(arguments: [(3, 70, false), (3, 90, true), (25, 300, false), (25, 370, true)])
  func anAgentHasRecoveredWhenItsEventIsOverdue(count: Int64, age: Int64, isReady: Bool) throws {
    let pod = try add(
      .pod, "a", #"{"initContainers": [{"name": "vault-agent"}]}"#, agent: ["agent-inject-secret-a": "kv/a"],
      status: #"{"initContainerStatuses": [{"name": "vault-agent", "ready": true}]}"#)
    var event = KubernetesObject(.event, ObjectName(namespace: "shop", name: "a.1"))
    event["reason"] = "Unhealthy"
    event["message"] = "Liveness probe failed: sealed"
    event["count"] = .int(count)
    event["lastTimestamp"] = .string(Timestamp(seconds: 1000 - age).rfc3339)
    event["involvedObject"] = ["uid": .string(pod.uid), "fieldPath": "spec.initContainers{vault-agent}"]
    try cluster.create(.event, event)
    let status = try ClusterWorkloads(cluster, namespace: nil, now: Timestamp(seconds: 1000))
    #expect(status.entries.map(\.state) == [isReady ? .ready : .notReady])
  }

  @Test func resourcesThatWaitForAnOperatorNameItsPod() throws {
    let ready = #"{"conditions": [{"type": "Ready", "status": "True"}]}"#
    for (name, writer) in [("ours", "coffer"), ("theirs", "vault-secrets-operator")] {
      let object = try add(.vaultStaticSecret, name, #"{"destination": {"name": "a"}}"#, status: ready)
      let manager: JSONValue = [
        "manager": .string(writer), "time": "2027-01-01T00:00:00Z", "fieldsV1": ["f:status": [:]],
      ]
      try cluster.patch(.vaultStaticSecret, object.name, ["metadata": ["managedFields": [manager]]])
    }
    try add(.vaultStaticSecret, "new", #"{"destination": {"name": "b"}}"#)
    let pod = try add(.pod, "vso-1", #"{"containers": [{"image": "hashicorp/vault-secrets-operator:1.4.1"}]}"#)
    var observer = DeliveryObserver()
    func waiting() throws -> [[String]] {
      let lists = try [nil, "shop"].map { try ClusterWorkloads(cluster, namespace: $0).entries }
      let failing = try observer.observe(cluster, ownNamespace: "coffer", now: Timestamp(seconds: 0)).failing
      return (lists + [failing]).map { entries in
        entries.filter { $0.state == .notReady && $0.cause.contains("pod shop/vso-1") }.map(\.name.name).sorted(by: <)
      }
    }
    #expect(try waiting() == Array(repeating: ["new", "theirs"], count: 3))
    try cluster.patch(.pod, pod.name, ["status": .object(parsed(ready))], subresource: "status")
    #expect(try waiting() == [[], [], []])
  }
}
