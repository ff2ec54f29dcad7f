import Primitives
import SealAPI
import SecretMemory
import ShamirSeal
import Testing

private let root = SecretBytes(copying: RandomSource.seeded(1).bytes(32))
private let unsealKey = SecretBytes(copying: RandomSource.seeded(2).bytes(32))

@Test func sameKeyUnwraps() throws {
  let seal = ShamirSeal(random: .seeded(3))
  seal.use(unsealKey)
  let sealed = try seal.wrap(root)
  seal.forget()
  #expect(throws: SealError.unavailable("not enough shares have been entered")) { try seal.unwrap(sealed) }
  try seal.use(shares: [unsealKey])
  #expect(try seal.unwrap(sealed) == root)
  #expect(!seal.isRewrapDue(sealed))
}

@Test func wrongKeysAndChangedDataDoNotUnwrap() throws {
  let seal = ShamirSeal(random: .seeded(3))
  seal.use(unsealKey)
  let sealed = try seal.wrap(root)
  for at in sealed.ciphertext.indices {
    var changed = sealed
    changed.ciphertext[at] ^= 1
    #expect(throws: SealError.refused("cipher: message authentication failed")) { try seal.unwrap(changed) }
  }
  for count in [0, 16, 31, 32, 33] {
    seal.use(SecretBytes(copying: [UInt8](repeating: 1, count: count)))
    #expect(throws: SealError.refused("cipher: message authentication failed")) { try seal.unwrap(sealed) }
  }
  #expect(throws: SealError.refused("the shares do not belong to the same key")) {
    try seal.use(shares: [unsealKey, SecretBytes(copying: [1, 2])])
  }
}
