import JSONText
import PostgreSQL
import Primitives
import SecretMemory
import Testing

@testable import DatabaseEngine

@Suite struct PostgreSQLDetailsTests {
  private func details(_ details: JSONObject, password: String? = "p") throws -> PostgreSQLDetails {
    var secrets: StringMap<SecretBytes> = [:]
    if let password { secrets["password"] = SecretBytes(copying: password.utf8) }
    return try PostgreSQLDetails(
      PluginDependencies(details: details, secrets: secrets, random: .seeded(1), access: .unrestricted))
  }

  private func password(_ details: PostgreSQLDetails) -> String? {
    details.settings.password?.withBytes { String(decoding: $0, as: UTF8.self) }
  }

  private static let url = "postgresql://{{username}}:{{password}}@db.example:5433/shop?sslmode=disable"

  @Test func specialCharactersInUsernameAndPasswordAreLiteral() throws {
    let read = try details(
      ["connection_url": .string(Self.url), "username": "a@b/c?sslmode=require%20"], password: "p@ss/w:rd?#%41")
    #expect(read.settings["user"] == "a@b/c?sslmode=require%20")
    #expect(password(read) == "p@ss/w:rd?#%41")
    #expect(read.settings["host"] == "db.example" && read.settings["port"] == "5433")
    #expect(read.settings["sslmode"] == "disable" && read.settings["dbname"] == "shop")
  }

  @Test func escapedByTheOperator() throws {
    let read = try details(
      ["connection_url": .string(Self.url), "username": "a%40b", "disable_escaping": true], password: "p%25")
    #expect(read.settings["user"] == "a@b" && read.username == "a@b")
    #expect(password(read) == "p%")
    #expect(throws: DatabaseError.self) {
      try details(
        ["connection_url": .string(Self.url), "username": "a", "disable_escaping": true], password: "100%sure")
    }
  }

  @Test func aClientCertificateNeedsNoPassword() throws {
    var fields: JSONObject = ["connection_url": .string(Self.url), "username": "a"]
    #expect(throws: DatabaseError.self) { try details(fields, password: nil) }
    fields["tls_certificate"] = "certificate"
    let read = try PostgreSQLDetails(
      PluginDependencies(
        details: fields, secrets: ["private_key": SecretBytes(copying: "k".utf8)], random: .seeded(1),
        access: .unrestricted))
    #expect(read.settings["user"] == "a" && password(read) == nil)
    fields = ["connection_url": .string(Self.url + "&sslcert=a.pem"), "username": "a"]
    #expect(password(try details(fields, password: nil)) == nil)
  }

  @Test func pairs() throws {
    let read = try details(
      ["connection_url": "host=db user='{{username}}' password='{{password}}'", "username": "it's"], password: "a b'\\")
    #expect(read.settings["user"] == "it's")
    #expect(password(read) == "a b'\\")
  }

  @Test(
    arguments: [
      ([:], 4, 4), (["max_open_connections": 9], 9, 9), (["max_open_connections": "3"], 3, 3),
      (["max_idle_connections": -1], 4, 0), (["max_open_connections": 2, "max_idle_connections": 5], 2, 2),
      (["max_open_connections": -1, "max_idle_connections": 1], 256, 1),
      (["max_open_connections": 9_223_372_036_854_775_807], 256, 256),
    ] as [(JSONObject, Int, Int)])
  func limits(_ fields: JSONObject, _ open: Int, _ idle: Int) throws {
    var fields = fields
    fields["connection_url"] = "host=db"
    let limits = try details(fields).limits
    #expect(limits.open == open && limits.idle == idle)
  }

  @Test(
    arguments: [
      ["connection_url": ""], ["connection_url": "postgresql://h:port:more/%zz"],
      ["connection_url": .string(PostgreSQLDetailsTests.url)],
      ["connection_url": "host=db", "max_connection_lifetime": "soon"],
      ["connection_url": "host=db", "max_open_connections": "many"],
      ["connection_url": "host=db", "password_authentication": "md5"],
      ["connection_url": "host=db", "tls_ca": "no certificate"],
      ["connection_url": "host=db", "tls_certificate": "x"],
      ["connection_url": "host=db", "auth_type": "gcp_iam"],
      ["connection_url": "host=db", "self_managed": true],
      ["connection_url": ["a"]],
    ] as [JSONObject])
  func invalidDetails(_ fields: JSONObject) { #expect(throws: DatabaseError.self) { try details(fields) } }

  @Test func errorsDoNotContainPasswords() {
    let url = "postgresql://root:s3cr%zz@h/d"
    do {
      _ = try details(["connection_url": .string(url)])
      Issue.record("an invalid URL was accepted")
    } catch { #expect(!"\(error)".contains("s3cr")) }
  }
}
