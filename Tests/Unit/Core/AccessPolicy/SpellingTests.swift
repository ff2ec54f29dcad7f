import JSONText
import Primitives
import Testing

@testable import AccessPolicy

@Suite struct SpellingTests {
  private func acl(_ text: String) throws -> CompiledACL {
    CompiledACL([try Policy(name: "p", text: text)], subject: nil)
  }

  private var caseless: RequestMeaning {
    var meaning = RequestMeaning()
    meaning.caselessSegments = [1]
    return meaning
  }

  /// Goes through all sets of up to three rules.
  @Test func normalFormsAllowOnlyWhatSomeSpellingAllowed() throws {
    let paths = ["r/*", "r/+/x", "r/a*", "r/A*", "r/ab/x", "r/AB/x", "r/Ab/*", "r/ab/*"]
    let rules = paths.flatMap { path in ["read", "deny"].map { "path \"\(path)\" { capabilities = [\"\($0)\"] }\n" } }
    var allowed = 0
    for a in rules.indices {
      for b in a..<rules.count {
        for c in b..<rules.count {
          let text = rules[a] + rules[b] + rules[c]
          let acl = try acl(text)
          guard acl.decide(.read, path: "r/ab/x", parameters: [:], wrapTTL: nil, meaning: caseless).isAllowed else {
            continue
          }
          allowed += 1
          #expect(
            ["ab", "Ab", "AB"].contains {
              acl.decide(.read, path: "r/\($0)/x", parameters: [:], wrapTTL: nil).isAllowed
            },
            "\(text)")
        }
      }
    }
    #expect(allowed > 100)
  }

  @Test func twoSpellingsAreNotMerged() throws {
    let acl = try acl(
      "path \"r/a\" { capabilities = [\"read\", \"sudo\"] }\npath \"r/A\" { capabilities = [\"update\"] }")
    let decision = acl.decide(.update, path: "r/a", parameters: [:], wrapTTL: nil, meaning: caseless)
    #expect(decision.isAllowed && !decision.hasSudo)
  }

  @Test func aStoredRuleThatCannotBeEnforcedDenies() throws {
    let text =
      "path \"*\" { capabilities = [\"read\"] }\npath \"a\" {\n capabilities = [\"read\"]\n mfa_methods = [\"m\"]\n}"
    #expect(try acl(text).capabilities("a") == ["deny"])
    let policy = try Policy(name: "p", text: text)
    let findings = policy.findings(WithheldRules(of: [policy], subjects: [])) { ($0, RequestMeaning(), false) }
    #expect(findings.map(\.kind) == [.unenforceable])
    #expect(throws: PolicyError.self) { try Policy(new: "p", text: text) }
  }
}
