import ClusterFixture
import JSONText
import KubernetesClient
import Primitives
import Testing

@testable import SelfInitialization

@Suite struct ClusterTracesTests {
  private static let claim = ResourceType(
    group: "", version: "v1", kind: "PersistentVolumeClaim", plural: "persistentvolumeclaims")

  private let cluster = SimulatedCluster()

  private func addClaim(_ name: String, chart: String = "coffer", in namespace: String = "a", isMarked: Bool = false)
    throws
  {
    var claim = KubernetesObject(Self.claim, ObjectName(namespace: namespace, name: name))
    claim.labels = ["component": "server", "app.kubernetes.io/name": chart]
    if isMarked { claim.annotations = ["coffer.dev/server": "true"] }
    _ = try cluster.create(Self.claim, claim)
  }

  private func abandonedClaims() throws -> [String] {
    try ClusterTraces(cluster, record: nil, claims: ObjectName(namespace: "a", name: "data-coffer-"), nodes: 3)
      .earlierClusters().abandonedClaims
  }

  @Test func onlyCoffersDataOfAnotherNameInThisNamespaceCounts() throws {
    for name in ["data-coffer-0", "audit-lab-0", "data-lab", "data-lab-x", "data-lab-1", "data-coffer-2-0"] {
      try addClaim(name)
    }
    try addClaim("data-vault-0", chart: "vault")
    try addClaim("data-renamed-0", chart: "vault", isMarked: true)
    try addClaim("data-far-0", in: "b")
    #expect(try abandonedClaims() == ["data-coffer-2-0", "data-lab-1", "data-renamed-0"])
  }

  @Test func claimsCountOnceTheirStatefulSetIsBeingDeleted() throws {
    try addClaim("data-lab-0")
    let name = ObjectName(namespace: "a", name: "lab")
    _ = try cluster.create(.statefulSet, KubernetesObject(.statefulSet, name))
    try cluster.patch(.statefulSet, name, ["metadata": ["finalizers": ["foregroundDeletion"]]])
    #expect(try abandonedClaims().isEmpty)
    try cluster.delete(.statefulSet, name)
    #expect(cluster.object(.statefulSet, name)?.isBeingDeleted == true)
    #expect(try abandonedClaims() == ["data-lab-0"])
  }
}
