import EngineAPI
import JSONText
import Primitives
import Testing

@testable import Kernel

struct EmergencyAccessTests {
  private func create(_ server: TestServer, _ name: String, _ body: String, token: String? = nil) -> TestResponse {
    server.send(.update, "sys/emergency-access/\(name)", body, token: token)
  }

  private func logIn(_ server: TestServer, _ code: String) -> TestResponse {
    server.send(.update, "sys/emergency-login", #"{"code":"\#(code)"}"#, token: "")
  }

  private func server() throws -> TestServer {
    let server = try TestServer()
    try server.policy("operators", #"path "sys/mounts" { capabilities = ["read"] }"#)
    return server
  }

  @Test func aCodeWorksOnceForOneHour() throws {
    let server = try server()
    let created = create(server, "oncall", #"{"policies":["operators"]}"#)
    let code = try #require(created.data["code"]?.stringValue)
    #expect(code.utf8.count == 34)
    #expect(server.send(.read, "sys/emergency-access/oncall").data["state"] == "ready")
    #expect(logIn(server, "WRONG").status == 403)
    // People copy it from paper.
    let response = logIn(server, code.lowercased().split(separator: "-").joined(separator: " "))
    let auth = try #require(response.json["auth"])
    #expect(auth["policies"] == ["operators"] && auth["lease_duration"] == 3600 && auth["renewable"] == false)
    let token = try #require(auth["client_token"]?.stringValue)
    #expect(server.send(.read, "sys/mounts", token: token).status == 200)
    #expect(server.send(.read, "sys/policies/acl/operators", token: token).status == 403)
    #expect(logIn(server, code).status == 403)
    #expect(server.send(.read, "sys/emergency-access/oncall").data["state"] == "used")
    #expect(server.node.composition.metrics.counter("vault.core.emergency_access.used").total == 1)
    server.clock.advance(.seconds(3601))
    #expect(server.send(.read, "sys/mounts", token: token).status == 403)
  }

  /// The limits of an access, which protect against people who may create one.
  @Test func limits() throws {
    let server = try server()
    #expect(create(server, "a", #"{"policies":["root"]}"#).status == 400)
    #expect(create(server, "a", #"{"policies":[]}"#).status == 400)
    #expect(create(server, "a", #"{"policies":["absent"]}"#).status == 400)
    #expect(create(server, "a", #"{"policies":["operators"],"ttl":"91d"}"#).status == 400)
    #expect(create(server, String(repeating: "a", count: 65), #"{"policies":["operators"]}"#).status == 400)
    try server.policy("maker", #"path "sys/emergency-access/*" { capabilities = ["create", "update", "sudo"] }"#)
    try server.policy("weak", #"path "sys/emergency-access/*" { capabilities = ["create", "update"] }"#)
    let maker = try server.token(["maker"])
    #expect(create(server, "a", #"{"policies":["operators"]}"#, token: maker).status == 403)
    #expect(create(server, "a", #"{"policies":["maker"]}"#, token: maker).status == 200)
    #expect(create(server, "a", #"{"policies":["weak"]}"#, token: try server.token(["weak"])).status == 403)
  }

  @Test func endsWithItsTimeAndWhenDeleted() throws {
    let server = try server()
    let first = create(server, "a", #"{"policies":["operators"],"ttl":"30d"}"#).data["code"]?.stringValue ?? ""
    #expect(try server.node.sealStatus().warnings.isEmpty)
    server.clock.advance(.hours(20 * 24))
    #expect(try server.node.sealStatus().warnings.contains { $0.contains("emergency") })
    server.clock.advance(.hours(10 * 24))
    #expect(logIn(server, first).status == 403)
    let second = create(server, "a", #"{"policies":["operators"]}"#).data["code"]?.stringValue ?? ""
    #expect(server.send(.list, "sys/emergency-access").data["keys"] == ["a"])
    #expect(server.send(.delete, "sys/emergency-access/a").status == 204)
    #expect(logIn(server, second).status == 403)
  }

  @Test func isBlockedWithItsCreator() throws {
    let server = try server()
    try server.policy("maker", #"path "sys/emergency-access/*" { capabilities = ["create", "update", "sudo"] }"#)
    let ann = try server.person("ann", policies: ["maker"])
    let codes = ["a", "b"].map { create(server, $0, #"{"policies":["maker"]}"#, token: ann.token).data["code"] }
      .compactMap { $0?.stringValue }
    try #require(codes.count == 2)
    server.send(.update, "identity/entity/id/\(ann.entity)", #"{"disabled":true}"#)
    #expect(logIn(server, codes[0]).status == 403)
    #expect(server.send(.read, "sys/emergency-access/a").data["state"] == "blocked")
    #expect(try server.node.sealStatus().warnings.contains { $0.contains("emergency") })
    server.send(.update, "identity/entity/id/\(ann.entity)", #"{"disabled":false}"#)
    #expect(logIn(server, codes[0]).status == 200)
    server.send(.delete, "identity/entity/id/\(ann.entity)")
    #expect(logIn(server, codes[1]).status == 403)
  }

  /// Without a record, nobody gets a token.
  @Test func isAuditedBeforeTheTokenExists() throws {
    let server = try server()
    #expect(server.send(.update, "sys/audit/tape", #"{"type":"tape"}"#).status == 204)
    let code = create(server, "a", #"{"policies":["operators"]}"#).data["code"]?.stringValue ?? ""
    server.auditDevice.failAfter(writes: 0)
    #expect(logIn(server, code).status == 500)
    server.auditDevice.failAfter(writes: nil)
    #expect(logIn(server, code).status == 200)
    #expect(!server.auditDevice.text.contains(code))
  }
}
