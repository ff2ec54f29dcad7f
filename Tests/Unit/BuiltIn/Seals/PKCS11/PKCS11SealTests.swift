import Primitives
import ProgramFixture
import SealAPI
import SecretMemory
import Testing

@testable import PKCS11Seal

private let rootKey = SecretBytes(copying: [UInt8](repeating: 7, count: 32))

private func seal(_ configuration: PKCS11Seal.Configuration) -> PKCS11Seal {
  PKCS11Seal(configuration, random: .system)
}

@Suite(.serialized, .enabled(if: isInstalled("softhsm2-util"), "softhsm2-util is missing"))
struct PKCS11SealTests {
  @Test(arguments: [nil, HSMMechanism.aesGCM, .aesCBC])
  func generatedKeyWrapsAndUnwraps(mechanism: HSMMechanism?) throws {
    var configuration = SoftHSM.configuration(key: "generated-\(mechanism?.rawValue ?? 0)")
    configuration.mechanism = mechanism
    let missing = #"the HSM has no key "\#(configuration.keyLabel)" of the kind that the mechanism needs"#
    #expect(throws: SealError.refused(missing)) { try seal(configuration).wrap(rootKey) }
    configuration.generatesKey = true
    let sealed = try seal(configuration).wrap(rootKey)
    configuration.generatesKey = false
    let other = seal(configuration)
    #expect(other.recognizes(sealed))
    #expect(try other.unwrap(sealed) == rootKey)
    try other.check()
  }

  @Test func rsaKeysUnwrap() throws {
    var configuration = SoftHSM.configuration(key: "pair")
    configuration.keyID = [10]
    configuration.mechanism = .rsaOAEP
    configuration.oaepHash = .sha1
    let seal = seal(configuration)
    let sealed = try seal.wrap(rootKey)
    #expect(sealed.keyID == "pair/0a")
    #expect(try seal.unwrap(sealed) == rootKey)
  }

  @Test func keysOfOtherTokensDoNotUnwrap() throws {
    var configuration = SoftHSM.configuration(key: "same-label")
    configuration.generatesKey = true
    let sealed = try seal(configuration).wrap(rootKey)
    configuration.tokenLabel = "two"
    try seal(configuration).check()
    #expect(throws: SealError.self) { try seal(configuration).unwrap(sealed) }
    configuration.tokenLabel = "three"
    #expect(throws: SealError.refused("the HSM has no token with the label \"three\"")) {
      try seal(configuration).unwrap(sealed)
    }
  }

  @Test func findsTokensThatAppearLater() throws {
    var configuration = SoftHSM.configuration(token: "late", key: "x")
    configuration.generatesKey = true
    let seal = seal(configuration)
    #expect(throws: SealError.refused("the HSM has no token with the label \"late\"")) { try seal.check() }
    SoftHSM.addToken("late")
    try seal.check()
  }

  @Test func wrongPINIsTriedOnlyOnce() throws {
    // All sessions of a process share the login, so this token must have none.
    var configuration = SoftHSM.configuration(token: "two", key: "x")
    configuration.pin = SecretBytes(copying: Array("9999".utf8))
    let wrong = seal(configuration)
    for _ in 0..<2 { #expect(throws: HSMLibrary.wrongPIN) { try wrong.check() } }
  }

  @Test func damagedDataIsRefused() throws {
    var configuration = SoftHSM.configuration(key: "damage")
    configuration.generatesKey = true
    let seal = seal(configuration)
    let sealed = try seal.wrap(rootKey)
    let random = RandomSource.seeded(3)
    for _ in 0..<50 {
      var damaged = sealed
      damaged.ciphertext[Int(random.below(UInt64(damaged.ciphertext.count)))] ^= UInt8(1 + random.below(255))
      if let key = try? seal.unwrap(damaged) { #expect(key == rootKey) }
    }
    #expect(throws: SealError.damaged) { try seal.unwrap(SealedKey(ciphertext: Array("{}".utf8), keyID: "")) }
    let text = Array(#"{"data_key":"1:2","key":""}"#.utf8)
    #expect(throws: SealError.damaged) { try seal.unwrap(SealedKey(ciphertext: text, keyID: "")) }
  }

  @Test func otherLibrariesAreRefused() throws {
    var configuration = SoftHSM.configuration(key: "x")
    for path in ["/missing.so", "libz.so.1"] {
      configuration.library = path
      #expect(throws: SealError.self) { try seal(configuration).check() }
    }
  }
}
