import EngineAPI
import JSONText
import Primitives
import SecretMemory
import Testing

@testable import Kernel

struct LifecycleTests {
  @Test func initialisationCanBeRepeatedAfterAnyCrash() throws {
    let whole = try TestServer(shares: 0)
    try whole.initialize(shares: 3, threshold: 2)
    let commits = whole.disk.commits
    #expect(commits > 3)

    for survived in 0...commits {
      let server = try TestServer(shares: 0)
      server.disk.failAfter(commits: survived)
      let isDone = (try? server.initialize(shares: 3, threshold: 2)) != nil
      #expect(isDone == (survived == commits))
      server.disk.failAfter(commits: nil)

      try server.replaceNode()
      #expect(try server.node.isInitialized == isDone, "died after commit \(survived)")
      if !isDone { try server.initialize(shares: 3, threshold: 2) }
      for share in server.shares.suffix(2) { try server.node.unsealer.unseal(share: share) }
      #expect(server.send(.read, "auth/token/lookup-self").data["policies"] == ["root"])
      #expect(throws: EngineError.invalid("Vault is already initialized")) { try server.initialize() }
      // The data of the interrupted attempt was deleted.
      #expect(try server.disk.keys("core/mounts/").count == 4)
    }
  }

  @Test func unsealingWorksAfterACrashDuringTheFirstUnsealing() throws {
    let whole = try TestServer(shares: 0)
    try whole.initialize()
    let before = whole.disk.commits
    try whole.unseal()
    let commits = whole.disk.commits - before
    #expect(commits > 0)

    for survived in 0..<commits {
      let server = try TestServer(shares: 0)
      try server.initialize()
      server.disk.failAfter(commits: survived)
      #expect(throws: (any Error).self) { try server.unseal() }
      #expect(server.node.state == nil)
      server.disk.failAfter(commits: nil)
      try server.unseal()
      #expect(server.send(.read, "sys/policies/acl/default").status == 200)
    }
  }

  private func status(_ server: TestServer) -> JSONValue { server.send(.read, "sys/seal-status", token: "").json }

  private func give(_ share: SecretBytes, _ server: TestServer) -> TestResponse {
    let text = share.withBytes { Hex.encode($0) }
    return server.send(.update, "sys/unseal", #"{"key":"\#(text)"}"#, token: "")
  }

  @Test func sharesCountOnceAndResetDeletesThem() throws {
    let server = try TestServer(shares: 0)
    #expect(status(server)["initialized"] == false)
    try server.initialize(shares: 5, threshold: 3)
    #expect(status(server)["t"] == 3 && status(server)["n"] == 5)

    let first = give(server.shares[0], server)
    #expect(first.json["progress"] == 1)
    let nonce = try #require(first.json["nonce"]?.stringValue)
    #expect(!nonce.isEmpty)
    #expect(give(server.shares[0], server).json["progress"] == 1)
    #expect(give(server.shares[1], server).json["progress"] == 2)
    #expect(status(server)["nonce"]?.stringValue == nonce)

    let reset = server.send(.update, "sys/unseal", #"{"reset":true}"#, token: "")
    #expect(reset.json["progress"] == 0)
    #expect(reset.json["nonce"] == "")
    #expect(give(server.shares[2], server).json["progress"] == 1)
    #expect(give(server.shares[0], server).json["sealed"] == true)
    #expect(give(server.shares[4], server).json["sealed"] == false)
    #expect(status(server)["progress"] == 0)
    #expect(server.send(.update, "sys/unseal", #"{"reset":true}"#, token: "").errors == ["vault is unsealed"])
  }

  @Test func correctSharesUnsealAfterWrongOnes() throws {
    let server = try TestServer(shares: 0)
    try server.initialize(shares: 3, threshold: 2)
    #expect(give(SecretBytes(copying: [UInt8](repeating: 1, count: 15)), server).status == 400)
    #expect(give(SecretBytes(copying: [UInt8](repeating: 1, count: 34)), server).status == 400)
    #expect(status(server)["progress"] == 0)

    var damaged = server.shares[1].withBytes { Array($0) }
    damaged[3] ^= 1
    _ = give(server.shares[0], server)
    let response = give(SecretBytes(copying: damaged), server)
    #expect(response.status == 400)
    #expect(status(server)["sealed"] == true)
    #expect(status(server)["progress"] == 0)
    _ = give(server.shares[0], server)
    #expect(give(server.shares[1], server).json["sealed"] == false)
  }

  @Test func sealingWaitsForRunningRequestsAndRefusesNewOnes() throws {
    let server = try TestServer()
    server.enable("lock", "lock")
    let node = server.node
    let waiting = server.request(.read, "lock/wait")
    let late = server.request(.read, "sys/mounts")
    let under = ConditionLocked<TestResponse?>(nil)
    let isSealed = ConditionLocked(false)

    let reader = try #require(
      BackgroundThread {
        let response = TestServer.response(RequestPipeline(node: node).handle(waiting))
        under.update { $0 = response }
      })
    _ = BlockingEngine.state.wait { $0.isWaiting ? true : nil }
    let state = try #require(node.state)
    let sealer = try #require(
      BackgroundThread {
        node.lifecycle.seal()
        isSealed.update { $0 = true }
      })
    // After the gate closes, new requests are refused, although the first one is still running.
    while state.gate.enter() { state.gate.leave() }
    #expect(TestServer.response(RequestPipeline(node: node).handle(late)).errors == ["Vault is sealed"])
    #expect(!isSealed.withLock { $0 })
    BlockingEngine.state.update { $0.isOpen = true }
    reader.join()
    sealer.join()
    #expect(under.withLock { $0 }?.data["inside"] == true)
    #expect(isSealed.withLock { $0 })
    #expect(server.send(.read, "sys/mounts").status == 503)
  }

  @Test func sealingByRequestDoesNotWaitForItself() throws {
    let server = try TestServer()
    #expect(server.send(.update, "sys/seal").status == 204)
    #expect(server.send(.read, "secret/a").errors == ["Vault is sealed"])
    #expect(status(server)["sealed"] == true)
    // A sealed node cannot check tokens.
    #expect(server.send(.update, "sys/seal", token: "").status == 204)
    try server.unseal()
    #expect(server.send(.read, "sys/mounts").status == 200)
  }
}
