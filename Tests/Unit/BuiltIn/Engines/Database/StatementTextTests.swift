import Primitives
import Testing

@testable import DatabaseEngine

@Suite struct StatementTextTests {
  private static let create = #"CREATE ROLE "{{name}}" LOGIN"#

  @Test func allFormats() {
    let two = [Self.create, "GRANT a TO b"]
    let list = #"["CREATE ROLE \"{{name}}\" LOGIN","GRANT a TO b"]"#
    #expect(StatementText.statements(two) == two)
    #expect(StatementText.statements([list]) == two)
    #expect(StatementText.statements([Base64.encode(Array(list.utf8))]) == two)
    #expect(StatementText.statements([Base64.encode(Array(Self.create.utf8))]) == [Self.create])
    #expect(StatementText.statements([" ; ", "", ";;"]) == [])
    #expect(StatementText.statements([]) == [])
  }

  @Test func aStatementThatIsValidBase64IsNotDecoded() {
    #expect(StatementText.statements(["ROLLBACK"]) == ["ROLLBACK"])
  }

  /// Only the database can tell which semicolons end a statement.
  @Test(arguments: [
    "SELECT 1; SELECT 2;", "COMMENT ON ROLE a IS 'ops; ask there'; SELECT 1", "SELECT 1 -- no; more\n",
    "CREATE FUNCTION f() RETURNS int LANGUAGE SQL BEGIN ATOMIC SELECT 1; SELECT 2; END;",
  ])
  func aStringIsNotSplit(_ text: String) { #expect(StatementText.statements([text]) == [text]) }

  @Test func aByteOrderMarkIsRemoved() {
    #expect(StatementText.statements(["\u{FEFF}" + Self.create]) == [Self.create])
    #expect(StatementText.statements([Base64.encode(Array(("\u{FEFF}" + Self.create).utf8))]) == [Self.create])
  }
}
