import EngineFixture
import Primitives
import Testing

@testable import UserpassMethod

struct CheckTests {
  @Test func usersAndTheirAddresses() throws {
    let mount = MountedUserpass()
    try mount.call(.update, "users/mona", ["password": "pw", "token_bound_cidrs": "10.0.0.0/8"])
    let response = try mount.call(.update, "config/check", ["username": "Mona", "address": "10.1.1.1"])
    #expect(response.findings == ["user": ["ok", "exists"], "client address": ["ok", "10.1.1.1"]])
    #expect(response["alias_identifier"] == "mona")
    let local = try mount.call(.update, "config/check", ["username": "mona"])
    #expect(local.findings?["client address"] == ["failed", "127.0.0.1"])
    #expect(
      try mount.call(.update, "config/check", ["username": "eve"]).findings == ["user": ["failed", "no such user"]])
    #expect(try mount.call(.update, "config/check").error == "missing username")
    #expect(try mount.call(.update, "config/check", ["username": "mona", "address": "a"]).status == 400)
  }
}
