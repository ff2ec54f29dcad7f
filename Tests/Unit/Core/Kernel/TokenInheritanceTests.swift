import EngineAPI
import JSONText
import Primitives
import StorageAPI
import Testing

@testable import Kernel
@testable import Tokens

extension TestServer {
  /// Logs in, and gives the entity these policies.
  func person(_ name: String, policies: [String] = []) throws -> (token: String, entity: String) {
    send(.update, "sys/auth/badge", #"{"type":"badge"}"#)
    let auth = send(.update, "auth/badge/login", #"{"name":"\#(name)"}"#, token: "").json["auth"]
    let entity = try #require(auth?["entity_id"]?.stringValue)
    send(.update, "identity/entity/id/\(entity)", JSONText(["policies": .strings(policies)] as JSONObject).string)
    return (try #require(auth?["client_token"]?.stringValue), entity)
  }

  /// An orphan with the entity of its maker, and without the time of a login. No request makes one.
  func earlierOrphan(entity: String, role: String = "", policies: [String] = ["default"]) throws -> String {
    var entry = TokenEntry(
      type: .service, path: role.isEmpty ? "auth/token/create-orphan" : "auth/token/create/" + role,
      policies: policies, creationTime: clock.now)
    entry.entityID = entity
    entry.role = role
    return try #require(node.state).tokens.store(entry, now: clock.now).1
  }
}

struct TokenInheritanceTests {
  private let server: TestServer
  private let ann: (token: String, entity: String)

  init() throws {
    server = try TestServer()
    try server.policy("maker", #"path "auth/token/create*" { capabilities = ["update"] }"#)
    ann = try server.person("ann", policies: ["maker"])
    server.send(.update, "auth/token/roles/jobs", #"{"orphan":true,"allowed_entity_aliases":"job"}"#)
  }

  private func make(_ maker: String, _ way: String = "create", _ body: String = "{}") throws -> String {
    let response = server.send(.update, "auth/token/" + way, body, token: maker)
    return try #require(response.json["auth"]?["client_token"]?.stringValue, "\(response.text)")
  }

  private func lookUp(_ token: String, _ name: String) -> JSONValue {
    server.send(.update, "auth/token/lookup", #"{"token":"\#(token)"}"#).data[name] ?? .null
  }

  private func revokeOrphan(_ token: String) {
    #expect(server.send(.update, "auth/token/revoke-orphan", #"{"token":"\#(token)"}"#).status == 204)
  }

  @Test func maxAgeCountsFromTheLogin() throws {
    server.send(.update, "identity/oidc/key/k", #"{"algorithm":"EdDSA","allowed_client_ids":"*"}"#)
    server.send(
      .update, "identity/oidc/client/c", #"{"key":"k","redirect_uris":"https://a.test/","assignments":"allow_all"}"#)
    let client = try #require(server.send(.read, "identity/oidc/client/c").data["client_id"]?.stringValue)
    func authorize(_ token: String, maxAge: Int) -> TestResponse {
      let body = """
        {"client_id": "\(client)", "scope": "openid", "response_type": "code", "redirect_uri": "https://a.test/", \
        "max_age": \(maxAge)}
        """
      return server.send(.update, "identity/oidc/provider/default/authorize", body, token: token)
    }
    server.clock.advance(.seconds(100))
    let (child, between) = (try make(ann.token), try make(ann.token))
    let tokens = [
      ann.token, child, try make(child), try make(child, "create", #"{"type":"batch"}"#), try make(between),
      try make(child, "create/jobs", #"{"entity_alias":"job"}"#),
      try make(child, "create/jobs", #"{"entity_alias":"job","type":"batch"}"#),
    ]
    revokeOrphan(between)
    for token in tokens {
      #expect(authorize(token, maxAge: 100).status == 200)
      #expect(authorize(token, maxAge: 99).json["error"] == "max_age_violation")
    }
    // Nothing tells when its maker logged in.
    #expect(authorize(try server.earlierOrphan(entity: ann.entity), maxAge: 1000).json["error"] == "max_age_violation")
  }

  @Test func aBatchTokenLosesTheEntityThatWasRemovedFromItsParent() throws {
    let orphan = try server.earlierOrphan(entity: ann.entity, policies: ["default", "maker"])
    let batch = try make(orphan, "create", #"{"type":"batch"}"#)
    #expect(lookUp(batch, "entity_id") == .string(ann.entity))

    let state = try #require(server.node.state)
    var entry = try #require(try state.tokens.lookup(orphan, now: server.clock.now))
    entry.removedEntityID = entry.entityID
    entry.entityID = ""
    _ = try state.barrier.commit(
      WriteBatch(writes: [.put(key: TokenPaths.token(entry.key), value: TokenRecord.encode(entry))]))
    server.node.lifecycle.seal()
    try server.unseal()
    #expect(lookUp(orphan, "entity_id") == "")
    #expect(lookUp(batch, "entity_id") == "")
  }
}
