import ClusterFixture
import EngineFixture
import HTTPClientAPI
import JSONText
import KubernetesClient
import Primitives
import SecretMemory
import Testing
import TimeFixture
import WorkloadAccess

@testable import KubernetesOperator
@testable import Reconciliation

@Suite struct SessionPoolTests {
  private static let own = "operator"
  private static let password = ObjectName(namespace: "shop", name: "login")

  private let cluster = SimulatedCluster()
  private let tokens: LoginSecrets
  private let login: LoginSettings

  init() throws {
    tokens = LoginSecrets(cluster, namespace: Self.own)
    var secret = KubernetesObject(.secret, Self.password)
    secret["data"] = ["password": "c2VjcmV0"]
    try cluster.create(.secret, secret)
    login = LoginSettings(
      connection: ServerConnection(address: "https://vault"), mount: "userpass",
      method: .userpass(username: "shop", password: .secret(Self.password, key: "password", uid: "", digest: "")))
  }

  private func pool(_ http: ScriptedHTTPClient, clock: WallClock = .system) -> SessionPool {
    let account = ObjectName(namespace: Self.own, name: "operator")
    return SessionPool(
      client: ServerClient(http: http),
      credentials: CredentialReader(api: cluster, addresses: AddressPolicy([]), ownAccount: account), tokens: tokens,
      clock: clock)
  }

  @Test(arguments: [true, false]) func tokensAreStoredOnlyIfThatIsWanted(keepsTokens: Bool) throws {
    LoginSecrets(cluster, namespace: Self.own, keepsTokens: keepsTokens).store(
      "id", identity: "", SecretBytes(copying: "hvs.a".utf8))
    try tokens.load()
    let isStored = tokens.token(of: "id", identity: "") != nil
    #expect(isStored == keepsTokens)
  }

  @Test(arguments: [("coffer-login-lab", "vault", true), ("shop", "coffer-login-lab", true), ("shop", "vault", false)])
  func makesNoTokensForAdministrators(namespace: String, audience: String, isRefused: Bool) throws {
    let account = ObjectName(namespace: namespace, name: "admin")
    let reader = CredentialReader(api: cluster, addresses: AddressPolicy(["*"]), ownAccount: account)
    let credential = Credential.account(account, uid: "", audiences: ["other", audience], lifetime: .seconds(600))
    var refusal = ""
    do { _ = try reader.secret(credential, for: login) } catch { refusal = "\(error)" }
    // Other requests reach the cluster, which responds with this error.
    #expect(refusal.contains(isRefused ? "is reserved for the logins" : "the simulation has no tokens"))
  }

