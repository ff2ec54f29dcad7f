import Primitives
import Testing

@testable import ACME

@Suite struct NonceWindowTests {
  @Test func acceptsEachNonceOnce() {
    var window = NonceWindow(random: .seeded(1), size: 64)
    func use(_ nonce: String) -> Bool { window.use(nonce) }
    let nonces = (0..<64).map { _ in window.issue() }
    for nonce in nonces.reversed() { #expect(use(nonce)) }
    for nonce in nonces { #expect(!use(nonce)) }
  }

  @Test func forgetsOldNonces() {
    var window = NonceWindow(random: .seeded(1), size: 64)
    func use(_ nonce: String) -> Bool { window.use(nonce) }
    let old = window.issue()
    let recent = window.issue()
    for _ in 0..<63 { _ = window.issue() }
    #expect(!use(old))
    #expect(use(recent))
    // The place of an old nonce that was used is free again.
    let used = window.issue()
    #expect(use(used))
    for _ in 0..<63 { _ = window.issue() }
    let fresh = window.issue()
    #expect(use(fresh))
  }

  @Test func refusesForeignNonces() {
    var window = NonceWindow(random: .seeded(1))
    func use(_ nonce: String) -> Bool { window.use(nonce) }
    var other = NonceWindow(random: .seeded(2))
    let foreign = other.issue()
    let nonce = window.issue()
    for text in ["", "x", "AAAA", foreign, nonce + "A", String(nonce.dropLast(4)) + "AAAA"] {
      #expect(!use(text))
    }
    #expect(use(nonce))
  }
}
