import EngineAPI
import JSONText
import Primitives
import Testing

@testable import Kernel

struct IdentityTests {
  private func login(_ server: TestServer, _ name: String) -> TestResponse {
    server.send(.update, "auth/badge/login", #"{"name":"\#(name)"}"#, token: "")
  }

  private func visitor() throws -> (server: TestServer, token: String, entity: String) {
    let server = try TestServer()
    #expect(server.send(.update, "sys/auth/badge", #"{"type":"badge"}"#).status == 204)
    server.enable("secret", "kv")
    for team in ["red", "blue"] { server.send(.update, "secret/\(team)", #"{"v":"\#(team)"}"#) }
    try server.policy(
      "team", #"path "secret/{{identity.entity.metadata.team}}" { capabilities = ["read"] }"#)
    let auth = login(server, "ada").json["auth"]
    return (
      server, try #require(auth?["client_token"]?.stringValue), try #require(auth?["entity_id"]?.stringValue)
    )
  }

  @Test func templatesUseTheCurrentEntity() throws {
    let (server, token, entity) = try visitor()
    func may(_ team: String) -> Bool { server.send(.read, "secret/\(team)", token: token).status == 200 }
    #expect(!may("red") && !may("blue"))
    let path = "identity/entity/id/\(entity)"
    #expect(server.send(.update, path, #"{"policies":["team"],"metadata":{"team":"red"}}"#).status < 300)
    #expect(may("red") && !may("blue"))
    #expect(server.send(.update, path, #"{"metadata":{"team":"blue"}}"#).status < 300)
    #expect(!may("red") && may("blue"))
    try server.restart()
    #expect(!may("red") && may("blue"))
    #expect(server.send(.update, path, #"{"policies":["none"]}"#).status < 300)
    #expect(!may("blue"))
  }

  @Test func disabledEntitiesAreRefusedUntilTheyAreEnabled() throws {
    let (server, token, entity) = try visitor()
    let path = "identity/entity/id/\(entity)"
    let lookup = "auth/token/lookup-self"
    #expect(server.send(.read, lookup, token: token).status == 200)
    #expect(server.send(.update, path, #"{"disabled":true}"#).status < 300)
    #expect(server.send(.read, lookup, token: token).status == 403)
    #expect(login(server, "ada").status == 403)
    #expect(login(server, "bob").status == 200)
    try server.restart()
    #expect(server.send(.read, lookup, token: token).status == 403)
    #expect(server.send(.update, path, #"{"disabled":false}"#).status < 300)
    #expect(server.send(.read, lookup, token: token).status == 200)
    #expect(login(server, "ada").json["auth"]?["entity_id"]?.stringValue == entity)
    #expect(server.send(.delete, path).status == 204)
    #expect(server.send(.read, lookup, token: token).status == 403)
  }
}
