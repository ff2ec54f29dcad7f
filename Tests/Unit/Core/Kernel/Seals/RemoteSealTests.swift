import EngineAPI
import Primitives
import SealAPI
import SecretMemory
import StaticSeal
import Testing
import TimeFixture

@testable import Kernel

/// A seal whose key is in another system, which can fail.
private final class RemoteSeal: Seal {
  struct State {
    var failure: SealError?
    /// Only `wrap` fails.
    var refusesToWrap = false
    var calls = 0
  }
  let state = Locked(State())
  private let key: StaticSeal

  init(_ digit: String = "a") throws {
    key = try StaticSeal(
      .init(currentKeyID: digit, currentKey: String(repeating: digit, count: 64)), random: .seeded(5))
  }

  let type = "remote"
  func fail(_ failure: SealError?) { state.withLock { $0.failure = failure } }

  private func respond(isWrap: Bool = false) throws(SealError) {
    try state.withLock { state throws(SealError) in
      state.calls += 1
      if let failure = state.failure { throw failure }
      if isWrap && state.refusesToWrap { throw .refused("not allowed to encrypt") }
    }
  }
  func wrap(_ key: SecretBytes) throws(SealError) -> SealedKey {
    try respond(isWrap: true)
    return try self.key.wrap(key)
  }
  func unwrap(_ sealed: SealedKey) throws(SealError) -> SecretBytes {
    try respond()
    return try key.unwrap(sealed)
  }
  func check() throws(SealError) { try respond() }
  func recognizes(_ sealed: SealedKey) -> Bool { key.recognizes(sealed) }
}

private let away = SealError.unavailable("the service does not answer")

private func seals(_ remote: RemoteSeal..., names: [String] = ["one", "two"]) -> ConfiguredSeals {
  var seals = TestServer.seals
  seals.automatic = zip(names, remote).map { NamedSeal(name: $0, seal: $1) }
  return seals
}

private let three = ShareConfiguration(shares: 3, threshold: 2)

extension TestServer {
  fileprivate convenience init(_ seals: ConfiguredSeals, recoveryUnseals: Bool) throws {
    try self.init(shares: 0, seals: seals)
    var request = InitializationRequest(unseal: .empty, recovery: three)
    request.recoveryUnseals = recoveryUnseals
    try initialize(request)
    try unsealAndCheck()
  }

  fileprivate func unsealAndCheck() throws {
    try node.unsealer.unsealAutomatically()
    node.wrapping.firstCheck.awaitEnd(atMost: .hangLimit)
  }

  fileprivate func rekeyRecovery(unseals: Bool?, with shares: [SecretBytes]) throws -> [SecretBytes] {
    let state = try #require(node.state)
    var request = RekeyRequest(shares: three)
    request.recoveryUnseals = unseals
    let nonce = try node.rekey.begin(.recovery, state, request).nonce
    _ = try node.rekey.submit(.recovery, state, share: shares[0], nonce: nonce)
    guard case .complete(_, let new) = try node.rekey.submit(.recovery, state, share: shares[1], nonce: nonce)
    else { throw EngineError.invalid("not complete") }
    return new
  }

  fileprivate func opens(with shares: [SecretBytes]) throws -> Bool {
    try replaceNode()
    for share in shares.prefix(2) { try? node.unsealer.unseal(share: share) }
    node.wrapping.firstCheck.awaitEnd(atMost: .hangLimit)
    return node.state != nil
  }
}

@Suite struct RemoteSealTests {
  @Test func refusalDuringInitialisationLeavesAnEmptyNode() throws {
    let remote = try RemoteSeal()
    let server = try TestServer(shares: 0, seals: seals(remote))
    remote.state.withLock { $0.refusesToWrap = true }
    #expect(throws: SealError.refused("not allowed to encrypt")) { try server.initialize(recovery: three) }
    #expect(try !server.node.isInitialized)
    #expect(try server.disk.keys().isEmpty)
    remote.state.withLock { $0.refusesToWrap = false }
    try server.initialize(recovery: three)
    try server.unsealAndCheck()
    #expect(server.node.state != nil)
  }

  @Test func runningNodeWorksOnWithoutItsSeal() throws {
    let remote = try RemoteSeal()
    let server = try TestServer(seals(remote), recoveryUnseals: false)
    remote.fail(away)
    server.clock.advance(.minutes(10))
    server.node.maintain()
    server.enable("kv", "kv")
    #expect(server.send(.update, "sys/rotate").status == 204)
    let since = server.clock.now
    #expect(server.node.sealStore.health.map(\.failingSince) == [since])
    #expect(try server.node.sealStatus().warnings.map { $0.hasPrefix("the seal \"one\" cannot be reached") } == [true])
    let status = server.send(.read, "sys/seal-backend-status").json
    #expect(status["healthy"] == false && status["unhealthy_since"]?.stringValue == since.rfc3339)

    remote.fail(nil)
    server.clock.advance(.minutes(1))
    server.node.maintain()
    #expect(server.node.sealStore.health.map(\.failingSince) == [nil])
    #expect(try server.node.sealStatus().warnings.isEmpty)
  }

  @Test func sealsAreUsedInTheOrderOfTheConfiguration() throws {
    let (first, second) = try (RemoteSeal("a"), RemoteSeal("b"))
    let server = try TestServer(seals(first, second), recoveryUnseals: false)
    server.seals = seals(second, first, names: ["two", "one"])
    first.state.withLock { $0.calls = 0 }
    server.node.lifecycle.seal()
    try server.replaceNode()
    first.fail(away)
    try server.unsealAndCheck()
    #expect(server.node.state != nil)
    // Only the check after unsealing called the first one.
    #expect(first.state.withLock { $0.calls } == 1)
  }

