import Primitives
import SealAPI
import SecretMemory
import StaticSeal
import Testing

@Suite struct FetchingStaticSealTests {
  private let stored = Locked<StringMap<String>>([:])
  private let rootKey = SecretBytes(copying: [1, 2, 3])

  private func seal(_ configuration: StaticSeal.Configuration) -> FetchingStaticSeal {
    FetchingStaticSeal(
      configuration, random: .seeded(1), environment: { _ in nil },
      fetch: { [stored] (parameter: String) throws(SealError) -> SecretBytes? in
        guard parameter.hasPrefix("there:") else { return nil }
        guard let text = stored.withLock({ $0[parameter] }) else { throw .refused("gone") }
        return SecretBytes(copying: text.utf8)
      })
  }

  @Test func keyMayAppearLaterAndItsLossIsNoticed() throws {
    let seal = seal(.init(currentKeyID: "1", currentKey: "there:a"))
    try seal.check()
    stored.withLock { $0["there:a"] = String(repeating: "a", count: 64) + "\n" }
    let wrapped = try seal.wrap(rootKey)
    #expect(try seal.unwrap(wrapped) == rootKey)
    stored.withLock { $0 = [:] }
    #expect(seal.recognizes(wrapped) && !seal.isRewrapDue(wrapped))
    #expect(throws: SealError.refused("gone")) { try seal.unwrap(wrapped) }
  }

  @Test func previousKeyMayBeElsewhere() throws {
    let old = String(repeating: "o", count: 32)
    let wrapped = try StaticSeal(.init(currentKeyID: "1", currentKey: old), random: .seeded(1)).wrap(rootKey)
    stored.withLock { $0["there:b"] = String(repeating: "b", count: 32) }
    let seal = seal(.init(currentKeyID: "2", currentKey: "there:b", previousKeyID: "1", previousKey: old))
    #expect(seal.recognizes(wrapped) && seal.isRewrapDue(wrapped))
    #expect(try seal.unwrap(wrapped) == rootKey)
  }
}
