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
    try ClusterStatus(cluster, namespace: nil).users(of: path).map { "\($0.workload) \($0.source) \($0.path ?? "?")" }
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
    let entries = try ClusterStatus(cluster, namespace: "shop").entries
    #expect(
      entries.map { "\($0.name.name) \($0.state.rawValue) \($0.cause.prefix(7))" }.sorted()
        == ["a Ready ", "b NotReady ended", "c NotReady refused", "d NoAgent the pod"])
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
      let lists = try [nil, "shop"].map { try ClusterStatus(cluster, namespace: $0).entries }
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
