import EngineAPI
import Primitives
import StorageAPI
import Testing

@testable import Kernel

@Suite struct RootGenerationAccessTests {
  private let path = "sys/generate-root/attempt"

  @Test func newNodesRequireATokenWithSudo() throws {
    let server = try TestServer()
    for operation in [EngineAPI.Operation.read, .update, .delete] {
      #expect(server.send(operation, path, token: "").status == 403)
    }
    try server.policy("plain", #"path "sys/generate-root/*" { capabilities = ["read", "update"] }"#)
    #expect(try server.send(.read, path, token: server.token(["plain"])).status == 403)
    try server.policy("operator", #"path "sys/generate-root/*" { capabilities = ["read", "update", "sudo"] }"#)
    #expect(try server.send(.update, path, token: server.token(["operator"])).status == 200)
    #expect(server.send(.delete, path).status == 204)
    #expect(server.send(.read, "sys/seal-status", token: "").json["warnings"] == nil)
  }

  @Test func sharesNeedNoTokenAndDoNotRevealTheNonce() throws {
    let server = try TestServer()
    let nonce = try #require(server.send(.update, path).json["nonce"]?.stringValue)
    let share = server.shares[0].withBytes { Hex.encode(Array($0)) }
    func add(_ nonce: String) -> TestResponse {
      server.send(.update, "sys/generate-root/update", #"{"key":"\#(share)","nonce":"\#(nonce)"}"#, token: "")
    }
    let refused = add("wrong")
    #expect(refused.status == 400 && refused.errors == ["incorrect nonce supplied"])
    #expect(add(nonce).json["complete"] == true)
  }

  @Test func nodesOfTheFirstReleaseStayOpenAndWarn() throws {
    let server = try TestServer()
    let state = try #require(server.node.state)
    _ = try state.barrier.commit(WriteBatch(writes: [.put(key: StoragePaths.openRootGeneration, value: [1])]))
    try server.restart()
    #expect(server.send(.read, path, token: "").status == 200)
    let warnings = server.send(.read, "sys/seal-status", token: "").warnings
    #expect(warnings == [RootGenerationAccess.advice])
  }

  @Test func configurationOverridesTheRecord() throws {
    let server = try TestServer()
    let barrier = try #require(server.node.state).barrier
    #expect(try RootGenerationAccess(in: barrier, configured: nil).isOpen == false)
    let opened = try RootGenerationAccess(in: barrier, configured: true)
    #expect(opened.isOpen && !opened.isOpenByAge)
    _ = try barrier.commit(WriteBatch(writes: [.put(key: StoragePaths.openRootGeneration, value: [1])]))
    let closed = try RootGenerationAccess(in: barrier, configured: false)
    #expect(!closed.isOpen && !closed.isOpenByAge)
  }
}
