import EngineAPI
import JSONText
import Primitives
import Testing

@testable import Kernel

/// Tests identity tokens and the OIDC provider with a manual clock.
struct OIDCTests {
  private static let redirect = "https://app.example/cb"

  private struct Person {
    let token: String
    let entity: String
  }

  private func server() throws -> (TestServer, Person) {
    let server = try TestServer()
    #expect(server.send(.update, "sys/auth/badge", #"{"type":"badge"}"#).status == 204)
    let auth = server.send(.update, "auth/badge/login", #"{"name":"ada"}"#, token: "").json["auth"]
    let token = try #require(auth?["client_token"]?.stringValue)
    try server.policy("tokens", #"path "identity/oidc/token/*" { capabilities = ["read"] }"#)
    let entity = try #require(auth?["entity_id"]?.stringValue)
    #expect(server.send(.update, "identity/entity/id/\(entity)", #"{"policies":["tokens"]}"#).status < 300)
    return (server, Person(token: token, entity: entity))
  }

  private func part(_ token: String, _ index: Int) throws -> JSONValue {
    let part = try #require(token.split(separator: ".").dropFirst(index).first)
    return try JSONParser.parse(Base64.decode(String(part), alphabet: .url, padded: false))
  }

  private func keyID(_ token: String) throws -> String { try #require(part(token, 0)["kid"]?.stringValue) }

  private func publishedIDs(_ server: TestServer) -> [String] {
    let keys = server.send(.read, "identity/oidc/.well-known/keys", token: "").json["keys"]?.arrayValue ?? []
    return keys.compactMap { $0["kid"]?.stringValue }
  }

  private func isActive(_ server: TestServer, _ token: String) -> Bool {
    let body = JSONText(["token": .string(token)] as JSONObject).string
    return server.send(.update, "identity/oidc/introspect", body).json["active"] == true
  }

  // MARK: Identity tokens

  private func serverWithTokenKey() throws -> (TestServer, Person) {
    let (server, person) = try server()
    let key = #"{"algorithm":"EdDSA","rotation_period":"1h","verification_ttl":"30m","allowed_client_ids":"*"}"#
    #expect(server.send(.update, "identity/oidc/key/k", key).status == 204)
    #expect(server.send(.update, "identity/oidc/role/r", #"{"key":"k","ttl":"30m"}"#).status == 204)
    return (server, person)
  }

  private func identityToken(_ server: TestServer, _ person: Person) throws -> String {
    try #require(server.send(.read, "identity/oidc/token/r", token: person.token).data["token"]?.stringValue)
  }

  @Test func keysRotateByTheClock() throws {
    let (server, person) = try serverWithTokenKey()
    let first = try identityToken(server, person)
    let announced = publishedIDs(server)
    #expect(try announced.first == keyID(first) && announced.count == 2)
    server.clock.advance(.minutes(59))
    let last = try identityToken(server, person)
    #expect(try keyID(last) == keyID(first))
    server.clock.advance(.minutes(2))
    let next = try identityToken(server, person)
    #expect(try keyID(next) == announced.last)
    #expect(isActive(server, last) && isActive(server, next) && !isActive(server, first))
    #expect(publishedIDs(server).count == 3)
    try server.restart()
    #expect(isActive(server, last) && isActive(server, next))
    // The key expires with the last token that it signed.
    server.clock.advance(.minutes(29))
    #expect(!isActive(server, last) && isActive(server, next))
    #expect(publishedIDs(server).count == 2)
  }

  /// Even after a long time without requests, the announced key signs next, and the previous one has expired.
  @Test func announcedKeySignsAfterALongPause() throws {
    let (server, person) = try serverWithTokenKey()
    let old = try identityToken(server, person)
    let announced = publishedIDs(server).last
    server.clock.advance(.hours(50))
    #expect(publishedIDs(server).first == announced)
    let token = try identityToken(server, person)
    #expect(try keyID(token) == announced)
    #expect(try publishedIDs(server).count == 2 && !publishedIDs(server).contains(keyID(old)))
  }

  @Test func keysRotateInTheBackground() throws {
    let (server, person) = try serverWithTokenKey()
    let old = try keyID(identityToken(server, person))
    server.clock.advance(.minutes(61))
    func work() throws {
      let identity = try #require(server.node.state?.rootNamespace.mounts.mount(.secret, "identity/"))
      let now = server.clock.now
      while let next = try identity.engine.work(now), next <= now {}
    }
    try work()
    #expect(publishedIDs(server).count == 3 && publishedIDs(server).last == old)
    #expect(try keyID(identityToken(server, person)) == publishedIDs(server).first)
    // After 29 more minutes, the old key has expired and is deleted.
    server.clock.advance(.minutes(29))
    try work()
    #expect(publishedIDs(server).count == 2)
    let keys = try server.disk.keys()
    let stored = try #require(keys.first { $0.hasSuffix("oidc/ring/k") })
    let state = try #require(server.node.state)
    let opened = try #require(try state.barrier.get(stored))
    #expect(!String(decoding: opened.bytes, as: UTF8.self).contains(old))
  }

  @Test func tokensAreInvalidWithoutTheirEntity() throws {
    let (server, person) = try serverWithTokenKey()
    let token = try identityToken(server, person)
    #expect(isActive(server, token))
    let path = "identity/entity/id/\(person.entity)"
    server.send(.update, path, #"{"disabled":true}"#)
    #expect(!isActive(server, token))
    server.send(.update, path, #"{"disabled":false}"#)
    #expect(isActive(server, token))
    server.clock.advance(.minutes(30))
    #expect(!isActive(server, token))
  }

  @Test func keyUpdateKeepsOtherSettings() throws {
    let (server, person) = try serverWithTokenKey()
    let token = try identityToken(server, person)
    #expect(server.send(.update, "identity/oidc/key/k", #"{"rotation_period":"2h"}"#).status == 204)
    #expect(isActive(server, token))
    let again = try identityToken(server, person)
    #expect(try keyID(again) == keyID(token))
    #expect(server.send(.update, "identity/oidc/key/k", #"{"algorithm":"ES384"}"#).status == 204)
    let other = try identityToken(server, person)
    #expect(try part(other, 0)["alg"] == "ES384")
    #expect(isActive(server, token) && isActive(server, other))
  }

  @Test func manualRotationIsLimited() throws {
    let (server, _) = try serverWithTokenKey()
    var statuses: Set<Int> = []
    for _ in 0..<120 { statuses.insert(server.send(.update, "identity/oidc/key/k/rotate").status) }
    #expect(statuses == [204, 400])
    #expect(server.send(.update, "identity/oidc/key/k", #"{"algorithm":"ES256"}"#).status == 400)
    server.clock.advance(.minutes(30))
    #expect(server.send(.update, "identity/oidc/key/k/rotate").status == 204)
  }

  // MARK: The code flow

  private struct Client {
    let id: String
    let secret: String
  }

  private func client(_ server: TestServer) throws -> Client {
    #expect(
      server.send(.update, "identity/oidc/key/k", #"{"algorithm":"EdDSA","allowed_client_ids":"*"}"#).status == 204)
    let body =
      #"{"key":"k","redirect_uris":"\#(Self.redirect)","assignments":"allow_all","access_token_ttl":"20m"}"#
    #expect(server.send(.update, "identity/oidc/client/app", body).status == 204)
    let data = server.send(.read, "identity/oidc/client/app").data
    return Client(
      id: try #require(data["client_id"]?.stringValue), secret: try #require(data["client_secret"]?.stringValue))
  }

  private func code(_ server: TestServer, _ client: Client, _ person: Person, more: JSONObject = [:]) throws -> String {
    var query: JSONObject = [
      "client_id": .string(client.id), "redirect_uri": .string(Self.redirect), "response_type": "code",
      "scope": "openid",
    ]
    for member in more.members { query[member.name] = member.value }
    let response = server.send(.read, "identity/oidc/provider/default/authorize", token: person.token, query: query)
    return try #require(response.json["code"]?.stringValue, "\(response.text)")
  }

  private func exchange(_ server: TestServer, _ client: Client, _ code: String) -> TestResponse {
    let body: JSONObject = [
      "client_id": .string(client.id), "client_secret": .string(client.secret), "grant_type": "authorization_code",
      "code": .string(code), "redirect_uri": .string(Self.redirect),
    ]
    return server.send(.update, "identity/oidc/provider/default/token", JSONText(body).string, token: "")
  }

  @Test func codesAreValidForFiveMinutesAndOneUse() throws {
    let (server, person) = try server()
    let client = try client(server)
    let first = try code(server, client, person)
    let second = try code(server, client, person)
    server.clock.advance(.seconds(299))
    #expect(exchange(server, client, first).status == 200)
    #expect(exchange(server, client, first).json["error"] == "invalid_grant")
    server.clock.advance(.seconds(1))
    #expect(exchange(server, client, second).json["error"] == "invalid_grant")
    let third = try code(server, client, person)
    try server.restart()
    #expect(exchange(server, client, third).json["error"] == "invalid_grant")
  }

  @Test func accessTokensExpire() throws {
    let (server, person) = try server()
    let client = try client(server)
    let response = exchange(server, client, try code(server, client, person))
    let token = try #require(response.json["access_token"]?.stringValue)
    func info() -> Int { server.send(.read, "identity/oidc/provider/default/userinfo", token: token).status }
    #expect(info() == 200)
    try server.restart()
    #expect(info() == 200)
    server.send(.update, "identity/entity/id/\(person.entity)", #"{"disabled":true}"#)
    #expect(info() == 401)
    server.send(.update, "identity/entity/id/\(person.entity)", #"{"disabled":false}"#)
    server.clock.advance(.seconds(20 * 60 - 1))
    #expect(info() == 200)
    server.clock.advance(.seconds(1))
    #expect(info() == 401)
  }

  @Test func tokenContainsTheTimeOfTheLogin() throws {
    let (server, person) = try server()
    let client = try client(server)
    let login = server.clock.now.seconds
    server.clock.advance(.seconds(90))
    let response = exchange(server, client, try code(server, client, person, more: ["max_age": "90", "nonce": "n"]))
    let claims = try part(#require(response.json["id_token"]?.stringValue), 1)
    #expect(claims["auth_time"] == .int(login) && claims["nonce"] == "n" && claims["iat"] == .int(login + 90))
    let plain = exchange(server, client, try code(server, client, person))
    let others = try part(#require(plain.json["id_token"]?.stringValue), 1)
    #expect(others["auth_time"] == nil && others["nonce"] == nil)
  }

  @Test func simultaneousExchangesOfACodeSucceedOnce() throws {
    let (server, person) = try server()
    let client = try client(server)
    for _ in 0..<20 {
      let code = try code(server, client, person)
      let body: JSONObject = [
        "client_id": .string(client.id), "client_secret": .string(client.secret), "grant_type": "authorization_code",
        "code": .string(code), "redirect_uri": .string(Self.redirect),
      ]
      let request = server.request(
        .update, "identity/oidc/provider/default/token", JSONText(body).string, token: "")
      let pipeline = RequestPipeline(node: server.node)
      let good = Locked(0)
      let threads = (0..<4).compactMap { _ in
        BackgroundThread {
          if pipeline.handle(request).status == 200 { good.withLock { $0 += 1 } }
        }
      }
      #expect(threads.count == 4)
      for thread in threads { thread.join() }
      #expect(good.withLock { $0 } == 1)
    }
  }

  @Test func clientsCannotPreventOthersFromLoggingIn() throws {
    let (server, person) = try server()
    let client = try client(server)
    for _ in 0..<100 { _ = try code(server, client, person) }
    let query: JSONObject = [
      "client_id": .string(client.id), "redirect_uri": .string(Self.redirect), "response_type": "code",
      "scope": "openid",
    ]
    let path = "identity/oidc/provider/default/authorize"
    #expect(server.send(.read, path, token: person.token, query: query).status == 429)
    let auth = server.send(.update, "auth/badge/login", #"{"name":"bob"}"#, token: "").json["auth"]
    let bob = try #require(auth?["client_token"]?.stringValue)
    #expect(server.send(.read, path, token: bob, query: query).status == 200)
  }
}