  @Test func aServerThatIsAwayKeepsTheTokenOfTheLastLeader() throws {
    var stored = KubernetesObject(.secret, ObjectName(namespace: Self.own, name: "coffer-login-" + login.id))
    stored.labels = ["coffer.dev/login": "true"]
    stored["data"] = ["token": "aHZzLm9sZA=="]
    try cluster.create(.secret, stored)
    try tokens.load()
    let lookup = "https://vault/v1/auth/token/lookup-self"
    let http = ScriptedHTTPClient([
      .init("GET", lookup, failure: HTTPClientError(.unreachable, "connection refused")),
      .init("GET", lookup, .json(#"{"errors":["Vault is sealed"]}"#, status: 503)),
      .init("GET", lookup, .json(#"{"lease_id":"","data":{"accessor":"old","ttl":3600,"renewable":true}}"#)),
    ])
    let pool = pool(http)
    for _ in 0..<2 { #expect(throws: ServerError.self) { try pool.logIn(login) } }
    _ = try pool.logIn(login)
    #expect(http.unexpected.isEmpty)
    #expect(http.remaining == 0)
  }

  @Test func aNewTimeoutKeepsTheTokenOfTheResourceAmongSeveralWithLeases() throws {
    func settings(timeout: Int64) -> LoginSettings {
      var settings = login
      settings.connection.timeout = .seconds(timeout)
      return settings
    }
    let logins = [settings(timeout: 1), settings(timeout: 2)]
    for login in logins { tokens.store(login.id, identity: login.identity, SecretBytes(copying: login.id.utf8)) }
    try tokens.load()
    let pool = pool(
      ScriptedHTTPClient { (_) throws(HTTPClientError) in .json(#"{"lease_id":"","data":{"ttl":3600}}"#) })
    let before = try logins.map { try pool.logIn($0).tokenID }
    #expect(before[0] != before[1])
    #expect(try pool.logIn(settings(timeout: 3), after: [logins[0].id]).tokenID == before[0])
    let request = ServerRequest(settings(timeout: 4), "GET", "secret/data/shop")
    #expect(try pool.send(request, after: [logins[1].id]).tokenID == before[1])
  }

  /// Their leases ended with the old token.
  @Test func allResourcesLearnOfALoginThatARequestReplaced() throws {
    func token(_ name: String) -> OutboundResponse {
      .json(
        #"{"lease_id":"","auth":{"client_token":"\#(name)","accessor":"\#(name)","lease_duration":3600,"renewable":true}}"#
      )
    }
    let denial = OutboundResponse.json(#"{"errors":["permission denied"]}"#, status: 403)
    let logIn = "https://vault/v1/auth/userpass/login/shop"
    let secret = "https://vault/v1/secret/data/shop"
    let http = ScriptedHTTPClient([
      .init("PUT", logIn, token("first")), .init("GET", secret, denial),
      .init("GET", "https://vault/v1/auth/token/lookup-self", denial),
      .init("GET", "https://vault/v1/sys/internal/ui/mounts", denial), .init("PUT", logIn, token("second")),
      .init("GET", secret, .json(#"{"lease_id":"","data":{}}"#)),
    ])
    let pool = pool(http)
    var changed: [String] = []
    _ = try pool.logIn(login)
    pool.maintain(used: [login.id]) { changed.append($0) }
    #expect(changed.isEmpty)
    _ = try pool.send(ServerRequest(login, "GET", "secret/data/shop"))
    pool.maintain(used: [login.id]) { changed.append($0) }
    #expect(changed == [login.id])
    #expect(http.unexpected.isEmpty)
  }

  /// A new login would replace all secrets that have leases of the old token.
  @Test(arguments: [
    (403, "<h1>Forbidden</h1>"), (404, "404 page not found"), (200, "{}"), (500, #"{"errors":["disk"]}"#),
  ])
  func onlyTheServerSaysThatATokenHasEnded(status: Int, body: String) throws {
    tokens.store(login.id, identity: login.identity, SecretBytes(copying: "hvs.old".utf8))
    try tokens.load()
    let http = ScriptedHTTPClient([.init("GET", "https://vault/v1/auth/token/lookup-self", .json(body, status: status))]
    )
    #expect(throws: ServerError.self) { try pool(http).logIn(login) }
    #expect(http.unexpected.isEmpty)
    let isKept = tokens.token(of: login.id, identity: login.identity) != nil
    #expect(isKept)
  }

  @Test func aWriteIsNotRepeatedAfterABrokenConnection() throws {
    let http = ScriptedHTTPClient { (_) throws(HTTPClientError) in
      .json(#"{"lease_id":"","auth":{"client_token":"new","accessor":"a","lease_duration":3600}}"#)
    }
    let pool = pool(http)
    for method in ["GET", "PUT"] { _ = try pool.send(ServerRequest(login, method, "secret/data/shop")) }
    #expect(http.requests.map(\.isIdempotent) == [true, true, false])
  }

  @Test func eventsComeFromTheLeader() throws {
    let http = ScriptedHTTPClient { (request) throws(HTTPClientError) in
      if request.method == "PUT" {
        return .json(#"{"lease_id":"","auth":{"client_token":"new","accessor":"a","lease_duration":3600}}"#)
      }
      if request.url.hasPrefix("https://vault-0/") { return .json("\n") }
      let path = request.url.dropFirst("https://vault".count)
      return OutboundResponse(status: 307, headers: [(name: "Location", value: "https://vault-0\(path)")])
    }
    let subscribed = ConditionLocked<[String]>([])
    let streams = EventStreams(sessions: pool(http), http: http) { report in
      if report.notice == .started { subscribed.update { $0 += report.paths } }
    }
    streams.update([SubscriptionRequest(login: login, id: login.id, paths: ["secret/data/shop"])])
    streams.openDue()
    let paths = subscribed.wait(atMost: .hangLimit) { $0.isEmpty ? nil : $0 }
    #expect(paths == ["secret/data/shop"])
    #expect(http.requests.last?.headers.contains { $0.name == "X-Vault-Token" && $0.value == "new" } == true)
  }

  @Test func aNewPathLeavesFullStreamsAlone() {
    let asked = ConditionLocked<[Int]>([])
    let end = Latch()
    defer { end.open() }
    let http = ScriptedHTTPClient { (request) throws(HTTPClientError) in
      if request.method == "PUT" {
        return .json(#"{"lease_id":"","auth":{"client_token":"new","accessor":"a","lease_duration":3600}}"#)
      }
      asked.update { $0.append(request.url.split(separator: "path=").count - 1) }
      end.wait()
      return .json("\n")
    }
    let streams = EventStreams(sessions: pool(http), http: http) { _ in }
    for count in 150...154 {
      streams.update([SubscriptionRequest(login: login, id: login.id, paths: (0..<count).map { "secret/data/\($0)" })])
      streams.openDue()
      // A stream that is replaced before it has begun sends no request.
      _ = asked.wait(atMost: .hangLimit) { $0.count >= count - 147 ? true : nil }
    }
    let sizes = asked.wait(atMost: .hangLimit) { $0.count >= 7 ? $0.sorted() : nil }
    #expect(sizes == [1, 1, 1, 4, 50, 50, 50])
  }

  @Test func waitingObjectsTryAgainAlthoughTheProbeFails() throws {
    let failure = HTTPClientError(.unreachable, "connection refused")
    let health = "https://vault/v1/sys/health?standbyok=true&perfstandbyok=true"
    let http = ScriptedHTTPClient([
      .init("PUT", "https://vault/v1/auth/userpass/login/shop", failure: failure),
      .init("GET", health, failure: failure), .init("GET", health, failure: failure),
    ])
    let now = Locked(Timestamp(seconds: 1_800_000_000))
    let pool = pool(http, clock: WallClock { now.withLock { $0 } })
    #expect(throws: ServerError.self) { try pool.logIn(login) }
    #expect(pool.checkHealth("https://vault") == .unavailable(isRetryDue: false))
    now.withLock { $0 = $0 + .minutes(1) }
    #expect(pool.checkHealth("https://vault") == .unavailable(isRetryDue: true))
  }

  @Test func aServerThatIsBackGetsTheLoginAtOnce() throws {
    let logIn = "https://vault/v1/auth/userpass/login/shop"
    let http = ScriptedHTTPClient([
      .init("PUT", logIn, failure: HTTPClientError(.unreachable, "connection refused")),
      .init("GET", "https://vault/v1/sys/health?standbyok=true&perfstandbyok=true", .json("{}")),
      .init(
        "PUT", logIn, .json(#"{"lease_id":"","auth":{"client_token":"new","accessor":"a","lease_duration":3600}}"#)),
    ])
    let pool = pool(http)
    for _ in 0..<2 { #expect(throws: ServerError.self) { try pool.logIn(login) } }
    #expect(pool.checkHealth("https://vault") == .available)
    _ = try pool.logIn(login)
    #expect(http.unexpected.isEmpty)
  }
}
