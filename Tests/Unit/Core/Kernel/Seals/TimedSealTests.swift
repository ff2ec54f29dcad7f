import Primitives
import SealAPI
import SecretMemory
import Testing

@testable import Kernel

/// Responds when the test opens it.
final class HangingSeal: Seal {
  struct State {
    var calls = 0
    var isOpen = false
  }
  let state = ConditionLocked(State())
  let type = "hanging"

  func wrap(_ key: SecretBytes) throws(SealError) -> SealedKey {
    wait()
    return SealedKey(ciphertext: key.withBytes { Array($0) }, keyID: "hanging")
  }

  func unwrap(_ sealed: SealedKey) throws(SealError) -> SecretBytes {
    wait()
    return SecretBytes(copying: sealed.ciphertext)
  }

  private func wait() {
    state.update { $0.calls += 1 }
    _ = state.wait { $0.isOpen ? true : nil }
  }
}

private let key = SecretBytes(copying: [UInt8](repeating: 7, count: 32))

@Suite struct TimedSealTests {
  @Test func returnsResultsWithinTheTimeout() throws {
    let hanging = HangingSeal()
    hanging.state.update { $0.isOpen = true }
    let seal = TimedSeal(hanging)
    #expect(try seal.unwrap(try seal.wrap(key)) == key)
  }

  @Test func hangingSealTimesOutAndIsNotCalledForever() throws {
    let hanging = HangingSeal()
    let seal = TimedSeal(hanging, limit: .zero)
    for _ in 0..<6 { #expect(throws: SealError.self) { try seal.wrap(key) } }
    #expect(throws: SealError.unavailable("earlier calls of the seal have not ended yet")) { try seal.wrap(key) }
    #expect(hanging.state.wait { $0.calls == 4 ? true : nil } == true)
    hanging.state.update { $0.isOpen = true }
  }

  /// Neither status requests nor stopping the node wait for its seal.
  @Test func nodeWithAHangingSealRespondsAndStops() throws {
    let hanging = HangingSeal()
    hanging.state.update { $0.isOpen = true }
    var seals = TestServer.seals
    seals.automatic = [NamedSeal(name: "hanging", seal: hanging)]
    let server = try TestServer(shares: 0, seals: seals)
    _ = try server.node.initializer.initialize(
      InitializationRequest(unseal: .empty, recovery: ShareConfiguration(shares: 1, threshold: 1)))
    hanging.state.update { $0 = .init() }

    let node = server.node
    let failure = Locked<String?>(nil)
    let unsealing = try #require(
      BackgroundThread {
        do { try node.unsealer.unsealAutomatically() } catch { failure.withLock { $0 = "\(error)" } }
      })
    _ = hanging.state.wait { $0.calls > 0 ? true : nil }
    #expect(try node.sealStatus().isSealed)
    node.lifecycle.seal()
    node.sealStore.abandonCalls()
    unsealing.join()
    #expect(failure.withLock { $0 } == "the server is stopping")
    hanging.state.update { $0.isOpen = true }
  }
}
