import EngineAPI
import Primitives
import SecretMemory
import Testing

@testable import Kernel

private let two = ShareConfiguration(shares: 3, threshold: 2)

@Suite(.enabled(if: UnsealKeyPair.isAvailable)) struct UnsealKeyTests {
  /// A node with two sets of unseal keys: `default`, whose shares are `server.shares`, and `second`.
  private func serverWithTwoSets() throws -> (server: TestServer, second: [SecretBytes]) {
    let server = try TestServer(shares: 3, threshold: 2)
    return (server, try add("second", server, approving: server.shares))
  }

  private func add(
    _ name: String, _ server: TestServer, approving shares: [SecretBytes], approver: String? = nil
  ) throws -> [SecretBytes] {
    let state = try #require(server.node.state)
    let nonce = try server.node.unsealKeys.beginAdding(state, name: name, shares: two, approver: approver).nonce
    return try approve(name, server, shares, nonce)
  }

  private func remove(_ name: String, _ server: TestServer, approving shares: [SecretBytes], approver: String? = nil)
    throws
  {
    let state = try #require(server.node.state)
    let status = try #require(try server.node.unsealKeys.beginRemoving(state, name: name, approver: approver))
    _ = try approve(name, server, shares, status.nonce)
  }

  private func approve(
    _ name: String, _ server: TestServer, _ shares: [SecretBytes], _ nonce: String
  ) throws -> [SecretBytes] {
    let state = try #require(server.node.state)
    _ = try server.node.unsealKeys.approve(state, name: name, share: shares[0], nonce: nonce)
    guard
      case .complete(let new) = try server.node.unsealKeys.approve(
        state, name: name, share: shares[1], nonce: nonce)
    else { throw EngineError.invalid("not complete") }
    return new
  }

  private func opens(_ shares: [SecretBytes], _ server: TestServer) -> Bool {
    server.node.lifecycle.seal()
    for share in shares.prefix(2) { try? server.node.unsealer.unseal(share: share) }
    defer { if server.node.state == nil { try? server.node.unsealer.reset() } }
    return server.node.state != nil
  }

  @Test func eachSetUnseals() throws {
    let (server, second) = try serverWithTwoSets()
    #expect(opens(second, server))
    #expect(opens(server.shares, server))
    #expect(!opens([server.shares[0], second[0]], server))
    #expect(opens([second[2], second[1]], server))
    #expect(try server.node.unsealKeys.all(try #require(server.node.state)).map(\.name) == ["default", "second"])
  }

  @Test func wrongSharesDoNotApproveChanges() throws {
    let server = try TestServer(shares: 3, threshold: 2)
    let wrong = try Shares.split(SecretBytes(copying: [UInt8](repeating: 3, count: 32)), two, random: .seeded(4))
    #expect(throws: EngineError.invalid("the shares are wrong")) {
      try add("second", server, approving: wrong)
    }
    #expect(try server.node.unsealKeys.all(try #require(server.node.state)).count == 1)
    for name in ["default", "recovery", "", "A", "a/b"] {
      #expect(throws: EngineError.self) { try add(name, server, approving: server.shares) }
    }
  }

  @Test func removedSetCannotUnseal() throws {
    let (server, second) = try serverWithTwoSets()
    let third = try add("third", server, approving: second, approver: "second")
    let rootKey = try #require(server.node.state).barrier.currentRootKey
    // The key of this set is only available if its own holders approve.
    #expect(throws: EngineError.self) { try remove("third", server, approving: second, approver: "second") }
    try remove("third", server, approving: server.shares)
    #expect(try #require(server.node.state).barrier.currentRootKey != rootKey)
    #expect(!opens(third, server))
    #expect(opens(second, server))
    #expect(opens(server.shares, server))
    try remove("default", server, approving: second)
    #expect(!opens(server.shares, server))
    #expect(opens(second, server))
    #expect(throws: EngineError.invalid("these are the only keys that unseal this node")) {
      try remove("second", server, approving: second)
    }
  }

  @Test func rekeyingKeepsTheOtherSets() throws {
    let (server, second) = try serverWithTwoSets()
    let state = try #require(server.node.state)
    let nonce = try server.node.rekey.begin(.barrier, state, RekeyRequest(shares: two)).nonce
    for share in server.shares.prefix(2) {
      _ = try server.node.rekey.submit(.barrier, state, share: share, nonce: nonce)
    }
    #expect(!opens(server.shares, server))
    #expect(opens(second, server))
  }

  @Test func setWithoutApprovalIsActiveAfterThreeDays() throws {
    let server = try TestServer(shares: 3, threshold: 2)
    let state = try #require(server.node.state)
    let (late, _) = try server.node.unsealKeys.addLater(state, name: "late", shares: two)
    #expect(try server.node.sealStatus().warnings.contains { $0.contains("\"late\" count from") })
    server.clock.advance(.seconds(72 * 3600 - 1))
    server.node.maintain()
    #expect(!opens(late, server))
    #expect(opens(server.shares, server))
    server.clock.advance(.seconds(1))
    server.node.maintain()
    #expect(try server.node.sealStatus().warnings.isEmpty)
    #expect(opens(late, server))
  }

  @Test func anyShareHolderCanStopAPendingSet() throws {
    let server = try TestServer(shares: 3, threshold: 2)
    let state = try #require(server.node.state)
    let (late, _) = try server.node.unsealKeys.addLater(state, name: "late", shares: two)
    let denied = EngineError.list(status: 403, ["permission denied"])
    #expect(throws: denied) { try server.node.unsealKeys.stop(state, name: "late", share: late[0]) }
    #expect(throws: denied) {
      try server.node.unsealKeys.stop(
        state, name: "late", share: SecretBytes(copying: [UInt8](repeating: 1, count: 33)))
    }
    try server.node.unsealKeys.stop(state, name: "late", share: server.shares[2])
    server.clock.advance(.hours(100))
    server.node.maintain()
    #expect(!opens(late, server))
  }

  @Test func onlyARootTokenChangesSets() throws {
    let server = try TestServer()
    try server.policy("all", #"path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }"#)
    let token = try server.token(["all"])
    let body = #"{"secret_shares":1,"secret_threshold":1,"all_lost":true}"#
    #expect(server.send(.update, "sys/unseal-keys/x", body, token: token).status == 403)
    #expect(server.send(.read, "sys/unseal-keys", token: token).status == 403)
    #expect(server.send(.update, "sys/unseal-keys/x", body).status == 200)
    #expect(server.send(.read, "sys/unseal-keys").data["keys"] == ["default", "x"])
    #expect(server.send(.update, "sys/unseal-keys/x/stop", #"{"key":"zz"}"#, token: "").status == 400)
  }
}
