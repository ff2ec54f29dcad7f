import SealAPI
import StorageAPI
import Testing

@testable import Kernel

private let key = SealedKey(ciphertext: [1, 2, 3], keyID: "k")

private func read(_ text: String) throws -> SealConfiguration { try SealConfiguration(bytes: Array(text.utf8)) }

@Suite struct SealConfigurationTests {
  @Test func storedConfigurationIsDecoded() throws {
    var configuration = SealConfiguration()
    configuration.seals = [
      SealedRootKey(name: "a", type: "static", key: key), SealedRootKey(name: "b", type: "static", key: key),
    ]
    configuration.keySets = [
      UnsealKeySet(name: "default", shares: ShareConfiguration(shares: 3, threshold: 2), rootKey: key)
    ]
    #expect(try SealConfiguration(bytes: configuration.bytes) == configuration)
    configuration.recovery = ShareConfiguration(shares: 5, threshold: 3)
    #expect(try SealConfiguration(bytes: configuration.bytes) == configuration)
  }

  /// The format of the first release.
  @Test func version1IsDecoded() throws {
    let rootKey = #""root_key":{"key_id":"k","ciphertext":"AQID"}"#
    let shamir = try read(#"{"type":"shamir","shares":5,"threshold":3,\#(rootKey)}"#)
    #expect(shamir.seals.isEmpty && shamir.recovery == nil)
    #expect(
      shamir.keySets == [
        UnsealKeySet(name: "default", shares: ShareConfiguration(shares: 5, threshold: 3), rootKey: key)
      ])
    #expect(shamir.authority == ShareConfiguration(shares: 5, threshold: 3))

    let numbers = #""shares":1,"threshold":1,"recovery_shares":3,"recovery_threshold":2"#
    let sealed = try read(#"{"type":"static",\#(numbers),\#(rootKey)}"#)
    #expect(sealed.seals == [SealedRootKey(name: "static", type: "static", key: key)])
    #expect(sealed.keySets.isEmpty)
    #expect(sealed.authority == ShareConfiguration(shares: 3, threshold: 2))

    let none = #""shares":1,"threshold":1,"recovery_shares":0,"recovery_threshold":0"#
    #expect(try read(#"{"type":"static",\#(none),\#(rootKey)}"#).recovery == nil)
  }

  @Test(arguments: [
    "", "{}", "[]", #"{"type":"shamir","shares":1,"threshold":1}"#, #"{"version":2,"seals":[],"unseal_keys":[]}"#,
    #"{"version":2,"seals":[{"name":"a","type":"static"}],"unseal_keys":[]}"#,
    #"{"type":"shamir","shares":1,"threshold":1,"root_key":{"key_id":"a","ciphertext":"*"}}"#,
    #"{"version":3,"seals":[],"unseal_keys":[]}"#,
  ])
  func invalidConfigurationsAreReportedAsDamage(text: String) {
    #expect(throws: StoreError.self) { try read(text) }
  }
}
