import IdentityTemplates
import Primitives
import Testing

@testable import AccessPolicy

@Suite struct WithheldRulesTests {
  @Test func rulesShareACountOnlyIfTheyUseATemplateAlike() throws {
    let team = "{{identity.entity.metadata.team}}"
    let read = "capabilities = [\"read\"]"
    let rules = [
      ("a/\(team)/x", read, 1), ("b/\(team)/*", read, 1), ("c/\(team)", read, 3), ("d/\(team)*", read, 3),
      ("e/\(team)", read + "\nallow_slashes_in_templates = true", 2), ("f/\(team)", "capabilities = [\"deny\"]", 0),
      ("g/{{identity.entity.name}}", read, 0), ("h/*", read, 0),
    ]
    let policy = try Policy(name: "p", text: rules.map { "path \"\($0.0)\" {\n\($0.1)\n}\n" }.joined())
    let subjects = ["red", "", "", "red/blue"].map {
      TemplateSubject(entityID: "id", entityName: "name", metadata: ["team": $0])
    }
    let withheld = WithheldRules(of: [policy], subjects: subjects)
    #expect(policy.rules.map(withheld.entityCount) == rules.map(\.2))
  }
}