  @Test func mistakesAppearAtTheFirstStart() throws {
    let (first, second) = try (RemoteSeal("a"), RemoteSeal("b"))
    let server = try TestServer(shares: 0, seals: seals(first, second))
    first.fail(.refused("no such key"))
    try server.node.sealStore.checkAtStart()
    second.fail(away)
    try server.node.sealStore.checkAtStart()
    second.fail(.refused("no such key"))
    #expect(throws: SealError.refused("no such key")) { try server.node.sealStore.checkAtStart() }
  }

  // MARK: Recovery keys that unseal

  @Test(.enabled(if: UnsealKeyPair.isAvailable)) func recoveryKeysUnsealWithoutAnySealIfChosen() throws {
    for unseals in [true, false] {
      let remote = try RemoteSeal()
      let server = try TestServer(seals(remote), recoveryUnseals: unseals)
      remote.fail(away)
      #expect(try server.opens(with: server.shares) == unseals)
      #expect(try !server.opens(with: [server.shares[0]]))
    }
  }

  @Test(.enabled(if: UnsealKeyPair.isAvailable)) func theChoiceChangesOnlyWithNewKeys() throws {
    let remote = try RemoteSeal()
    let server = try TestServer(seals(remote), recoveryUnseals: false)
    let able = try server.rekeyRecovery(unseals: true, with: server.shares)
    let next = try server.rekeyRecovery(unseals: nil, with: able)
    remote.fail(away)
    #expect(try !server.opens(with: server.shares))
    #expect(try !server.opens(with: able))
    #expect(try server.opens(with: next))
    remote.fail(nil)
    let unable = try server.rekeyRecovery(unseals: false, with: next)
    #expect(try server.node.unsealKeys.all(try #require(server.node.state)).isEmpty)
    remote.fail(away)
    #expect(try !server.opens(with: next))
    #expect(try !server.opens(with: unable))
    remote.fail(nil)
    #expect(try server.opens(with: unable))
  }

  @Test(.enabled(if: UnsealKeyPair.isAvailable)) func activeRecoveryKeysReachTheirHolders() throws {
    let remote = try RemoteSeal()
    let server = try TestServer(seals(remote), recoveryUnseals: true)
    // The commit that activates them succeeds, and the later rotation fails.
    server.disk.failAfter(commits: 1)
    let new = try server.rekeyRecovery(unseals: nil, with: server.shares)
    server.disk.failAfter(commits: nil)
    remote.fail(away)
    #expect(try server.opens(with: new))
  }

  @Test(.enabled(if: UnsealKeyPair.isAvailable)) func migrationKeepsTheChoiceBetweenSealsOnly() throws {
    let (first, second) = try (RemoteSeal("a"), RemoteSeal("b"))
    let server = try TestServer(seals(first), recoveryUnseals: true)
    server.seals = seals(second, names: ["two"])
    server.seals.disabled = [NamedSeal(name: "one", seal: first)]
    // The recovery keys suffice, even if the old seal is lost.
    first.fail(away)
    try server.replaceNode()
    for share in server.shares.prefix(2) { try server.node.unsealer.unseal(share: share, migrates: true) }
    #expect(server.node.state != nil)
    second.fail(away)
    #expect(try server.opens(with: server.shares))
    second.fail(nil)

    server.seals = TestServer.seals
    server.seals.disabled = [NamedSeal(name: "two", seal: second)]
    try server.replaceNode()
    for share in server.shares.prefix(2) { try server.node.unsealer.unseal(share: share, migrates: true) }
    #expect(try server.node.unsealKeys.all(try #require(server.node.state)).map(\.name) == ["default"])
    server.seals = TestServer.seals
    #expect(try server.opens(with: server.shares))
  }

  @Test func onlyRecoveryKeysCanBeChosenToUnseal() throws {
    var request = InitializationRequest(unseal: three, recovery: .empty)
    request.recoveryUnseals = true
    let server = try TestServer(shares: 0)
    #expect(throws: EngineError.invalid("recovery_keys_unseal needs recovery keys")) {
      _ = try server.node.initializer.initialize(request)
    }
  }

  // MARK: Verification

  @Test func verifiesSealsAndSingleKeys() throws {
    let (first, second) = try (RemoteSeal("a"), RemoteSeal("b"))
    let server = try TestServer(seals(first, second), recoveryUnseals: false)
    #expect(try server.node.sealStatus().keysVerified == nil)
    second.fail(away)
    func verify(_ share: SecretBytes?) -> TestResponse {
      let key = share.map { $0.withBytes { Hex.encode($0) } } ?? ""
      return server.send(.update, "sys/verify-seal", #"{"key":"\#(key)"}"#)
    }
    let response = verify(nil).data
    #expect(response["seals"]?.arrayValue?.map { $0["usable"] } == [true, false])
    #expect(response["seals"]?.arrayValue?.last?["problem"]?.stringValue == away.description)
    #expect(verify(server.shares[1]).data["key_belongs_to"] == "recovery")
    #expect(verify(server.shares[1]).data["key_sets"]?.arrayValue?.first?["verified"] == 1)
    #expect(verify(server.shares[0]).data["key_sets"]?.arrayValue?.first?["verified"] == 2)
    let wrong = SecretBytes(copying: RandomSource.seeded(3).bytes(33))
    #expect(verify(wrong).errors == ["this is none of the present keys of this node"])
    #expect(server.node.state != nil)

    let time = server.clock.now
    try server.replaceNode()
    try server.unsealAndCheck()
    #expect(try server.node.sealStatus().keysVerified == time)
    second.fail(nil)
    _ = try server.rekeyRecovery(unseals: nil, with: server.shares)
    #expect(verify(nil).data["key_sets"]?.arrayValue?.first?["verified"] == 0)
  }
}
