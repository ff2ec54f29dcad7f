import EngineAPI
import JSONText
import Primitives
import Testing

@testable import Kernel

/// Mounts whose engine this program does not contain, for example after a downgrade.
struct AbsentEngineTests {
  /// Has a lease and a stored key at `lent/`, which remain when the engine is missing.
  private struct LeasingEngine: Engine {
    static let names: NameForm = .exact

    static let type = EngineType(name: "lender", mountClass: .secret, version: "v1") { context in
      MountedEngine(LeasingEngine(context: context))
    }
    static let routes: [Route<LeasingEngine>] = [
      Route(
        "lease", summary: "A secret with a lease",
        [
          .read: { engine, _ in
            try engine.context.storage.put("kept", [1])
            var reply = Reply.data(["a": 1])
            reply.lease = LeaseRequest(
              kind: "lent", internalData: [:], ttl: .seconds(600), maxTTL: .zero, renewable: true)
            return reply
          }
        ])
    ]
    let context: MountContext
  }

  private static let known = TestServer.engines + [LeasingEngine.type]

  /// - Returns: a server without `lender` and `badge`, and the storage prefix and the lease that `lender` left.
  private func serverWithoutEngines() throws -> (server: TestServer, prefix: String, lease: String) {
    let server = try TestServer()
    try server.restart(engines: Self.known)
    server.enable("lent", "lender", options: #"{"colour":"blue"}"#)
    #expect(server.send(.update, "sys/auth/badge", #"{"type":"badge"}"#).status == 204)
    let lease = try #require(server.send(.read, "lent/lease").json["lease_id"]?.stringValue)
    let prefix = try #require(server.node.state?.rootNamespace.mounts.mount(.secret, "lent/")).entry.storagePrefix
    try server.restart(engines: TestServer.engines.filter { $0.name != "badge" })
    return (server, prefix, lease)
  }

  @Test func mountIsListedWithItsStoredSettings() throws {
    let (server, _, _) = try serverWithoutEngines()
    let listed = try #require(server.send(.read, "sys/mounts").data["lent/"])
    #expect(listed["type"] == "lender")
    #expect(listed["options"]?["colour"] == "blue")
    #expect(listed["running_plugin_version"] == "")
    #expect(server.send(.read, "sys/mounts/lent").data["accessor"] == listed["accessor"])
    #expect(server.send(.read, "sys/auth").data["badge/"]?["type"] == "badge")
    #expect(server.send(.read, "sys/mounts/lent/tune").status == 200)
  }

  @Test func requestsGetAnExplanation() throws {
    let (server, _, lease) = try serverWithoutEngines()
    let why = { (engine: String) in
      ["the engine \"\(engine)\" of this mount is not in this program; its data is kept, but not available"]
    }
    for operation in [EngineAPI.Operation.read, .list, .update, .delete] {
      let response = server.send(operation, "lent/lease")
      #expect(response.status == 501)
      #expect(response.errors == why("lender"))
    }
    let login = server.send(.update, "auth/badge/login", #"{"name":"bob"}"#, token: "")
    #expect(login.status == 501)
    #expect(login.errors == why("badge"))
    // Without a permission, a client learns nothing about the mount.
    #expect(server.send(.read, "lent/lease", token: "").status == 403)
    #expect(server.send(.update, "sys/leases/renew", #"{"lease_id":"\#(lease)"}"#).status >= 400)
    #expect(server.send(.update, "sys/leases/lookup", #"{"lease_id":"\#(lease)"}"#).status == 200)
    let document = server.send(.read, "sys/internal/specs/openapi").text
    #expect(document.contains("\"/sys/mounts/"))
    #expect(!document.contains("\"/lent/"))
  }

  @Test func mountWorksAgainWithItsEngine() throws {
    let (server, prefix, lease) = try serverWithoutEngines()
    // The engine is missing, so its lease cannot be revoked and remains. The error contains its ID.
    let move = server.send(.update, "sys/remount", #"{"from":"lent","to":"elsewhere"}"#)
    let id = try #require(move.json["data"]?["migration_id"]?.stringValue)
    let info = server.send(.read, "sys/remount/status/\(id)").json["data"]?["migration_info"]
    #expect(info?["status"]?.stringValue == "failure")
    try server.restart(engines: Self.known)
    #expect(server.send(.read, "lent/lease").status == 200)
    #expect(try server.disk.keys(prefix).count == 1)
    #expect(!lease.isEmpty)
  }

  @Test func disablingDeletesDataAndLeases() throws {
    let (server, prefix, lease) = try serverWithoutEngines()
    #expect(try !server.disk.keys(prefix).isEmpty)
    #expect(server.send(.delete, "sys/mounts/lent").status == 204)
    #expect(server.send(.delete, "sys/auth/badge").status == 204)
    for _ in 0..<2 {
      #expect(try server.disk.keys(prefix).isEmpty)
      #expect(server.send(.read, "lent/lease").status == 404)
      #expect(server.send(.read, "sys/mounts").data["lent/"] == nil)
      #expect(server.send(.read, "sys/auth").data["badge/"] == nil)
      #expect(server.send(.update, "sys/leases/lookup", #"{"lease_id":"\#(lease)"}"#).status == 400)
      try server.restart(engines: Self.known)
    }
    server.enable("lent", "kv")
  }
}
