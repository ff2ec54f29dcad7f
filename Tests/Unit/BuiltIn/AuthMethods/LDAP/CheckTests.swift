import EngineFixture
import JSONText
import LDAPClient
import Primitives
import Testing

@testable import LDAPMethod

struct CheckTests {
  private let directory = ScriptedDirectory()
  private let mount: MountedLDAP

  init() throws {
    mount = MountedLDAP(directory)
    directory.state.withLock { $0.passwords["cn=reader"] = "reader-pw" }
    directory.add("uid=Bob,ou=people", password: "pw", at: "ou=people?(uid=bob)", attribute: "Bob")
    directory.add("cn=ops,ou=groups", password: "", at: "ou=groups?(member=uid=Bob,ou=people)", attribute: "ops")
    let config: JSONObject = [
      "userdn": "ou=people", "userattr": "uid", "groupdn": "ou=groups", "groupfilter": "(member={{.UserDN}})",
      "binddn": "cn=reader", "bindpass": "reader-pw", "token_policies": "staff",
    ]
    #expect(try mount.call(.update, "config", config).status == 204)
    #expect(try mount.call(.update, "groups/ops", ["policies": "deploy"]).status == 204)
  }

  private func check(_ username: String) throws -> TestResponse {
    try mount.call(.update, "config/check", ["username": .string(username)])
  }

  @Test func eachStepOfALoginIsShown() throws {
    let response = try check("bob")
    #expect(
      response.findings == [
        "client address": ["ok", "127.0.0.1"], "directory": ["ok", "connected"], "binddn": ["ok", "accepted"],
        "user": ["ok", "uid=Bob,ou=people"], "groups": ["ok", "ops"], "policies": ["ok", "staff, deploy"],
      ])
    #expect(response["alias_identifier"] == "bob")
    #expect(try check("eve").findings?["user"] == ["failed", "no entry, or several"])
  }

  @Test func aWrongPasswordOfTheAccountIsFound() throws {
    directory.state.withLock { $0.passwords["cn=reader"] = "changed" }
    let findings = try check("bob").findings
    let cause = "the directory refuses the name or password of binddn; after a repair there, write bindpass again"
    #expect(findings?["binddn"] == ["failed", cause])
    #expect(findings?["user"] == nil)
  }
}
