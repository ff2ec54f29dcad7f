import Cryptography
import EngineAPI
import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import Testing

@testable import KubernetesMethod

private let denied = TestResponse(status: 403, error: "permission denied")
private let expired = TestResponse(status: 403, error: "invalid expiration time (exp) claim: token is expired")
private let local: JSONObject = ["local_validation": true]

struct LocalValidationTests {
  @Test func theKeysAreFetchedOnceForManyLogins() throws {
    let cluster = try TestCluster()
    try cluster.publish()
    let http = cluster.http
    let mount = try MountedKubernetes(http, configuration: local)
    for _ in 0..<3 { #expect(try mount.login(cluster.token()).grant?.aliasName == TestCluster.uid) }
    #expect(
      http.requests.map(\.url) == [
        TestCluster.host + "/.well-known/openid-configuration", TestCluster.host + "/openid/v1/jwks",
      ])
  }

  @Test func onlyTokensOfTheClusterAreAccepted() throws {
    let cluster = try TestCluster()
    try cluster.publish()
    let mount = try MountedKubernetes(cluster.http, configuration: local)
    #expect(try mount.login(cluster.token(key: TestCluster().key)) == denied)
    #expect(
      try mount.login(cluster.token(["iss": "https://other"]))
        == TestResponse(status: 403, error: "invalid issuer (iss) claim"))
    #expect(try mount.login(cluster.token(["sub": "system:serviceaccount:billing:other"])) == denied)
    #expect(
      try mount.login(cluster.token(["aud": ["other"]])).error
        == "invalid audience (aud) claim: audience claim does not match any expected audience")
  }

  @Test func warnAfterIsTheExpirationTime() throws {
    let cluster = try TestCluster()
    try cluster.publish()
    let mount = try MountedKubernetes(cluster.http, configuration: local)
    func token(warnAfter: Int64) throws -> String {
      try cluster.token([
        "exp": .int(TestCluster.now + 31_536_000),
        "kubernetes.io": [
          "namespace": "billing", "serviceaccount": ["name": "default", "uid": .string(TestCluster.uid)],
          "warnafter": .int(warnAfter),
        ],
      ])
    }
    #expect(try mount.login(token(warnAfter: TestCluster.now + 10)).grant != nil)
    #expect(try mount.login(token(warnAfter: TestCluster.now - 61)) == expired)
  }

  @Test func tokensWithoutAnExpirationTimeAreRefused() throws {
    let cluster = try TestCluster()
    try cluster.publish()
    let mount = try MountedKubernetes(cluster.http, configuration: local)
    let refusal = "tokens without an expiration time are refused, because local_validation is on"
    #expect(try mount.login(cluster.token(["exp": nil])).error == refusal)
    let legacy: JSONObject = [
      "kubernetes.io": nil, "kubernetes.io/serviceaccount/namespace": "billing",
      "kubernetes.io/serviceaccount/service-account.name": "default",
      "kubernetes.io/serviceaccount/service-account.uid": .string(TestCluster.uid),
      "kubernetes.io/serviceaccount/secret.name": "default-token",
    ]
    #expect(try mount.login(cluster.token(legacy)).error == refusal)
    // The API server can review them.
    let reviewing = try MountedKubernetes(cluster.http)
    let grant = try #require(try reviewing.login(cluster.token(legacy)).grant)
    #expect(grant.metadata["service_account_secret_name"] == "default-token")
  }

  @Test func theRoleNeedsAnAudience() throws {
    let cluster = try TestCluster()
    try cluster.publish()
    let mount = try MountedKubernetes(cluster.http, configuration: local, role: ["audience": ""])
    #expect(
      try mount.login(cluster.token())
        == TestResponse(status: 403, error: "the role needs an audience, because local_validation is on"))
    #expect(try mount.call(.update, "role/app").warnings.first?.hasPrefix("nobody can log in") == true)
  }

  @Test func newKeysOfTheClusterAreFound() throws {
    let cluster = try TestCluster()
    try cluster.publish()
    let http = cluster.http
    let mount = try MountedKubernetes(http, configuration: local)
    #expect(try mount.login(cluster.token()).grant != nil)
    let newKey = try AsymmetricKey.generate(.ecdsa(.p256))
    try cluster.publish(keys: [("k2", newKey)])
    let token = try cluster.token(["exp": .int(TestCluster.now + 100_000)], keyID: "k2", key: newKey)
    // Anybody can name an unknown key, so that causes few requests.
    #expect(try mount.login(token) == denied)
    #expect(http.requests.count == 2)
    mount.step(.seconds(10))
    #expect(try mount.login(token).grant != nil)
    #expect(http.requests.count == 4)
  }

  @Test func removedKeysStopWorkingAfterAnHour() throws {
    let cluster = try TestCluster()
    try cluster.publish()
    let mount = try MountedKubernetes(cluster.http, configuration: local)
    let token = try cluster.token(["exp": .int(TestCluster.now + 1_000_000)])
    #expect(try mount.login(token).grant != nil)
    try cluster.publish(keys: [("k2", .generate(.ecdsa(.p256)))])
    mount.step(.minutes(59))
    #expect(try mount.login(token).grant != nil)
    mount.step(.minutes(1))
    #expect(try mount.login(token) == denied)
  }

  @Test func loginsWorkForADayWithoutTheAPIServer() throws {
    let cluster = try TestCluster()
    try cluster.publish()
    let mount = try MountedKubernetes(cluster.http, configuration: local)
    let token = try cluster.token(["exp": .int(TestCluster.now + 1_000_000)])
    #expect(try mount.login(token).grant != nil)
    cluster.failure.withLock { $0 = HTTPClientError(.timeout, "no response") }
    mount.step(.hours(23))
    #expect(try mount.login(token).grant != nil)
    mount.step(.hours(1))
    #expect(try mount.login(token).status == 502)
    // The next logins do not wait for the API server again.
    #expect(try mount.login(token).status == 503)
  }

  @Test func ownPublicKeysNeedNoAPIServer() throws {
    let cluster = try TestCluster()
    let http = cluster.http
    var fields = local
    fields["pem_keys"] = [.string(PEM.encode("PUBLIC KEY", try cluster.key.subjectPublicKeyInfo()))]
    fields["kubernetes_host"] = .string(TestCluster.host)
    let mount = try MountedKubernetes(http)
    #expect(
      try mount.call(.update, "config", fields)
        == TestResponse(status: 400, error: "local_validation with pem_keys needs the issuer of the tokens"))
    fields["issuer"] = .string(TestCluster.issuer)
    #expect(try mount.call(.update, "config", fields).status == 204)
    #expect(try mount.login(cluster.token()).grant != nil)
    #expect(try mount.login(cluster.token(["iss": "https://other"])).status == 403)
    #expect(http.requests.isEmpty)
  }
}
