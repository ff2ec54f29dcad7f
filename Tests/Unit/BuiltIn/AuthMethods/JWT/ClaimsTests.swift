import EngineAPI
import EngineFixture
import JSONText
import Primitives
import Testing

@testable import JWTMethod

struct ClaimsTests {
  private func matches(
    _ bound: JSONValue, _ claim: JSONValue, _ matching: BoundClaims.Matching = .string, name: String = "a"
  ) -> Bool {
    (try? BoundClaims(object: JSONObject([(name, bound)]), matching: matching).verify(Claims(["a": claim]))) != nil
  }

  @Test func boundClaimsCompareValuesAndTypes() {
    #expect(matches("x", "x"))
    #expect(!matches("x", "X"))
    #expect(matches(["x", "y"], ["z", "y"]))
    #expect(!matches([], "x"))
    #expect(!matches("x", []))
    #expect(matches(42, .number(JSONNumber(text: "42.0"))))
    #expect(!matches("42", 42))
    #expect(!matches("true", true))
    #expect(matches(true, true))
    #expect(!matches(["b": 1], ["b": 1]))
    #expect(!matches(nil, nil))
    // These differ by one, but not as floating-point numbers.
    #expect(!matches(9_007_199_254_740_993, 9_007_199_254_740_992))
  }

  @Test func globsMatchWholeTexts() {
    #expect(matches("refs/heads/*", "refs/heads/a/b", .glob))
    #expect(!matches("refs/heads/*", "refs/heads/a", .string))
    #expect(!matches("refs/heads/*", "x/refs/heads/a", .glob))
    #expect(matches("a*c*e", "abcde", .glob))
    #expect(!matches("a*a", "a", .glob))
    #expect(matches("*", "", .glob))
    #expect(!matches("a?c", "abc", .glob))
    #expect(!matches("[ab]", "a", .glob))
    #expect(!matches("1*", 12, .glob))
    #expect(!matches("*ab*ab*", "xabx", .glob))
    #expect(matches("*ab*ab", "ababab", .glob))
  }

  @Test func aHostileGlobTakesLittleTime() {
    let pattern = String(repeating: "a*", count: 2000) + "b"
    #expect(!matches(.string(pattern), .string(String(repeating: "a", count: 20_000)), .glob))
  }

  @Test func pointersSelectNestedValues() {
    let claims = Claims(["a": ["b/c": ["x", "y"], "~": nil], "/d": 1])
    #expect(claims["/a/b~1c/1"] == "y")
    #expect(claims["/a/b~1c/2"] == nil)
    #expect(claims["/a/b~1c/-1"] == nil)
    #expect(claims["/a/~0"] == nil)
    #expect(claims["/d"] == nil)
    #expect(claims["a"] != nil)
  }

  @Test func boundClaimsCanBeATextWithJSON() throws {
    let issuer = try Issuer()
    let mount = try Mount.fixed([issuer], role: ["bound_claims": #"{"groups":"vault-admins"}"#])
    #expect(try mount.call(.read, "role/ci")["bound_claims"] == ["groups": "vault-admins"])
    #expect(try mount.login(issuer.token(["groups": ["vault-admins"]])).status == 200)
    #expect(try mount.login(issuer.token(["groups": ["staff"]])).status == 400)
    let response = try mount.call(.update, "role/ci", ["role_type": "jwt", "bound_claims": "groups=staff"])
    #expect(response.error.contains("'' expected a map, got 'string'"))
  }

  @Test func aMappingCannotReplaceTheRole() throws {
    let mount = try Mount.fixed([try Issuer()])
    let response = try mount.call(.update, "role/ci", ["role_type": "jwt", "claim_mappings": ["actor": "role"]])
    #expect(response.error == #"metadata key "role" is reserved and may not be a mapping destination"#)
  }

  @Test func groupsMustBeTexts() throws {
    let issuer = try Issuer()
    let mount = try Mount.fixed([issuer], role: ["groups_claim": "groups"])
    #expect(try mount.login(issuer.token(["groups": "dev"])).grant?.groupAliases == ["dev"])
    #expect(try mount.login(issuer.token(["groups": []])).grant?.groupAliases == [])
    #expect(try mount.login(issuer.token()).error == #"failed to fetch groups: "groups" claim not found in token"#)
    #expect(try mount.login(issuer.token(["groups": ["a", 5]])).status == 400)
    #expect(
      try mount.login(issuer.token(["groups": ["a": 1]])).error
        == #""groups" claim could not be converted to string list"#)
  }
}
