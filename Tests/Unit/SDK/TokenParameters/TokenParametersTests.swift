import EngineAPI
import JSONText
import Primitives
import StorageAPI
import Testing

@testable import TokenParameters

private struct NoOrigin: CallOrigin {}

private func call(_ fields: JSONObject) -> Call {
  Call(
    id: "id", operation: .update, mountPoint: "auth/m/", path: "role/r", captures: [:], fields: fields, rawBody: [],
    headers: [:], remoteAddress: "127.0.0.1", now: Timestamp(seconds: 0), principal: nil, wrapTTL: nil,
    origin: NoOrigin())
}

private func parameters(_ fields: JSONObject, legacyNames old: TokenParameters.LegacyFieldNames = []) throws
  -> TokenParameters
{
  var made = TokenParameters()
  try TokenParameters.schema(legacyNames: old).update(&made, from: call(fields), isNew: true)
  return made
}

private let everything: JSONObject = [
  "token_policies": ["a", "b"], "token_ttl": "90s", "token_max_ttl": 3600, "token_explicit_max_ttl": "2h",
  "token_period": "1500ms", "token_num_uses": 3, "token_no_default_policy": true,
  "token_bound_cidrs": ["127.0.0.1/32", "10.0.0.0/8", "2001:db8::/32"], "token_type": "service",
  "alias_metadata": ["k": "v"],
]

struct TokenParametersTests {
  @Test func readsShowWrittenValues() throws {
    let shown = try parameters(everything).responseFields
    #expect(
      shown == [
        "alias_metadata": ["k": "v"], "token_bound_cidrs": ["127.0.0.1", "10.0.0.0/8", "2001:db8::/32"],
        "token_explicit_max_ttl": 7200, "token_max_ttl": 3600, "token_no_default_policy": true, "token_num_uses": 3,
        "token_period": 1, "token_policies": ["a", "b"], "token_ttl": 90, "token_type": "service",
      ])
    #expect(TokenParameters().responseFields["token_bound_cidrs"] == [])
    #expect(TokenParameters().responseFields["token_type"] == "default")
  }

  @Test func storedRecordsDecodeToTheSameValue() throws {
    let old: TokenParameters.LegacyFieldNames = [.policies, .ttl, .maxTTL, .period, .numberOfUses, .boundCIDRs]
    for made in [
      TokenParameters(), try parameters(everything),
      try parameters(["policies": "a", "num_uses": 2], legacyNames: old),
    ] {
      #expect(try TokenParameters(encoded: made.encoded) == made)
    }
  }

  @Test func damagedRecordsFailToDecode() throws {
    let bad: [JSONValue] = [
      nil, [], ["bound_cidrs": ["nonsense"]], ["bound_cidrs": "10.0.0.0/8"], ["policies": [1]], ["ttl": "1h"],
      ["type": "other"], ["num_uses": "5"],
    ]
    for record in bad {
      #expect(throws: StoreError.self) { try TokenParameters(encoded: JSONText(record).bytes) }
    }
  }

  static let refusals: [(JSONObject, String)] = [
    (["token_ttl": "2h", "token_max_ttl": "1h"], "'token_ttl' cannot be greater than 'token_max_ttl'"),
    (["token_type": "root"], "invalid 'token_type' value \"root\""),
    (["token_num_uses": -1], "'token_num_uses' cannot be negative"),
    (
      ["token_type": "batch", "token_period": 5],
      "'token_type' cannot be 'batch' or 'default_batch' when set to generate periodic tokens"
    ),
    (
      ["token_type": "batch", "token_num_uses": 5],
      "'token_type' cannot be 'batch' or 'default_batch' when set to generate tokens with limited use count"
    ),
    (
      ["token_bound_cidrs": "::/129"],
      "error parsing address \"::/129\": Unable to convert \"::/129\" to an IPv4 or IPv6 address, or a UNIX Socket"
    ),
  ]

  @Test(arguments: refusals) func invalidValuesAreRefused(fields: JSONObject, text: String) {
    #expect(throws: EngineError.invalid(text)) { try parameters(fields) }
  }

  @Test func aWriteIsValidatedTogetherWithStoredValues() throws {
    var made = try parameters(["token_period": "1h"])
    #expect(throws: EngineError.self) { try made.update(from: call(["token_type": "batch"])) }
  }

  @Test func onlyAcceptedLegacyNamesTakeEffect() throws {
    #expect(try parameters(["ttl": 60, "policies": "a"]).ttl == .zero)
    let made = try parameters(["ttl": 60, "max_ttl": 600, "token_ttl": 30], legacyNames: [.ttl, .maxTTL])
    #expect(made.ttl == .seconds(30))
    #expect(made.maxTTL == .seconds(600))
    #expect(made.responseFields["ttl"] == 30)
    #expect(made.responseFields["max_ttl"] == 600)
    #expect(made.responseFields["policies"] == nil)
  }

  @Test func boundCIDRsAdmitAddresses() throws {
    let made = try parameters(everything)
    #expect(made.admits("10.200.0.1"))
    #expect(made.admits("::ffff:10.200.0.1"))
    #expect(made.admits("2001:db8::5"))
    #expect(!made.admits("127.0.0.2"))
    #expect(!made.admits(""))
    #expect(TokenParameters().admits("anything"))
  }

  @Test func fillSetsAllParametersOfAGrant() throws {
    var grant = LoginGrant(aliasName: "n", displayName: "n", policies: ["other"])
    grant.aliasMetadata = ["k": "method", "m": "1"]
    try parameters(everything).fill(&grant)
    #expect(grant.policies == ["a", "b"])
    #expect(grant.ttl == .seconds(90))
    #expect(grant.maxTTL == .hours(1))
    #expect(grant.explicitMaxTTL == .hours(2))
    #expect(grant.period == .milliseconds(1500))
    #expect(grant.numberOfUses == 3)
    #expect(grant.noDefaultPolicy)
    #expect(grant.boundCIDRs == ["127.0.0.1", "10.0.0.0/8", "2001:db8::/32"])
    #expect(grant.tokenType == .service)
    #expect(grant.aliasMetadata == ["k": "method", "m": "1"])
    #expect(grant.customAliasMetadata == ["k": "v"])
  }
}
