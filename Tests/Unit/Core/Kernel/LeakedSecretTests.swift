import EngineAPI
import JSONText
import Primitives
import Testing

@testable import Kernel

struct LeakedSecretTests {
  @Test func findsTokensByTheirHashedAccessors() throws {
    let server = try TestServer()
    #expect(server.send(.update, "sys/audit/tape", #"{"type":"tape"}"#).status == 204)
    server.enable("secret", "kv")
    try server.policy("p", #"path "secret/*" { capabilities = ["read"] }"#)
    let token = try server.token(["p"])
    let lookup = JSONText(["token": .string(token)] as JSONObject).string
    let accessor = server.send(.update, "auth/token/lookup", lookup).data["accessor"]
    _ = server.send(.read, "secret/a", token: token)
    let hash = try #require(
      server.auditDevice.entries.last { $0["request"]?["path"] == "secret/a" }?["auth"]?["accessor"])
    #expect(hash != accessor)
    let body = JSONText(["hashes": [hash, "hmac-sha256:other"]] as JSONObject).string
    let found = server.send(.update, "sys/audit-accessors/tape", body).data["tokens"]
    #expect(found?.objectValue?.members.count == 1)
    #expect(found?[hash.stringValue ?? ""]?["accessor"] == accessor)
    #expect(server.send(.update, "sys/audit-accessors/none", body).status == 400)
    #expect(server.send(.update, "sys/audit-accessors/tape", body, token: token).status == 403)
  }
}
