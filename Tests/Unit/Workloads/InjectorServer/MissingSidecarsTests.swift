import JSONText
import KubernetesClient
import Primitives
import Testing

@testable import InjectorServer

@Suite struct MissingSidecarsTests {
  private let cluster = TestCluster()

  private func add(
    _ name: String, owner: String = "ReplicaSet", controller: String = "", annotations: StringMap<String> = [:]
  ) throws {
    var pod = KubernetesObject(.pod, ObjectName(namespace: "shop", name: name))
    pod.annotations = annotations.isEmpty ? ["vault.hashicorp.com/agent-inject": "true"] : annotations
    pod.metadata["ownerReferences"] = [
      ["kind": .string(owner), "uid": .string(controller.isEmpty ? name : controller), "controller": true]
    ]
    pod["spec"] = ["containers": [["name": "app"]], "nodeName": "n"]
    try cluster.objects.create(.pod, pod)
    pod["status"] = ["phase": "Running"]
    try cluster.objects.replace(.pod, pod, subresource: "status")
  }

  private func injected(_ pod: KubernetesObject) -> KubernetesObject {
    var pod = pod
    pod.annotations["vault.hashicorp.com/agent-inject-status"] = "injected"
    return pod
  }

  @Test func reportsPodsWithoutAgent() throws {
    try add("a")
    try add("b", annotations: ["vault.hashicorp.com/agent-inject": "false"])
    try add(
      "c",
      annotations: [
        "vault.hashicorp.com/agent-inject": "true", "vault.hashicorp.com/agent-inject-status": "injected",
      ])
    let found = try MissingSidecars(cluster).check(namespace: nil)
    #expect(found.map(\.pod) == [ObjectName(namespace: "shop", name: "a")])
    #expect(found.map(\.action) == [.reported])
    #expect(cluster.evicted == [])
  }

  @Test func replacesOnePodOfEachController() throws {
    cluster.admission = injected
    try add("a1", controller: "a")
    try add("a2", controller: "a")
    try add("job", owner: "Job")
    try add("set", owner: "StatefulSet")
    let found = try MissingSidecars(cluster, replacement: cluster).check(namespace: "shop")
    #expect(cluster.evicted == ["a1", "set"])
    #expect(found.map(\.action).filter { $0 == .evicted }.count == 2 && found.count == 4)
  }

  @Test func keepsPodsThatWouldComeBackWithoutAgent() throws {
    try add("a")
    let found = try MissingSidecars(cluster, replacement: cluster).check(namespace: nil)
    #expect(found.map(\.action) == [.kept("a new pod would have no agent, either")])
    #expect(cluster.evicted == [])
  }

  @Test func respectsDisruptionBudgets() throws {
    cluster.admission = injected
    cluster.evictionError = KubernetesError(status: 429, "budget")
    try add("a")
    let found = try MissingSidecars(cluster, replacement: cluster).check(namespace: nil)
    #expect(found.map(\.action) == [.kept("its PodDisruptionBudget does not allow it now")])
  }
}
