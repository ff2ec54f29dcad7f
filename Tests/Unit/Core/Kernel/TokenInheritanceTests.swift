import EngineAPI
import JSONText
import Primitives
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

  /// An orphan with the entity of its maker, as earlier releases stored it.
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
  private let path = "auth/token/inherited-entities"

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

  private func detach(_ tokens: String...) -> TestResponse {
    let body: JSONObject = ["accessors": .array(tokens.map { lookUp($0, "accessor") })]
    return server.send(.update, path, JSONText(body).string)
  }

  private var listed: [JSONValue] { server.send(.read, path).data["tokens"]?.arrayValue ?? [] }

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

  @Test func removesTheEntityFromAnOrphanAndItsDescendants() throws {
    server.send(.update, "auth/token/roles/named", #"{"allowed_entity_aliases":"job"}"#)
    let orphan = try server.earlierOrphan(entity: ann.entity, policies: ["default", "maker"])
    let child = try make(orphan)
    let heirs = [orphan, child, try make(child), try make(child, "create", #"{"type":"batch"}"#)]
    let named = try make(orphan, "create/named", #"{"entity_alias":"job"}"#)
    for token in heirs { #expect(lookUp(token, "entity_id") == .string(ann.entity)) }
    #expect(listed.map { $0["accessor"] } == [lookUp(orphan, "accessor")])
    #expect(listed.first?["doubt"] == "" && listed.first?["identity_policies"] == ["maker"])
    let tokens = try #require(server.node.state).tokens
    let before = try #require(try tokens.lookup(child, now: server.clock.now))

    #expect(detach(orphan).data["changed"] == 3)
    for token in heirs { #expect(lookUp(token, "entity_id") == "") }
    #expect(lookUp(named, "entity_id") != "" && listed.isEmpty)
    #expect(detach(orphan).data["changed"] == 0)
    // A request that was authorised before the removal.
    let late = try NamespaceTokens(tokens, in: .root).create(
      request: TokenRequest(path: "auth/token/create"), parent: before,
      under: TokenIssueContext(hasSudo: false, defaultTTL: .hours(1), maxTTL: .hours(1), policyExists: { _ in true }),
      now: server.clock.now)
    #expect(late.entry.entityID.isEmpty)
  }

  @Test func leavesRightfulEntitiesAlone() throws {
    let between = try make(ann.token)
    let named = try make(ann.token, "create/jobs", #"{"entity_alias":"job"}"#)
    let earlierNamed = try server.earlierOrphan(entity: lookUp(named, "entity_id").stringValue ?? "", role: "jobs")
    let tokens = [ann.token, try make(ann.token), try make(between), named, earlierNamed]
    revokeOrphan(between)
    #expect(listed.isEmpty)
    let orphan = try server.earlierOrphan(entity: ann.entity, role: "jobs")
    for token in tokens { #expect(detach(orphan, token).status == 400) }
    #expect(listed.map { $0["doubt"] } == [""])
    #expect(server.send(.read, path, token: ann.token).status == 403)

    server.send(.delete, "auth/token/roles/jobs")
    server.send(.update, "identity/entity/id/\(ann.entity)", #"{"disabled":true}"#)
    #expect(listed.map { $0["doubt"] != "" } == [true, true])
  }

  @Test func revokeOrphanDoesNotHideAnInheritedEntity() throws {
    let orphan = try server.earlierOrphan(entity: ann.entity)
    let child = try make(orphan)
    revokeOrphan(orphan)
    #expect(listed.map { $0["accessor"] } == [lookUp(child, "accessor")])
  }

  @Test func looksAtTheTokensInPages() throws {
    for _ in 0..<7 { _ = try server.earlierOrphan(entity: ann.entity) }
    let tokens = try #require(server.node.state).tokens
    var (count, after) = (0, String?.none)
    repeat {
      let page = try NamespaceTokens(tokens, in: .root).orphansWithEntity(after: after, limit: 3)
      (count, after) = (count + page.found.count, page.next)
    } while after != nil
    #expect(count == 7)
  }
}
