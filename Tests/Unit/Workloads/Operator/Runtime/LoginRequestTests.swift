import ClusterFixture
import EngineFixture
import HTTPClientAPI
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import Testing

@testable import KubernetesOperator

/// Where the token of a ServiceAccount goes. The HTTP client is a script, so nothing is sent anywhere.
@Suite struct LoginRequestTests {
  private static let name = ObjectName(namespace: "shop", name: "deployer")
  private static let stored = Credential.secret(name, key: "token", uid: "", digest: "")
  private static let listed = AddressPolicy(["https://vault"])

  private let cluster = SimulatedCluster()
  private let http = ScriptedHTTPClient { (_) throws(HTTPClientError) in
    .json(#"{"lease_id":"a","auth":{"client_token":"new","accessor":"a","lease_duration":3600}}"#)
  }
  private let login = LoginSettings(
    connection: ServerConnection(address: "https://vault"), mount: "kubernetes", method: .jwt(role: "shop", stored))

  init() throws {
    var secret = KubernetesObject(.secret, Self.name)
    secret["type"] = "kubernetes.io/service-account-token"
    secret["data"] = ["token": "c2VjcmV0"]
    try cluster.create(.secret, secret)
  }

  private func pool(_ policy: AddressPolicy = listed) -> SessionPool {
    SessionPool(
      client: ServerClient(http: http),
      credentials: CredentialReader(api: cluster, addresses: policy, ownAccount: Self.name),
      tokens: LoginSecrets(cluster, namespace: "operator"))
  }

  private func isSent(_ policy: AddressPolicy = listed, _ change: (inout LoginSettings) -> Void) -> Bool {
    var login = login
    change(&login)
    let before = http.requests.count
    _ = try? pool(policy).logIn(login)
    return http.requests.count > before
  }

  @Test func aStoredTokenGoesOnlyToListedAddresses() {
    #expect(isSent { _ in })
    #expect(http.requests.first?.maxRedirects == 0)
    #expect(!isSent { $0.connection.address = "https://other" })
    #expect(!isSent { $0.method = .token(Self.stored) })
    #expect(!isSent { $0.method = .userpass(username: "a", password: Self.stored) })
    #expect(!isSent { $0.method = .appRole(roleID: "a", secretID: Self.stored) })
  }

  @Test func newTokensPassTheSameCheck() {
    for credential in [Credential.operatorAccount, .account(Self.name, uid: "", audiences: [], lifetime: .hours(1))] {
      var login = login
      login.method = .jwt(role: "shop", credential)
      login.headers = ["Host": "other"]
      #expect { try pool().logIn(login) } throws: { "\($0)".contains("must not set Host") }
    }
  }

  @Test(arguments: ["../cubbyhole/x", "a/./b", "%2e%2E/x", "%252e%252e%252fx", "..\\x", "..;/x", "a?b", "a#b", "a\nb"])
  func refusesMountsAndNamespaces(_ path: String) {
    #expect(!isSent { $0.mount = path })
    #expect(!isSent { $0.namespace = path })
  }

  @Test(arguments: [
    "Host", "x-vault-token", "AUTHORIZATION", "X-Vault-Wrap-TTL", "X-Vault-Namespace", "X_Vault_Token",
    "X-Forwarded-Host", "X-Original-URL", "X-HTTP-Method-Override",
  ])
  func refusesHeaders(_ name: String) {
    #expect(!isSent { $0.headers[name] = "a" })
    #expect(!isSent { $0.connection.headers[name] = "a" })
    #expect(isSent(AddressPolicy(["https://vault"], allowed: [name])) { $0.headers[name] = "a" })
  }

  @Test func theInstallationDecidesAboutTLS() {
    #expect(!isSent { $0.connection.skipsVerification = true })
    #expect(!isSent { $0.connection.serverName = "other" })
    #expect(isSent { $0.connection.serverName = "vault" })
    #expect(isSent { ($0.connection.skipsVerification, $0.connection.isOfInstallation) = (true, true) })
    let allowing = AddressPolicy(["https://vault"], allowed: ["skipTLSVerify"])
    #expect(isSent(allowing) { $0.connection.skipsVerification = true })
    let strict = AddressPolicy(["https://vault"], isStrict: true)
    #expect(isSent { ($0.connection.authorities, $0.headers) = ("own", ["X-Team": "a"]) })
    #expect(!isSent(strict) { $0.connection.authorities = "own" })
    #expect(!isSent(strict) { $0.headers["X-Team"] = "a" })
  }

  @Test func theInstallationCanListMounts() {
    let policy = AddressPolicy(["https://vault"], mounts: ["kubernetes", "team/auth/jwt"])
    #expect(isSent(policy) { $0.mount = "/auth/kubernetes/" })
    #expect(isSent(policy) { ($0.namespace, $0.mount) = ("team/", "jwt") })
    #expect(!isSent(policy) { $0.mount = "jwt" })
    #expect(!isSent(policy) { $0.namespace = "team" })
  }

  @Test func noRequestLeavesItsPath() throws {
    let pool = pool()
    for path in ["secret/../sys/x", "secret/%zz/%2e%2e/x", "secret/.."] {
      #expect(throws: ServerError.self) { try pool.send(ServerRequest(login, "GET", path)) }
    }
    for address in ["https://vault/v1/x?", "https://vault/v1/x#", "https://vault/a/.."] {
      #expect(throws: ServerError.self) { try pool.probe(ServerConnection(address: address)) }
    }
    _ = try pool.send(ServerRequest(login, "GET", "secret/..a?b#c%"))
    #expect(http.requests.dropFirst().map(\.url) == ["https://vault/v1/secret/..a%3Fb%23c%25"])
  }

  @Test func timeoutsAreCapped() {
    #expect(isSent { $0.connection.timeout = .hours(24) })
    #expect(http.requests.first?.limits.total == .seconds(60))
  }

  @Test(arguments: [true, false]) func aLoginCanForbidToStoreItsToken(_ mayBeStored: Bool) throws {
    var request = ServerRequest(login, "GET", "postgres/creds/shop")
    request.login.mayBeStored = mayBeStored
    _ = try pool().send(request)
    #expect(cluster.objects(.secret).count == (mayBeStored ? 2 : 1))
  }

  @Test func differentLoginsHaveDifferentIDs() {
    var (a, b) = (login, login)
    (a.connection.headers, b.headers) = (["end": "x"], ["x": "end"])
    #expect(a.id != b.id)
    (a, b) = (login, login)
    a.method = .jwt(role: "shop", .account(Self.name, uid: "", audiences: ["a b"], lifetime: .hours(1)))
    b.method = .jwt(role: "shop", .account(Self.name, uid: "", audiences: ["a", "b"], lifetime: .hours(1)))
    #expect(a.id != b.id)
  }
}
