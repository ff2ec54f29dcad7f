import EngineAPI
import JSONText
import Primitives
import Testing

@testable import Kernel

/// What happens to leases if the audit log cannot record the response.
struct AuditFailureTests {
  private struct LeasingEngine: Engine {
    static let names: NameForm = .exact

    static let type = EngineType(name: "lender", mountClass: .secret, version: "v1") { _ in
      MountedEngine(LeasingEngine())
    }
    static let routes: [Route<LeasingEngine>] = [
      Route(
        "lease", summary: "A secret with a lease",
        [
          .update: { _, _ in
            var reply = Reply.data(["a": 1])
            reply.lease = LeaseRequest(
              kind: "lent", internalData: [:], ttl: .seconds(600), maxTTL: .zero, renewable: true)
            return reply
          }
        ])
    ]

    func renew(_ lease: LeaseRequest, increment: TimeSpan) throws -> LeaseRequest { lease }
    func revoke(_ lease: LeaseRequest) throws {}
  }

  private func auditedServer() throws -> TestServer {
    let server = try TestServer()
    try server.restart(engines: TestServer.engines + [LeasingEngine.type])
    server.enable("lent", "lender")
    #expect(server.send(.update, "sys/audit/tape", #"{"type":"tape"}"#).status == 204)
    return server
  }

  private func leases(_ server: TestServer) throws -> [String] {
    let entries = server.send(.list, "sys/leases/lookup/lent/lease")
    return entries.data["keys"]?.arrayValue?.compactMap(\.stringValue) ?? []
  }

  @Test func newLeaseIsRevoked() throws {
    let server = try auditedServer()
    server.auditDevice.failAfter(writes: 1)
    #expect(server.send(.update, "lent/lease").status == 500)
    server.auditDevice.failAfter(writes: nil)
    #expect(server.send(.update, "sys/leases/tidy").status < 300)
    // A lease whose revocation is being retried cannot be renewed.
    for name in try leases(server) {
      #expect(server.send(.update, "sys/leases/renew", #"{"lease_id":"lent/lease/\#(name)"}"#).status == 400)
    }
  }

  @Test func renewedLeaseIsKept() throws {
    let server = try auditedServer()
    let lease = try #require(server.send(.update, "lent/lease").json["lease_id"]?.stringValue)
    server.auditDevice.failAfter(writes: 1)
    #expect(server.send(.update, "sys/leases/renew", #"{"lease_id":"\#(lease)"}"#).status == 500)
    server.auditDevice.failAfter(writes: nil)
    let lookup = server.send(.update, "sys/leases/lookup", #"{"lease_id":"\#(lease)"}"#)
    #expect(lookup.data["renewable"] == true)
    #expect(server.send(.update, "sys/leases/renew", #"{"lease_id":"\#(lease)"}"#).status == 200)
  }
}
