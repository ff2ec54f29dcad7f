import EngineFixture
import JSONText
import Primitives
import Testing

@testable import AppRoleMethod

struct CheckTests {
  private func check(_ mount: MountedAppRole, _ fields: JSONObject) throws -> StringMap<[String]> {
    try #require(try mount.call(.update, "config/check", fields).findings)
  }

  @Test func rolesAndSecretIDs() throws {
    let mount = MountedAppRole()
    let secret = try mount.prepare(["secret_id_bound_cidrs": "127.0.0.0/8"], secret: ["num_uses": 1])
    let fields: JSONObject = ["role_id": "rid", "secret_id": .string(secret)]
    // Twice, because a check does not count as a use.
    for _ in 0..<2 {
      #expect(
        try check(mount, fields) == [
          "RoleID": ["ok", "of the role ci"], "role": ["ok", "exists"], "client address": ["ok", "127.0.0.1"],
          "SecretID": ["ok", "does not expire, uses left: 1"], "address for the SecretID": ["ok", "127.0.0.1"],
        ])
    }
    #expect(try mount.login(secret).grant != nil)
    let used = try check(mount, ["role": "CI", "secret_id": .string(secret), "address": "192.0.2.1"])
    #expect(used["SecretID"] == ["failed", "unknown, expired or used up"])
    #expect(used["client address"] == ["failed", "192.0.2.1"])
    #expect(try check(mount, ["role_id": "other"]) == ["RoleID": ["failed", "unknown"]])
    #expect(try check(mount, ["role": "none"]) == ["role": ["failed", "no such role"]])
  }
}
