import JSONText
import Primitives
import SecretMemory
import Testing

@testable import DatabaseEngine

@Suite struct RedisDetailsTests {
  private func plugin(_ details: JSONObject) throws -> RedisDriver {
    try RedisDriver(
      PluginDependencies(
        details: details, secrets: ["password": SecretBytes(copying: "p".utf8)], random: .seeded(2),
        access: .unrestricted))
  }

  private static let login: JSONObject = ["host": "h", "port": 6379, "username": "admin"]

  /// Long names of tokens and roles must not displace what makes names differ.
  @Test func namesDiffer() throws {
    let plugin = try plugin(Self.login)
    let long = String(repeating: "a", count: 80)
    let subject = UsernameSubject(displayName: long, roleName: long, now: Timestamp(seconds: 1_700_000_000))
    let names = try (0..<2).map { _ in try plugin.username(for: subject, template: nil) }
    #expect(names[0] != names[1] && names[0].utf8.count == 100)
    #expect(names[0].hasPrefix("V_" + String(repeating: "A", count: 64) + "_A"))
  }

  @Test func namesContainNoWhitespace() throws {
    var details = Self.login
    details["username_template"] = "{{.DisplayName}}"
    let subject = UsernameSubject(displayName: "a b\tc\u{A0}d", roleName: "r", now: Timestamp(seconds: 0))
    #expect(try plugin(details).username(for: subject, template: nil) == "a_b_c_d")
  }

  @Test(arguments: ["host", "port", "username"]) func fieldsAreRequired(_ name: String) {
    let details = JSONObject(members: Self.login.members.filter { $0.name != name })
    do {
      _ = try plugin(details)
      Issue.record("accepted")
    } catch { #expect((error as? DatabaseError)?.message == "\(name) cannot be empty") }
  }

  @Test(arguments: [-1, 70000]) func portsAreChecked(_ port: Int) {
    var details = Self.login
    details["port"] = .int(port)
    #expect(throws: DatabaseError.self) { try plugin(details) }
  }
}
