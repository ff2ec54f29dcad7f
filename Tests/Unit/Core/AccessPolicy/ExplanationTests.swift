import JSONText
import Primitives
import SampleFixture
import Testing

@testable import AccessPolicy

@Suite struct ExplanationTests {
  private func set(_ texts: String...) throws -> PolicySet {
    PolicySet(try texts.enumerated().map { try Policy(name: "p\($0.offset)", text: $0.element) })
  }

  private func rule(_ path: String, _ capabilities: String, _ more: String = "") -> String {
    "path \"\(path)\" {\n  capabilities = [\(capabilities)]\n  \(more)\n}\n"
  }

  // MARK: Comparison with the decision

  /// Explanations must match the decisions for random policies and requests.
  @Test func explanationMatchesTheDecision() throws {
    let dice = Dice(random: .seeded(31))
    var allowed = 0
    var refused = 0
    var offered = 0
    let rounds = sampled(0..<300)
    for _ in rounds {
      let stanzas = dice.several(1...3) { dice.several(1...7) { dice.stanza() } }
      let policies = try stanzas.enumerated().map {
        try Policy(name: "p\($0.offset)", text: $0.element.map(\.hcl).joined())
      }
      let acl = CompiledACL(policies, subject: nil)
      let set = PolicySet(policies)
      for _ in 0..<30 {
        let parameters = ["x", "X", "y", "w"].filter { _ in dice.chance(30) }.map {
          ($0, JSONValue.string(dice.pick(["p", "q", "pq", "xpqx", "*", ""])))
        }
        let request = AccessRequest(
          dice.pick(AccessOperation.allCases.filter { $0 != .scan }), path: dice.path(),
          parameters: JSONObject(parameters),
          wrapTTL: dice.chance(50) ? .seconds(dice.pick([0, 1, 7, 15, 60])) : nil, needsSudo: dice.chance(20))
        let decision = acl.decide(
          request.operation, path: request.path, parameters: request.parameters, wrapTTL: request.wrapTTL)
        let expected = decision.isAllowed && (decision.hasSudo || !request.needsSudo)
        let explanation = set.explain(request)
        let context = "\(request) \(explanation.json)\n\(stanzas.flatMap { $0 }.map(\.hcl).joined())"
        #expect(explanation.isAllowed == expected, "\(context)")
        #expect(explanation.refusal == decision.refusal, "\(context)")
        #expect(explanation.missing.isEmpty == expected, "\(context)")
        if expected { allowed += 1 } else { refused += 1 }
        if request.operation != .help, !explanation.candidates.isEmpty {
          // `RuleOrder` and `CompiledACL` must find the same rule.
          #expect(
            explanation.candidates.map(\.decides) == [true] + explanation.candidates.dropFirst().map { _ in false })
          var path = String(request.path.drop { $0 == "/" })
          if request.operation == .list, !path.isEmpty, !path.hasSuffix("/") { path += "/" }
          if request.operation == .list || !path.hasSuffix("/") {
            let granted = explanation.candidates[0].capabilities
            #expect((granted.isEmpty ? ["deny"] : granted) == acl.capabilities(path), "\(context)")
          }
        }
        guard let text = explanation.minimalRule else { continue }
        offered += 1
        let added = try policies + [Policy(name: "added", text: text)]
        #expect(PolicySet(added).allows(request), "\(text)\n\(context)")
        // The rule must not remove permissions.
        let after = CompiledACL(added, subject: nil)
        for operation in AccessOperation.allCases where operation != .list && request.operation != .list {
          let before = acl.decide(operation, path: request.path, parameters: [:], wrapTTL: nil)
          let now = after.decide(operation, path: request.path, parameters: [:], wrapTTL: nil)
          #expect(now.isAllowed || !before.isAllowed, "\(operation) \(text)\n\(context)")
        }
        let list = request.path + (request.path.hasSuffix("/") ? "" : "/")
        if acl.capabilities(list).contains("list") {
          #expect(after.capabilities(list).contains("list"), "\(text)\n\(context)")
        }
      }
    }
    let minimum = rounds.count * 5 / 3
    #expect(allowed > minimum && refused > minimum && offered > refused / 3, "\(allowed) \(refused) \(offered)")
  }

  /// A decision about hidden values must be correct for any real values.
  @Test func partialDecisionsMatchTheRealValues() throws {
    let dice = Dice(random: .seeded(32))
    var judged = 0
    var unknown = 0
    for _ in 0..<400 {
      let stanzas = dice.several(1...7) { dice.stanza() }
      let set = PolicySet([try Policy(name: "p", text: stanzas.map(\.hcl).joined())])
      for _ in 0..<20 {
        let parameters = ["x", "X", "y", "w"].filter { _ in dice.chance(40) }
        func request(_ value: () -> String) -> AccessRequest {
          AccessRequest(.update, path: "a", parameters: JSONObject(parameters.map { ($0, .string(value())) }))
        }
        var real = request { dice.pick(["p", "q", "pq", "*", ""]) }
        var hidden = request { "hmac-sha256:00" }
        real.path = dice.path()
        hidden.path = real.path
        real.operation = dice.pick([.create, .read, .list, .update])
        hidden.operation = real.operation
        let isHidden = { (value: JSONValue) in value.stringValue?.hasPrefix("hmac-sha256:") == true }
        switch set.judge(hidden, isHidden: isHidden, knowsSubject: true) {
        case .unknown: unknown += 1
        case .allowed:
          judged += 1
          #expect(set.allows(real), "\(real) \(stanzas.map(\.hcl).joined())")
        case .refused, .missingSudo:
          judged += 1
          #expect(!set.allows(real), "\(real) \(stanzas.map(\.hcl).joined())")
        }
      }
    }
    #expect(unknown > 20 && judged > 1000, "\(unknown) \(judged)")
  }

  // MARK: Messages

  @Test func ruleAndLineAreNamed() throws {
    let explanation = try set("# about a\n\n" + rule("a/*", "\"read\"") + rule("a/b", "\"list\"")).explain(
      AccessRequest(.read, path: "a/b"))
    #expect(!explanation.isAllowed)
    #expect(explanation.candidates.map(\.pattern) == ["a/b", "a/*"])
    #expect(explanation.candidates.flatMap(\.sources).map(\.line) == [7, 3])
    #expect(explanation.reason == "the rule that decides does not grant \"read\"")
    #expect(explanation.candidates[0].why == "has priority over \"a/*\": an exact path has priority over patterns")
    #expect(
      explanation.candidates[1].why == "has lower priority than \"a/b\": an exact path has priority over patterns")
    #expect(explanation.missing.map(\.kind) == ["capability"])
    #expect(explanation.missing.map(\.text) == ["the capability \"read\" on the path"])
    #expect(explanation.minimalRule == "path \"a/b\" {\n  capabilities = [\"read\"]\n}\n")
  }

  @Test(arguments: [
    ("a/b/c*", "a/*", "its first wildcard is further right: after 5 characters, not 2"),
    ("a/+/c", "a/+/c*", "it does not end in \"*\""),
    ("a/+/c/d", "a/+/+/d", "it has fewer \"+\" segments: 1, not 2"),
    ("a/+/c/d*", "a/+/c*", "it is longer: 7 characters, not 5"),
  ])
  func comparisonIsExplained(winner: String, loser: String, reason: String) throws {
    let set = try set(rule(loser, "\"read\""), rule(winner, "\"update\""))
    for path in ["a/b/c", "a/b/c/d"] {
      let candidates = set.explain(AccessRequest(.update, path: path)).candidates
      guard candidates.count == 2 else { continue }
      #expect(candidates[0].pattern == winner)
      #expect(candidates[0].why == "has priority over \"\(loser)\": \(reason)")
      return
    }
    Issue.record("no path matches both")
  }

  @Test func missingPoliciesAndUnresolvedTemplatesAreReported() throws {
    let set = PolicySet(
      [try Policy(name: "p", text: rule("home/{{identity.entity.name}}", "\"read\""))], absent: ["gone"])
    let explanation = set.explain(AccessRequest(.read, path: "home/x"))
    #expect(explanation.policies.map(\.policy) == ["p", "gone"])
    #expect(explanation.policies.map(\.exists) == [true, false])
    #expect(explanation.skipped.map(\.path) == ["home/{{identity.entity.name}}"])
    #expect(explanation.reason == "no rule matches the path")
  }

  @Test func allDenialReasonsAreExplained() throws {
    func missing(_ more: String, _ parameters: JSONObject = [:], _ ttl: TimeSpan? = nil, sudo: Bool = false) throws
      -> [String]
    {
      let set = try set(rule("a", "\"update\"", more))
      return set.explain(
        AccessRequest(.update, path: "a", parameters: parameters, wrapTTL: ttl, needsSudo: sudo)
      ).missing.map { "\($0.kind): \($0.text)" }
    }
    #expect(
      try missing("required_parameters = [\"b\"]") == ["required_parameter: the required parameter \"b\" is missing"])
    #expect(
      try missing("denied_parameters = { \"b\" = [] }", ["B": 1]) == ["denied_parameter: the parameter \"B\" is denied"]
    )
    #expect(
      try missing("denied_parameters = { \"b\" = [\"x\"] }", ["b": "x"])
        == ["denied_parameter: the value of the parameter \"b\" is denied"])
    #expect(
      try missing("allowed_parameters = { \"b\" = [] }", ["c": 1])
        == ["allowed_parameter: the parameter \"c\" is not in the list of allowed parameters"])
    #expect(
      try missing("allowed_parameters = { \"b\" = [\"x\"] }", ["b": "y"])
        == ["allowed_parameter: the value of the parameter \"b\" is not in the list of allowed values"])
    #expect(
      try missing("min_wrapping_ttl = \"1m\"")
        == ["wrapping: the rule requires response wrapping with a TTL of 1m0s or more"])
    #expect(
      try missing("min_wrapping_ttl = \"1m\"", [:], .seconds(5))
        == ["wrapping: the wrapping TTL must be at least 1m0s"])
    #expect(
      try missing("max_wrapping_ttl = \"1m\"", [:], .seconds(90)) == ["wrapping: the wrapping TTL must be at most 1m0s"]
    )
    #expect(
      try missing("", sudo: true) == ["sudo: the capability \"sudo\", because the path is protected"])
  }

  // MARK: Minimal rules

  @Test func minimalRuleKeepsExistingPermissions() throws {
    let set = try set(rule("a/*", "\"read\", \"list\"", "denied_parameters = { \"x\" = [] }"))
    let explanation = set.explain(AccessRequest(.update, path: "a/b"))
    #expect(
      explanation.minimalRule
        == "path \"a/b\" {\n  capabilities = [\"list\", \"read\", \"update\"]\n  denied_parameters = {\n    \"x\" = []\n  }\n}\n"
    )
    #expect(explanation.note.hasPrefix("with its own rule, the path is no longer subject to \"a/*\""))
  }

  @Test func denyForTheExactPathCannotBeOverridden() throws {
    let explanation = try set(rule("a", "\"deny\""), rule("a", "\"read\"")).explain(AccessRequest(.read, path: "a"))
    #expect(explanation.minimalRule == nil)
    #expect(explanation.note.contains("a deny for the exact path overrides"))
    let general = try set(rule("*", "\"deny\"")).explain(AccessRequest(.read, path: "a"))
    #expect(general.minimalRule == "path \"a\" {\n  capabilities = [\"read\"]\n}\n")
  }

  @Test func additionalRulesCannotRemoveRestrictions() throws {
    let explanation = try set(rule("a", "\"update\"", "denied_parameters = { \"x\" = [] }")).explain(
      AccessRequest(.update, path: "a", parameters: ["x": 1]))
    #expect(explanation.minimalRule == nil)
    #expect(explanation.note.hasPrefix("no additional rule helps"))
  }

  @Test(arguments: ["a\"b", "a\\b", "a${b}", "a\nb", "ä/ö"])
  func pathsAreQuoted(path: String) throws {
    let explanation = PolicySet([]).explain(AccessRequest(.read, path: path))
    let text = try #require(explanation.minimalRule)
    #expect(try PolicySet([Policy(name: "p", text: text)]).allows(AccessRequest(.read, path: path)), "\(text)")
  }

  @Test(arguments: ["a*", "a/+", "+/b", "{{identity.entity.id", ""])
  func pathsWithWildcardsGetNoMinimalRule(path: String) throws {
    #expect(PolicySet([]).explain(AccessRequest(.read, path: path)).minimalRule == nil)
  }
}
