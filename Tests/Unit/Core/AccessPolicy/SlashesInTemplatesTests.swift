import Primitives
import Testing

@testable import AccessPolicy

@Suite struct SlashesInTemplatesTests {
  @Test(arguments: [
    #"path "a/{{identity.entity.name}}" { capabilities = ["read"] } path "b" { capabilities = ["read"] }"#,
    """
    # path "a/{{identity.entity.name}}" { is the rule below
    path "a/{{identity.entity.name}}"
    {
      capabilities = ["read"]
    }
    path "b" { capabilities = ["read"] }
    """,
    #"{"path": {"a/{{identity.entity.name}}": {"capabilities": ["read"]}, "b": {"capabilities": ["read"]}}}"#,
  ])
  func onlyRulesWithTemplatesGetTheSetting(text: String) throws {
    let changed = try #require(try Policy(name: "a", text: text).allowingSlashesInTemplates())
    #expect(changed.rules.map(\.allowsSlashes) == [true, false])
  }

  @Test func aRuleThatIsNotFoundLeavesThePolicyAsItIs() throws {
    let text = #"path "a/{{identity.entity.name}}" /* mine */ { capabilities = ["read"] }"#
    #expect(try Policy(name: "a", text: text).allowingSlashesInTemplates() == nil)
  }
}
