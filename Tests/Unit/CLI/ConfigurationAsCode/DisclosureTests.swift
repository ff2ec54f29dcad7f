import JSONText
import Primitives
import Testing

@testable import ConfigurationAsCode

@Suite struct DisclosureTests {
  @Test(arguments: [
    "postgresql://{{username}}:{{password}}@db:5432/shop?sslmode=require&connect_timeout=5",
    "postgresql://coffer:{{password}}@db/shop", "postgresql://{{username}}@db/shop",
    "host=db user={{username}} password='{{password}}' dbname=shop", "{{username}}:{{password}}@tcp(db:3306)/",
    "mongodb://{{username}}:{{password}}@a,b/admin?replicaSet=rs0&tls=true", "{{username}}/{{password}}@db:1521/orcl",
  ])
  func aConnectionWithPlaceholdersIsPublic(url: String) { #expect(Disclosure.connection.admits(.string(url))) }

  @Test(arguments: [
    "system/Hush@db:1521/orcl", "user:Hush@account/db", "Hush", "{{username}}/Hush@db", "root:xxxxx@tcp(db)/",
    "host=db user={{username}} password=xxxxx", "host=db user={{username}} password = Hush",
    "server=db;user={{username}};pwd=Hush", "postgresql://{{username}}:{{password}}@db/?sslpassword=xxxxx",
    "https://{{username}}:{{password}}@db/?api_key=Hush", "https://{{username}}:{{password}}@db/?Hush",
    "mongodb://{{username}}:{{password}}@db/?authMechanismProperties=AWS_SESSION_TOKEN:Hush",
  ])
  func anyOtherConnectionIsNot(url: String) { #expect(!Disclosure.connection.admits(.string(url))) }

  @Test(arguments: [
    ("https://login.example.com/realms/a", true), ("ldaps://a:636, ldaps://b:636", true), ("127.0.0.1:9090", true),
    ("https://Hush@example.com", false), ("https://a.example.com/?sig=Hush", false), ("https://a/#Hush", false),
  ])
  func addresses(url: String, isPublic: Bool) { #expect(Disclosure.address.admits(.string(url)) == isPublic) }

  @Test func noFieldIsPublicWithAKeyOrAPassword() {
    #expect(!Disclosure.public.admits("-----BEGIN CERTIFICATE-----\n-----BEGIN EC PRIVATE KEY-----"))
    #expect(!Disclosure.public.admits(["https://a", "https://user:Hush@b"]))
  }

  /// A new field of the server is a reference until the table of kinds says otherwise.
  @Test func theTableSpeaksOfEachText() {
    let undeclared = ObjectKinds.all.flatMap { kind in
      kind.fields.filter { [.text, .list, .statements, .map].contains($0.type) && kind.disclosures[$0.name] == nil }
        .map { "\(kind.name).\($0.name)" }
    }
    #expect(undeclared == [])
  }
}
