import EngineFixture
import HTTPClientAPI
import HTTPServer
import JSONText
import Primitives
import SecretMemory
import ServerConfiguration
import ServerLogging
import Testing

@testable import Agent

@Suite struct ProxyTests {
  private let server = ScriptedServer([
    "GET /v1/database/creds/shop": { _ in
      .json(#"{"lease_id":"database/creds/shop/1","lease_duration":3600,"renewable":true,"data":{"username":"u"}}"#)
    },
    "GET /v1/secret/data/shop": { request in
      .json(#"{"data":{"token":"\#(request.header("X-Vault-Token") ?? "")"}}"#)
    },
    "GET /v1/auth/token/lookup-self": { _ in .json(#"{"data":{"id":"own","accessor":"a","policies":["shop"]}}"#) },
    "PUT /v1/sys/leases/revoke": { _ in OutboundResponse(status: 204) },
    "PUT /v1/sys/leases/renew": { _ in .json(#"{"lease_id":"l","lease_duration":3600,"renewable":true}"#) },
  ])
  private let now = Locked(Timestamp(seconds: 1000))

  private func environment() throws -> ProxyEnvironment {
    let now = now
    return ProxyEnvironment(
      server: try server.access, token: { SecretBytes("own") }, log: LogSink.silent.logger("test"),
      clock: WallClock { now.withLock { $0 } }, random: .seeded(1))
  }

  private func handler(
    _ token: ProxyConfiguration.AutoAuthToken = .ifMissing, cache: LeaseCache? = nil,
    _ change: (inout ProxyConfiguration.Listener) -> Void = { _ in }
  ) throws -> ProxyHandler {
    var listener = ProxyConfiguration.Listener(listener: ListenerConfiguration(address: .tcp(host: "", port: 0)))
    change(&listener)
    var configuration = ProxyConfiguration()
    configuration.listeners = [listener]
    configuration.autoAuthToken = token
    configuration.cachesLeases = cache != nil
    return ProxyHandler(.proxy, configuration, cache: cache, environment: try environment())
  }

  private func ask(
    _ handler: ProxyHandler, _ method: String, _ path: String, token: String? = nil, body: String = ""
  ) -> (status: Int, text: String, cache: String?) {
    let headers = HTTPHeaders(token.map { [("X-Vault-Token", $0)] } ?? [])
    let response = handler.handle(HTTPRequest(method: method, path: path, headers: headers, body: Array(body.utf8)))
    var text = ""
    if case .bytes(let bytes) = response.body { text = String(decoding: bytes, as: UTF8.self) }
    return (response.status, text, response.headers.first { $0.name == "X-Cache" }?.value)
  }

  @Test func addsTheTokenOnlyWhereItIsConfigured() throws {
    let path = "/v1/secret/data/shop"
    #expect(ask(try handler(), "GET", path).text.contains(#""token":"own""#))
    #expect(ask(try handler(), "GET", path, token: "mine").text.contains(#""token":"mine""#))
    #expect(ask(try handler(.always), "GET", path, token: "mine").text.contains(#""token":"own""#))
    #expect(ask(try handler(.unused), "GET", path).text.contains(#""token":"""#))
  }

  @Test func clientsDoNotSeeTheToken() throws {
    let response = ask(try handler(), "GET", "/v1/auth/token/lookup-self")
    #expect(response.text == #"{"data":{"policies":["shop"]}}"# + "\n")
    #expect(ask(try handler(), "GET", "/v1/auth/token/lookup-self", token: "mine").text.contains("own"))
  }

  @Test(arguments: ["lookup%2Dself", "/lookup-self", "lookup-self/", "x/../lookup-self"])
  func otherSpellingsDoNotShowTheToken(_ name: String) throws {
    let path = "/v1/auth/token/" + name
    server["GET " + path] = { _ in .json(#"{"data":{"id":"own","policies":["shop"]}}"#) }
    #expect(ask(try handler(), "GET", path).text == #"{"data":{"policies":["shop"]}}"# + "\n")
  }

  @Test func theTokenCannotBeWrapped() throws {
    let path = "/v1/auth/token/lookup-self"
    server["GET " + path] = { .json(#"{"wrap_info":{"token":"\#($0.header("X-Vault-Wrap-TTL") ?? "")"}}"#) }
    let headers = HTTPHeaders([("X-Vault-Wrap-TTL", "60s")])
    let response = try handler().handle(HTTPRequest(method: "GET", path: path, headers: headers))
    var text = ""
    if case .bytes(let bytes) = response.body { text = String(decoding: bytes, as: UTF8.self) }
    #expect(text == #"{"wrap_info":{"token":""}}"# + "\n")
  }

  @Test func requiresTheHeader() throws {
    let handler = try handler { $0.listener.requireRequestHeader = true }
    let response = ask(handler, "GET", "/v1/secret/data/shop")
    #expect(response.status == 412)
    #expect(response.text == #"{"errors":["missing \"X-Vault-Request\" header"]}"# + "\n")
  }

  @Test func ownEndpointsDependOnTheListener() throws {
    #expect(ask(try handler(), "POST", "/proxy/v1/quit").status == 404)
    #expect(ask(try handler { $0.canQuit = true }, "GET", "/proxy/v1/quit").status == 405)
    #expect(ask(try handler { $0.canQuit = true }, "POST", "/proxy/v1/quit").status == 200)
    let metrics = try handler { $0.isMetricsOnly = true }
    #expect(ask(metrics, "GET", "/proxy/v1/metrics").status == 200)
    #expect(ask(metrics, "GET", "/v1/secret/data/shop").status == 404)
  }

  @Test func equalRequestsGetTheSameLease() throws {
    let handler = try handler(cache: LeaseCache(try environment()))
    let path = "/v1/database/creds/shop"
    #expect(ask(handler, "GET", path).cache == "MISS")
    #expect(ask(handler, "GET", path).cache == "HIT")
    #expect(server.count("GET " + path) == 1)
    // The proxy does not know when another token ends.
    for _ in 0..<2 { #expect(ask(handler, "GET", path, token: "other").cache == "MISS") }
    // What has no lease is not kept.
    for _ in 0..<2 { #expect(ask(handler, "GET", "/v1/secret/data/shop").cache == "MISS") }
  }

  @Test(
    arguments: [
      ("/proxy/v1/cache-clear", #"{"type":"all"}"#),
      ("/proxy/v1/cache-clear", #"{"type":"lease","value":"database/creds/shop/1"}"#),
      ("/proxy/v1/cache-clear", #"{"type":"request_path","value":"/v1/database/creds/shop"}"#),
      ("/v1/sys/leases/revoke", #"{"lease_id":"database/creds/shop/1"}"#),
    ])
  func clearedAndRevokedLeasesAreForgotten(_ path: String, _ body: String) throws {
    let handler = try handler(cache: LeaseCache(try environment()))
    _ = ask(handler, "GET", "/v1/database/creds/shop")
    #expect(ask(handler, "PUT", path, body: body).status < 300)
    #expect(ask(handler, "GET", "/v1/database/creds/shop").cache == "MISS")
  }

  @Test func explainsWrongRequestsToClear() throws {
    let handler = try handler()
    let responses = [
      #"{"type":"nonsense"}"#: "failed to clear cache: invalid type provided",
      #"{"type":"lease"}"#: "failed to clear cache: lease not provided",
      "{}": "failed to parse clear input: no type provided", "x": "failed to parse JSON input",
    ]
    for (body, message) in responses {
      let response = ask(handler, "POST", "/proxy/v1/cache-clear", body: body)
      #expect(response.status == 400)
      #expect(response.text.contains(message))
    }
  }

  @Test func keptLeasesAreRenewed() throws {
    let cache = LeaseCache(try environment())
    let handler = try handler(cache: cache)
    _ = ask(handler, "GET", "/v1/database/creds/shop")
    let renewer = LeaseRenewer(cache, try environment())
    renewer.renewDue()
    #expect(server.count("PUT /v1/sys/leases/renew") == 0)
    now.withLock { $0 = $0 + .minutes(45) }
    renewer.renewDue()
    #expect(server.count("PUT /v1/sys/leases/renew") == 1)
    #expect(ask(handler, "GET", "/v1/database/creds/shop").cache == "HIT")
    // The lease was revoked.
    server["PUT /v1/sys/leases/renew"] = { _ in .json(#"{"errors":["lease not found"]}"#, status: 400) }
    server["PUT /v1/sys/leases/lookup"] = server["PUT /v1/sys/leases/renew"]
    now.withLock { $0 = $0 + .minutes(45) }
    renewer.renewDue()
    #expect(ask(handler, "GET", "/v1/database/creds/shop").cache == "MISS")
  }

  @Test func aLeaseIsKeptUntilALookupTellsItsEnd() throws {
    var environment = try environment()
    environment.mayCheck = { true }
    let cache = LeaseCache(environment)
    let handler = try handler(cache: cache)
    func result(after span: TimeSpan) -> String? {
      now.withLock { $0 = $0 + span }
      LeaseRenewer(cache, environment).renewDue()
      return ask(handler, "GET", "/v1/database/creds/shop").cache
    }
    #expect(result(after: .zero) == "MISS")
    server["PUT /v1/sys/leases/renew"] = { _ in .json(#"{"errors":["the database is away"]}"#, status: 400) }
    server["PUT /v1/sys/leases/lookup"] = { _ in .json(#"{"lease_id":"","data":{"ttl":900}}"#) }
    #expect(result(after: .minutes(45)) == "HIT")
    server["PUT /v1/sys/leases/lookup"] = { _ in .json("", status: 502) }
    #expect(result(after: .seconds(3)) == "HIT")
    server["PUT /v1/sys/leases/lookup"] = { _ in .json(#"{"errors":["invalid lease"]}"#, status: 400) }
    #expect(result(after: .seconds(11)) == "MISS")
  }

  @Test func aRevokedLoginIsNotServed() throws {
    let login = #"{"lease_id":"","auth":{"client_token":"t","policies":["default"],"lease_duration":3600}}"#
    server["PUT /v1/auth/approle/login"] = { _ in .json(login) }
    let handler = try handler(.unused, cache: LeaseCache(try environment()))
    func result() -> String? {
      now.withLock { $0 = $0 + .seconds(3) }
      return ask(handler, "PUT", "/v1/auth/approle/login").cache
    }
    #expect([result(), result()] == ["MISS", "HIT"])
    server["GET /v1/auth/token/lookup-self"] = { _ in .json(#"{"errors":["permission denied"]}"#, status: 403) }
    // Only the policy has changed.
    server["GET /v1/sys/internal/ui/mounts"] = { _ in .json(#"{"data":{"secret":{}}}"#) }
    #expect(result() == "HIT")
    server["GET /v1/sys/internal/ui/mounts"] = { _ in .json(#"{"errors":["permission denied"]}"#, status: 403) }
    #expect(result() == "MISS")
  }

  @Test(arguments: ["/../x", "/v1/%2e%2E/../x", "/v1/a%2F..%2F..%2Fx", "@other/x", "/v1/x#y"])
  func targetsStayBelowTheServersAddress(_ path: String) throws {
    #expect(ask(try handler(), "GET", path).status == 400)
  }

  @Test func onlyTheAPIGetsTheToken() throws {
    server["GET /shop/"] = { .json(#"{"token":"\#($0.header("X-Vault-Token") ?? "")"}"#) }
    for path in ["/shop/", "/v1/../shop/"] { #expect(ask(try handler(), "GET", path).text == #"{"token":""}"#) }
    #expect(ask(try handler(), "TRACE", "/v1/x").status == 400)
  }

  @Test(arguments: ["/v1/team/auth/token/lookup-self", "/v1/auth/token/LOOKUP-SELF%20", "/v1/lookup-self"])
  func namespacesAndCapitalsDoNotShowTheToken(_ path: String) throws {
    server["GET " + path] = { _ in .json(#"{"data":{"id":"own"}}"#) }
    #expect(ask(try handler(), "GET", path).text == #"{"data":{}}"# + "\n")
  }

  @Test func aHugeResponseDoesNotShowTheToken() throws {
    let warning = String(repeating: "a", count: 1_100_000)
    server["GET /v1/auth/token/lookup-self"] = { _ in .json(#"{"data":{"id":"own"},"warnings":["\#(warning)"]}"#) }
    #expect(ask(try handler(), "GET", "/v1/auth/token/lookup-self").text.hasPrefix(#"{"data":{},"#))
  }

  @Test func passesWarningsOn() throws {
    server["PUT /v1/a"] = { _ in
      OutboundResponse(status: 204, headers: [("X-Coffer-Warning", "one"), ("X-Coffer-Warning", "two")])
    }
    let response = try handler().handle(HTTPRequest(method: "PUT", path: "/v1/a", headers: HTTPHeaders([])))
    #expect(response.headers.filter { $0.name == "X-Coffer-Warning" }.map(\.value) == ["one", "two"])
  }

  @Test func enforcesTheListenersLimits() throws {
    server["GET /v1/sys/metrics"] = { _ in .json("{}") }
    server["PUT /v1/a"] = { .json("\($0.limits.total?.seconds ?? 0)") }
    let handler = try handler {
      $0.listener.maxRequestDuration = .seconds(7)
      $0.listener.maxTokenHeaderSize = 4
      $0.listener.jsonLimits.arrayElements = 2
      $0.listener.disallowMetrics = true
      $0.listener.customResponseHeaders = [.init(statuses: .all, headers: [.init(name: "A", values: ["b"])])]
    }
    #expect(ask(handler, "PUT", "/v1/a", body: #"{"a":[1]}"#).text == "7")
    #expect(ask(handler, "PUT", "/v1/a", body: #"{"a":[1,2,3]}"#).status == 400)
    #expect(ask(handler, "PUT", "/v1/a", token: "12345").status == 400)
    #expect(ask(handler, "GET", "/v1/sys/metrics").status == 404)
    let response = handler.handle(HTTPRequest(method: "PUT", path: "/v1/a", headers: HTTPHeaders([])))
    #expect(response.headers.contains { $0.name == "A" })
    let strict = try self.handler { ($0.listener.requireRequestHeader, $0.canQuit) = (true, true) }
    #expect(ask(strict, "POST", "/proxy/v1/quit").status == 412)
  }
}
