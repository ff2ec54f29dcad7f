import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import SecretMemory
import Testing

@testable import ExternalSecrets

@Suite struct GeneratorTests {
  private func password(_ spec: String, seed: UInt64 = 1) throws -> String {
    try PasswordGenerator(parsed(spec)).password(.seeded(seed)).withBytes { String(decoding: $0, as: UTF8.self) }
  }

  @Test(arguments: 1...20 as ClosedRange<UInt64>) func passwordsHaveTheWantedCharacters(seed: UInt64) throws {
    let defaults = try password("{}", seed: seed)
    #expect(defaults.count == 24 && Set(defaults).count == 24)
    #expect(defaults.count(where: \.isNumber) == 6 && defaults.count(where: \.isLetter) == 12)
    let spec =
      #"{"length": 40, "digits": 0, "symbols": 5, "symbolCharacters": "-", "noUpper": true, "allowRepeat": true}"#
    let own = try password(spec, seed: seed)
    #expect(own.count(where: \.isLowercase) == 35 && own.count { $0 == "-" } == 5)
  }

  @Test func theEncodingComesBeforePrefixAndSuffix() throws {
    let spec = #"{"length": 1, "symbols": 1, "symbolCharacters": "?", "prefix": "<", "suffix": ">", "encoding": "E"}"#
    let passwords = try ["hex", "base64", "base32"].map { try password(spec.replacing("E", with: $0)) }
    #expect(passwords == ["<3f>", "<Pw==>", "<H4======>"])
  }

  @Test(arguments: [
    #"{"length": 4, "digits": 3, "symbols": 2}"#, #"{"digits": 11}"#, #"{"length": 99999999}"#, #"{"digits": -1}"#,
    #"{"symbols": 2, "symbolCharacters": "ab"}"#, #"{"length": "12"}"#, #"{"lenght": 12}"#, #"{"encoding": "rot13"}"#,
    #"{"secretKeys": ["a", "a"]}"#,
  ])
  func impossibleRulesAreRefused(spec: String) {
    #expect(throws: SyncFailure.self) { _ = try PasswordGenerator(parsed(spec)) }
  }

  @Test func aSecretKeepsWhatWasGeneratedOnce() throws {
    let shop = try SimulatedShop()
    try shop.create(.passwordGenerator, "a", #"{"secretKeys": ["first", "second"]}"#)
    try shop.create(.uuidGenerator, "a", "{}")
    let sources = ["Password", "UUID"].map { #"{"sourceRef": {"generatorRef": {"kind": "\#($0)", "name": "a"}}}"# }
    try shop.create(
      .externalSecret, "web", #"{"refreshInterval": "0", "dataFrom": [\#(sources.joined(separator: ", "))]}"#)
    shop.simulation.run(.seconds(5))
    let data = try #require(shop.data("web"))
    #expect(data["first"]?.count == 24 && data["first"] != data["second"] && data["uuid"]?.count == 36)
    // The next leader cannot read the Secret at first.
    shop.simulation.failure = { if case .get = $0 { KubernetesError(status: 500, "away") } else { nil } }
    shop.simulation.changeLeader()
    shop.simulation.run(.seconds(5))
    shop.simulation.failure = { _ in nil }
    shop.simulation.run(.minutes(1))
    #expect(shop.data("web") == data)
  }

  @Test(arguments: [#""refreshInterval": "0""#, #""refreshInterval": "10s", "updatePolicy": "IfNotExists""#])
  func aPushSecretCreatesAPasswordOnce(policy: String) throws {
    let shop = try SimulatedShop()
    try shop.createStore()
    try shop.create(.passwordGenerator, "a", "{}")
    try shop.create(
      .pushSecret, "web",
      """
      {\(policy), "secretStoreRefs": [{"name": "vault"}], "selector": {"generatorRef": {"kind": "Password", "name": "a"}},
       "data": [{"match": {"secretKey": "password", "remoteRef": {"remoteKey": "web", "property": "password"}}}]}
      """)
    shop.simulation.run(.seconds(5))
    let fields = try #require(shop.vault.fields("secret/data/web"))
    #expect(fields["password"]?.stringValue?.count == 24)
    shop.simulation.changeLeader()
    shop.simulation.run(.minutes(1))
    #expect(shop.vault.fields("secret/data/web") == fields)
  }
}
