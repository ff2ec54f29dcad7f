import Cryptography
import EngineAPI
import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import Testing

@testable import KubernetesMethod

private let denied = TestResponse(status: 403, error: "permission denied")

struct LoginTests {
  @Test func aReviewedTokenLogsIn() throws {
    let cluster = try TestCluster()
    let http = cluster.http
    let mount = try MountedKubernetes(http)
    let token = try cluster.token()
    let grant = try #require(try mount.login(token).grant)
    #expect(grant.aliasName == TestCluster.uid)
    #expect(grant.displayName == "billing-default")
    #expect(grant.policies == ["billing"])
    #expect(grant.metadata["service_account_name"] == "default")
    #expect(grant.metadata["role"] == "app")
    #expect(grant.aliasMetadata["role"] == nil)

    let request = try #require(http.requests.first)
    #expect(http.requests.count == 1)
    #expect(request.url == TestCluster.host + TestCluster.reviews)
    #expect(request.json?["spec"] == ["token": .string(token), "audiences": ["vault"]])
    // There is no other credential.
    #expect(request.header("Authorization") == "Bearer " + token)
    #expect(request.limits.total == .seconds(10))
  }

  @Test func aWrongAudienceIsRefused() throws {
    let cluster = try TestCluster()
    let http = cluster.http
    let mount = try MountedKubernetes(http)
    let refusal = TestResponse(
      status: 403,
      error: "invalid audience (aud) claim: audience claim does not match any expected audience")
    #expect(try mount.login(cluster.token(["aud": ["other"]])) == refusal)
    #expect(try mount.login(cluster.token(["aud": "other"])) == refusal)
    #expect(try mount.login(cluster.token(["aud": nil])) == refusal)
    #expect(http.requests.isEmpty)
    #expect(try mount.login(cluster.token(["aud": "vault"])).grant != nil)

    // The claim of the token is not enough.
    cluster.respond(TestCluster.reviews, TestCluster.review(audiences: ["other"]))
    #expect(try mount.login(cluster.token()) == denied)
  }

  @Test func onlyAGenuineTokenOfTheRoleLearnsTheAudience() throws {
    let cluster = try TestCluster()
    let mount = try MountedKubernetes(cluster.http)
    let usual = try cluster.token(["aud": [.string(TestCluster.issuer)]])
    cluster.respond(TestCluster.reviews, TestCluster.review(audiences: [TestCluster.issuer]))
    let response = try mount.login(usual)
    #expect(response.status == 403 && response.grant == nil)
    #expect(
      response.error.hasPrefix("invalid audience (aud) claim") && response.error.contains(#"audiences: ["vault"]"#))

    var claims = TestCluster.claims(namespace: "shop", name: "default")
    claims["aud"] = [.string(TestCluster.issuer)]
    #expect(try !mount.login(cluster.token(claims)).error.contains("vault"))
    cluster.respond(TestCluster.reviews, TestCluster.review(isAuthenticated: false))
    #expect(try !mount.login(usual).error.contains("vault"))
  }

  @Test func aForeignIssuerIsRefused() throws {
    let cluster = try TestCluster()
    let mount = try MountedKubernetes(
      cluster.http, configuration: ["issuer": .string(TestCluster.issuer), "disable_iss_validation": false])
    #expect(try mount.login(cluster.token()).grant != nil)
    #expect(
      try mount.login(cluster.token(["iss": "https://other"]))
        == TestResponse(status: 403, error: "invalid issuer (iss) claim"))
  }

