import EngineAPI
import Primitives
import SecretMemory
import Testing

@testable import Kernel

private func share(_ byte: UInt8) -> SecretBytes { SecretBytes(copying: [UInt8](repeating: byte, count: 33)) }
private let started = Timestamp(seconds: 1_000_000)

private func rekey(_ shares: ShareConfiguration, verified: Bool = false) -> Rekey {
  Rekey(
    nonce: "n", plan: Rekey.Plan(shares: shares, requiresVerification: verified), required: 2, started: started)
}

@Suite struct RekeyTests {
  @Test func collectsTheCurrentShares() throws {
    var rekey = rekey(ShareConfiguration(shares: 1, threshold: 1))
    #expect(throws: EngineError.invalid("incorrect nonce supplied; nonce for this rekey operation is \"n\"")) {
      try rekey.add(share(1), nonce: "")
    }
    #expect(try rekey.add(share(1), nonce: "n") == nil)
    #expect(throws: EngineError.self) { try rekey.add(share(1), nonce: "n") }
    #expect(rekey.progress == 1)
    #expect(try rekey.add(share(2), nonce: "n") == [share(1), share(2)])
  }

  @Test func newKeyIsActiveAfterVerification() throws {
    let random = RandomSource.seeded(7)
    let key = SecretBytes(count: 32, fill: random.fill)
    let configuration = ShareConfiguration(shares: 3, threshold: 2)
    let shares = try Shares.split(key, configuration, random: random)
    var rekey = rekey(configuration, verified: true)
    #expect(throws: EngineError.invalid("no rekey verification in progress")) {
      try rekey.addNewShare(shares[0], nonce: "v")
    }
    rekey.verify(Rekey.Candidate(key: key, shares: shares), nonce: "v")
    #expect(throws: EngineError.self) { try rekey.add(share(1), nonce: "n") }
    #expect(throws: EngineError.self) { try rekey.addNewShare(shares[0], nonce: "n") }
    #expect(try rekey.addNewShare(shares[0], nonce: "v") == nil)
    #expect(throws: EngineError.self) { try rekey.addNewShare(shares[0], nonce: "v") }
    // A wrong last share resets the progress.
    #expect(throws: EngineError.invalid("rekey verification failed; incorrect key shares supplied")) {
      try rekey.addNewShare(share(9), nonce: "v")
    }
    #expect(rekey.progress == 0)
    rekey.restartVerification(nonce: "w")
    #expect(rekey.verificationNonce == "w")
    #expect(try rekey.addNewShare(shares[2], nonce: "w") == nil)
    #expect(try rekey.addNewShare(shares[1], nonce: "w")?.key == key)
  }

  @Test func newOperationIsCancelledOnlyWithItsNonce() {
    let rekey = rekey(ShareConfiguration(shares: 1, threshold: 1))
    #expect(!rekey.mayBeCancelled(nonce: "", now: started + .minutes(9)))
    #expect(!rekey.mayBeCancelled(nonce: "m", now: started + .minutes(11)))
    #expect(rekey.mayBeCancelled(nonce: "n", now: started))
    #expect(rekey.mayBeCancelled(nonce: "", now: started + .minutes(10)))
  }
}
