import JSONText
import Testing

@testable import LoginMFA

/// Checks passcodes of the methods `a`, `b` and `c`. Each method's name is its passcode.
private final class PasscodeChecker {
  private(set) var verified: [String] = []

  static func rule(_ name: String, _ methods: [String]) -> LoginEnforcement {
    var rule = LoginEnforcement(id: "rule-\(name)", name: name)
    rule.methodIDs = methods
    return rule
  }

  static func method(_ id: String) -> MFAMethod? {
    ["a", "b", "c"].contains(id) ? MFAMethod(id: id, name: "", settings: .totp(TOTPSettings())) : nil
  }

  func reason(_ payload: JSONObject, _ rules: [LoginEnforcement]) throws -> String? {
    var check = SecondFactorCheck(try MFACredentials(payload: payload))
    var verified: [String] = []
    defer { self.verified = verified }
    return try check.firstFailure(of: rules, method: Self.method) { method, passcode in
      verified.append(method.id)
      return passcode == method.id ? .passed : .failed("no")
    }
  }
}

struct SecondFactorCheckTests {
  @Test func oneMethodOfARuleIsSufficient() throws {
    let checker = PasscodeChecker()
    let rules = [PasscodeChecker.rule("r", ["a", "b"])]
    #expect(try checker.reason(["a": ["a"]], rules) == nil)
    #expect(try checker.reason(["b": ["b"]], rules) == nil)
    #expect(try checker.reason(["a": ["x"], "b": ["b"]], rules) == nil)
    #expect(try checker.reason(["c": ["c"]], rules) != nil)
  }

  @Test func eachRuleNeedsOneMethod() throws {
    let checker = PasscodeChecker()
    let rules = [PasscodeChecker.rule("r", ["a"]), PasscodeChecker.rule("s", ["b"])]
    #expect(try checker.reason(["a": ["a"], "b": ["b"]], rules) == nil)
    let missing = try checker.reason(["a": ["a"]], rules)
    #expect(missing == "failed to satisfy enforcement s. error: login MFA validation failed for methodID: [b]")
    let wrong = try checker.reason(["a": ["a"], "b": ["x"]], rules)
    #expect(
      wrong
        == "failed to satisfy enforcement s. error: 2 errors occurred:\n\t* no\n\t* login MFA validation failed for "
        + "methodID: [b]\n\n")
  }

  @Test func aPasscodeIsVerifiedOnceForAllRules() throws {
    let checker = PasscodeChecker()
    let rules = [
      PasscodeChecker.rule("r", ["a"]), PasscodeChecker.rule("s", ["b", "a"]), PasscodeChecker.rule("t", ["a"]),
    ]
    #expect(try checker.reason(["a": ["a"]], rules) == nil)
    #expect(checker.verified == ["a"])
    #expect(try checker.reason(["a": ["x"]], rules) != nil)
    #expect(checker.verified == ["a"])
  }

  @Test func aDeletedMethodSatisfiesNoRule() throws {
    let checker = PasscodeChecker()
    #expect(try checker.reason(["gone": ["x"]], [PasscodeChecker.rule("r", ["gone"])]) != nil)
    #expect(try checker.reason(["gone": ["x"]], [PasscodeChecker.rule("r", [])]) != nil)
  }

  @Test func theResponseContainsTheRequirement() throws {
    let requirement = MFARequirement(
      requestID: "id", enforcements: [PasscodeChecker.rule("r", ["a", "b"])], method: PasscodeChecker.method)
    let auth = try requirement.authObject.parsed()
    #expect(auth["client_token"] == "" && auth["accessor"] == "" && auth["entity_id"] == "")
    let expected = try JSONParser.parse(
      """
      {"mfa_request_id":"id","mfa_constraints":{"r":{"any":[{"type":"totp","id":"a","uses_passcode":true},\
      {"type":"totp","id":"b","uses_passcode":true}]}}}
      """)
    #expect(auth["mfa_requirement"] == expected)
  }
}
