import JSONText
import Primitives
import SecretMemory
import Testing

@testable import DatabaseEngine

@Suite struct MongoDBTests {
  @Test(arguments: [
    ("mongodb://u:p@h:27017/shop", "shop", "shop"), ("mongodb://u:p@h:27017", "admin", "admin"),
    ("mongodb://u:p@h/?tls=true", "admin", "admin"), ("mongodb://u:p@a,b/shop?authSource=admin&w=1", "shop", "admin"),
    ("mongodb+srv://u:p@h/my%20db?authsource=x", "my db", "x"), ("mongodb://u:p/q@h/shop", "shop", "shop"),
  ])
  func databasesOfAURL(_ url: String, _ database: String, _ authentication: String) {
    let found = MongoDBDetails.databases(in: url)
    #expect(found.database == database && found.authentication == authentication)
  }

  @Test func rolesBelongToTheUsersDatabaseByDefault() throws {
    let roles = try MongoDBRoles([#"{"db": "shop", "roles": [{"role": "read"}, {"role": "r", "db": "x"}, "w"]}"#, "?"])
    #expect(roles.database == "shop")
    #expect(
      roles.roles.map { JSONText($0).string } == [
        #"{"role":"read","db":"shop"}"#, #"{"role":"r","db":"x"}"#, #"{"role":"w","db":"shop"}"#,
      ])
    #expect(try MongoDBRoles([#"{"roles": ["read"]}"#]).database == "admin")
  }

  @Test(arguments: ["db.createUser()", "{}", #"{"roles": []}"#, #"{"roles": [1]}"#, #"{"roles": "read"}"#])
  func otherStatementsAreRefused(_ text: String) {
    #expect(throws: DatabaseError.self) { try MongoDBRoles([text]) }
  }

  @Test func statementsNameTheDatabase() {
    #expect(MongoDBRoles.database(in: []) == nil)
    #expect(MongoDBRoles.database(in: [#"{"roles": ["read"]}"#]) == "admin")
    #expect(MongoDBRoles.database(in: [#"{"db": "shop"}"#, "?"]) == "shop")
  }

  /// Operators escape the login for the URL, so a rotation does the same.
  @Test func newPasswordsAreEscaped() {
    var record = ConnectionRecord(pluginName: MongoDBDriver.type.name)
    record.details = ["connection_url": "mongodb://{{username}}:{{password}}@h/admin"]
    record.setLogin(username: "a@b", password: SecretBytes(copying: "x/y".utf8), MongoDBDriver.type.urlFormat)
    #expect(record.rootUsername == "a%40b" && record.secrets["password"] == SecretBytes(copying: "x%2Fy".utf8))
  }
}
