import JSONText
import Testing

@testable import ConfigurationAsCode

@Suite struct ServerFormatTests {
  /// Responses and requests name the settings for user lockout differently.
  @Test func convertsUserLockout() throws {
    let kind = try #require(ObjectKinds.named("auth_method"))
    let response: JSONObject = [
      "type": "userpass", "config": ["user_lockout_config": ["user_lockout_threshold": 3]],
    ]
    #expect(ServerFormat.decoded(response, kind)["user_lockout_threshold"] == 3)
    let fields: JSONObject = ["type": "userpass", "user_lockout_threshold": 3]
    let settings: JSONObject = ["lockout_threshold": 3]
    #expect(
      ServerFormat.body(fields, kind, isUpdate: false)
        == ["type": "userpass", "config": ["user_lockout_config": .object(settings)]])
    #expect(
      ServerFormat.body(fields, kind, isUpdate: true)
        == ["type": "userpass", "user_lockout_config": .object(settings)])
  }

  /// The server returns 0 for a cache size that was never set, and refuses a request with it.
  @Test func leavesOutSizesThatWereNeverSet() throws {
    let kind = try #require(ObjectKinds.named("cert_config"))
    let fields = ServerFormat.decoded(["disable_binding": true, "ocsp_cache_size": 0, "role_cache_size": 7], kind)
    #expect(fields == ["disable_binding": true, "role_cache_size": 7])
  }
}