  @Test func aTokenOfAnotherServiceAccountIsRefused() throws {
    let cluster = try TestCluster()
    let http = cluster.http
    let mount = try MountedKubernetes(http)
    #expect(
      try mount.login(cluster.token(TestCluster.claims(namespace: "billing", name: "other")))
        == TestResponse(status: 403, error: "service account name not authorized"))
    #expect(
      try mount.login(cluster.token(TestCluster.claims(namespace: "shop", name: "default")))
        == TestResponse(status: 403, error: "namespace not authorized"))
    #expect(http.requests.isEmpty)

    // The token claims an account, and the API server knows that it belongs to another one.
    for review in [
      TestCluster.review("system:serviceaccount:billing:other"), TestCluster.review("admin"),
      TestCluster.review(uid: "00000000-0000-4000-8000-000000000000"), TestCluster.review(isAuthenticated: false),
    ] {
      cluster.respond(TestCluster.reviews, review)
      #expect(try mount.login(cluster.token()) == denied)
    }
  }

  @Test func expiredTokensAreRefused() throws {
    let cluster = try TestCluster()
    let http = cluster.http
    let mount = try MountedKubernetes(http)
    let now = TestCluster.now
    #expect(
      try mount.login(cluster.token(["exp": .int(now - 61)]))
        == TestResponse(status: 403, error: "invalid expiration time (exp) claim: token is expired"))
    #expect(
      try mount.login(cluster.token(["nbf": .int(now + 61)]))
        == TestResponse(status: 403, error: "invalid not before (nbf) claim: token not yet valid"))
    #expect(
      try mount.login(cluster.token(["iat": .int(now + 61)]))
        == TestResponse(status: 403, error: "invalid issued at (iat) claim: token issued in the future"))
    #expect(http.requests.isEmpty)
    // The clocks may differ a little. The API server decides.
    #expect(try mount.login(cluster.token(["exp": .int(now - 59), "nbf": .int(now + 59)])).grant != nil)
  }

  @Test(arguments: ["none", "HS256"]) func unsignedTokensAreRefused(algorithm: String) throws {
    let cluster = try TestCluster()
    let http = cluster.http
    let mount = try MountedKubernetes(http)
    let header = Base64.encode(Array(#"{"alg":"\#(algorithm)"}"#.utf8), alphabet: .url, padded: false)
    let parts = try cluster.token().split(separator: ".")
    #expect(try mount.login("\(header).\(parts[1]).") == denied)
    #expect(try mount.login("\(header).\(parts[1]).\(parts[2])") == denied)
    #expect(http.requests.isEmpty)
  }

  @Test func otherTextsAreNoTokens() throws {
    let cluster = try TestCluster()
    let http = cluster.http
    let mount = try MountedKubernetes(http)
    for text in ["x", "a.b.c", "..", "{}"] { #expect(try mount.login(text) == denied) }
    #expect(
      try mount.login(cluster.token(["kubernetes.io": nil]))
        == TestResponse(status: 403, error: "the JWT is not the token of a ServiceAccount"))
    #expect(try mount.login(cluster.token(["kubernetes.io": "x"])).status == 403)
    #expect(http.requests.isEmpty)
  }

  @Test func anAPIServerThatDoesNotRespondHasItsOwnError() throws {
    let cluster = try TestCluster()
    let mount = try MountedKubernetes(cluster.http)
    let errors: [(HTTPClientError.Kind, String)] = [
      (.timeout, "the Kubernetes API server did not respond in time"),
      (.unreachable, "cannot reach the Kubernetes API server: check kubernetes_host"),
      (.tls, "no trusted TLS connection to the Kubernetes API server: check kubernetes_ca_cert"),
    ]
    for (kind, message) in errors {
      cluster.failure.withLock { $0 = HTTPClientError(kind, "10.0.0.1: details") }
      #expect(try mount.login(cluster.token()) == TestResponse(status: 502, error: message))
    }
  }

  @Test func aPublicKeyDoesNotReplaceTheReview() throws {
    let cluster = try TestCluster()
    let http = cluster.http
    let pem = PEM.encode("PUBLIC KEY", try cluster.key.subjectPublicKeyInfo())
    let mount = try MountedKubernetes(http, configuration: ["pem_keys": [.string(pem)]])
    #expect(try mount.login(cluster.token(key: TestCluster().key)) == denied)
    #expect(http.requests.isEmpty)
    #expect(try mount.login(cluster.token()).grant != nil)
    #expect(http.requests.count == 1)
    cluster.respond(TestCluster.reviews, TestCluster.review(isAuthenticated: false))
    #expect(try mount.login(cluster.token()) == denied)
  }

  @Test func theSelectorAdmitsNamespacesByTheirLabels() throws {
    let cluster = try TestCluster()
    let http = cluster.http
    let mount = try MountedKubernetes(
      http,
      role: [
        "bound_service_account_namespaces": "shop",
        "bound_service_account_namespace_selector": #"{"matchLabels":{"team":"core"}}"#,
      ])
    let path = "/api/v1/namespaces/billing"
    #expect(
      try mount.login(cluster.token())
        == TestResponse(status: 403, error: "namespace not authorized: cannot read its labels (status 404)"))
    cluster.respond(path, .json(#"{"metadata":{"labels":{"team":"other"}}}"#))
    #expect(try mount.login(cluster.token()) == TestResponse(status: 403, error: "namespace not authorized"))
    cluster.respond(path, .json(#"{"metadata":{"labels":{"team":"core"}}}"#))
    #expect(try mount.login(cluster.token()).grant != nil)

    // A token that nobody has confirmed yet must not choose the path of a request.
    cluster.respond(TestCluster.reviews, TestCluster.review(isAuthenticated: false))
    let before = http.requests.count
    #expect(try mount.login(cluster.token(TestCluster.claims(namespace: "../secrets", name: "default"))) == denied)
    #expect(http.requests.dropFirst(before).map(\.url) == [TestCluster.host + TestCluster.reviews])
  }

  @Test func annotationsBecomeMetadataOfTheAlias() throws {
    let cluster = try TestCluster()
    let mount = try MountedKubernetes(cluster.http, configuration: ["use_annotations_as_alias_metadata": true])
    let path = "/api/v1/namespaces/billing/serviceaccounts/default"
    #expect(try mount.login(cluster.token()).status == 502)
    cluster.respond(
      path, .json(#"{"metadata":{"annotations":{"vault.hashicorp.com/alias-metadata-team":"core","x":"y"}}}"#))
    let grant = try #require(try mount.login(cluster.token()).grant)
    #expect(grant.aliasMetadata["team"] == "core")
    #expect(grant.aliasMetadata.count == 5)
    #expect(grant.metadata["team"] == nil)
    cluster.respond(
      path,
      .json(#"{"metadata":{"annotations":{"vault.hashicorp.com/alias-metadata-service_account_uid":"core"}}}"#))
    #expect(try mount.login(cluster.token()).status == 400)
  }

  @Test func theRoleDecidesWhoLogsInAndWhatTheTokenIs() throws {
    let cluster = try TestCluster()
    let http = cluster.http
    let mount = try MountedKubernetes(
      http,
      role: ["alias_name_source": "serviceaccount_name", "token_bound_cidrs": "10.0.0.0/8", "token_ttl": "5m"])
    #expect(try mount.login(cluster.token()) == denied)
    #expect(http.requests.isEmpty)
    let grant = try #require(try mount.login(cluster.token(), role: "APP", from: "10.1.2.3").grant)
    #expect(grant.aliasName == "billing/default")
    #expect(grant.metadata["role"] == "APP")
    #expect(grant.ttl == .minutes(5))

    _ = try mount.call(.update, "role/app", ["token_ttl": "7m"])
    #expect(try mount.method.renew(grant).ttl == .minutes(7))
    _ = try mount.call(.delete, "role/app")
    #expect(throws: EngineError.invalid("role app does not exist during renewal")) { try mount.method.renew(grant) }
    #expect(try mount.login(cluster.token()) == TestResponse(status: 400, error: "invalid role name \"app\""))
  }

  @Test func renewalEndsWithTheServiceAccount() throws {
    let cluster = try TestCluster()
    let mount = try MountedKubernetes(cluster.http, configuration: ["token_reviewer_jwt": .string(try cluster.token())])
    let grant = try #require(try mount.login(cluster.token()).grant)
    for (body, status, isRenewed) in [
      (#"{"metadata":{"uid":"\#(TestCluster.uid)"}}"#, 200, true), (#"{"metadata":{"uid":"new"}}"#, 200, false),
      (#"{"reason":"NotFound"}"#, 404, false), (#"{"reason":"Forbidden"}"#, 403, true),
    ] {
      cluster.respond("/api/v1/namespaces/billing/serviceaccounts/default", .json(body, status: status))
      #expect(((try? mount.method.renew(grant)) != nil) == isRenewed, "\(body)")
    }
  }

  @Test func withoutAConfigurationNobodyLogsIn() throws {
    let cluster = try TestCluster()
    let mount = try MountedKubernetes(cluster.http, configuration: ["kubernetes_host": ""])
    #expect(
      try mount.login(cluster.token()) == TestResponse(status: 500, error: "could not load backend configuration"))
  }

  @Test(arguments: [429, 503]) func aReviewThatFailsOnceIsRepeated(_ status: Int) throws {
    let url = TestCluster.host + TestCluster.reviews
    let http = ScriptedHTTPClient([
      .init("POST", url, .json("{}", status: status)), .init("POST", url, TestCluster.review()),
    ])
    #expect(try MountedKubernetes(http).login(TestCluster().token()).grant != nil)
  }
}
