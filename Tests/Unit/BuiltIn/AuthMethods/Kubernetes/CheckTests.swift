import EngineAPI
import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import Testing

@testable import KubernetesMethod

struct CheckTests {
  private func check(_ mount: MountedKubernetes, _ fields: JSONObject = [:]) throws -> StringMap<[String]> {
    try #require(try mount.call(.update, "config/check", fields).findings)
  }

  private func reachable() throws -> TestCluster {
    let cluster = try TestCluster()
    let date = [(name: "Date", value: "Tue, 14 Nov 2023 22:13:18 GMT")]
    cluster.respond("/version", OutboundResponse(status: 200, headers: date))
    return cluster
  }

  @Test func aGoodConnectionHasNoFailures() throws {
    let cluster = try reachable()
    let mount = try MountedKubernetes(cluster.http, configuration: ["token_reviewer_jwt": "reviewer"])
    #expect(
      try check(mount) == [
        "API server": ["ok", "responds, and its certificate is trusted"], "clock": ["ok", "2 s"],
        "reviewer": ["ok", "allowed"],
      ])
  }

  @Test func eachBrokenLinkIsNamed() throws {
    let cluster = try reachable()
    let mount = try MountedKubernetes(cluster.http, configuration: ["token_reviewer_jwt": "reviewer"])
    mount.step(.minutes(2))
    cluster.respond(TestCluster.reviews, .json("{}", status: 403))
    var findings = try check(mount)
    #expect(findings["clock"] == ["failed", "122 s"])
    #expect(
      findings["reviewer"] == ["failed", "not allowed: the ServiceAccount needs the ClusterRole system:auth-delegator"])
    cluster.failure.withLock { $0 = HTTPClientError(.tls, "details") }
    findings = try check(mount)
    #expect(
      findings == [
        "API server": [
          "failed", "no trusted TLS connection to the Kubernetes API server: check kubernetes_ca_cert",
        ]
      ])
  }

  @Test func aTokenIsComparedWithTheRole() throws {
    let cluster = try reachable()
    let mount = try MountedKubernetes(cluster.http)
    let good = try cluster.token()
    #expect(try check(mount, ["role": "app", "jwt": .string(good)]).values.allSatisfy { $0.first == "ok" })

    var claims = TestCluster.claims(namespace: "shop", name: "cart")
    claims["aud"] = ["other"]
    claims["exp"] = 1
    let token = try cluster.token(claims)
    let findings = try check(mount, ["role": "app", "jwt": .string(token)])
    #expect(findings["ServiceAccount"] == ["failed", "cart"])
    #expect(findings["namespace"] == ["failed", "shop"])
    #expect(findings["audience"] == ["failed", "other"])
    #expect(findings["times"]?.first == "failed")
    #expect(findings["review"] == ["failed", "the token belongs to system:serviceaccount:billing:default"])
    #expect(!findings.values.joined().contains { $0.firstRange(of: String(token.suffix(20))) != nil })
  }

  @Test func theIssuerIsComparedWithTheClusters() throws {
    let cluster = try reachable()
    try cluster.publish()
    let mount = try MountedKubernetes(
      cluster.http, configuration: ["local_validation": true, "issuer": "https://other"])
    let findings = try check(mount, ["role": "app", "jwt": .string(cluster.token())])
    #expect(findings["issuer"] == ["failed", TestCluster.issuer])
    #expect(findings["local validation"] == ["failed", "invalid issuer (iss) claim"])
    #expect(findings["reviewer"]?.first == "skipped")
  }

  @Test func aTokenNeedsAnExistingRole() throws {
    let mount = try MountedKubernetes(reachable().http)
    #expect(
      try mount.call(.update, "config/check", ["role": "none"])
        == TestResponse(status: 400, error: "invalid role name \"none\""))
    #expect(try mount.call(.update, "config/check", ["jwt": "x"]) == TestResponse(status: 400, error: "missing role"))
  }
}
