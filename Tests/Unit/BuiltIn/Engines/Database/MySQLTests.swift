import MySQL
import Primitives
import Testing

@testable import DatabaseEngine

@Suite struct MySQLAddressTests {
  @Test func parts() throws {
    let address = try MySQLAddress("{{username}}:{{password}}@tcp(db.example:3307)/shop?tls=true&sql_mode='a%26b'")
    #expect(address.username == "{{username}}" && address.password == "{{password}}")
    #expect(address.server == .tcp(host: "db.example", port: 3307) && address.database == "shop")
    #expect(
      address.parameters == [
        MySQLAddress.Parameter(name: "tls", value: "true"), MySQLAddress.Parameter(name: "sql_mode", value: "'a&b'"),
      ])
  }

  @Test(arguments: [
    ("u:p@ss/w:rd@tcp(h)/", "p@ss/w:rd", MySQLServer.Address.tcp(host: "h", port: 3306)),
    ("u@tcp([::1]:3307)/", "", .tcp(host: "::1", port: 3307)), ("u:p@/db", "p", .tcp(host: "127.0.0.1", port: 3306)),
    ("u:p@unix(/run/a/socket)/db?x=1", "p", .unix("/run/a/socket")), ("/", "", .tcp(host: "127.0.0.1", port: 3306)),
    ("u:p@tcp([::1])/\n", "p", .tcp(host: "::1", port: 3306)),
  ])
  func addresses(_ text: String, _ password: String, _ server: MySQLServer.Address) throws {
    let address = try MySQLAddress(text)
    #expect(address.password == password && address.server == server)
  }

  @Test(arguments: [
    "", "u:secret@tcp(h)", "mysql://u:secret@h:3306/", "u:secret@tcp(h:x)/", "u:secret@tcp(h:0)/", "u:secret@tcp(h/",
    "u:secret@tcp([::1]x)/", "u:secret@tcp(h)/db?a=%zz",
  ])
  func errorsShowNoPartOfAPassword(_ text: String) {
    do throws(DatabaseError) {
      _ = try MySQLAddress(text)
      Issue.record("accepted")
    } catch { #expect(!error.message.contains("secret")) }
  }

  @Test(arguments: [
    ("root:rootpw@tcp(h:3306)/", "root:xxxxx@tcp(h:3306)/"), ("root:a@b:c@/db?x=@", "root:xxxxx@/db?x=@"),
    ("{{username}}:{{password}}@tcp(h)/", "{{username}}:{{password}}@tcp(h)/"), ("root@tcp(h)/", "root@tcp(h)/"),
    ("u:secret@tcp(h)", "u:xxxxx@tcp(h)"), ("", ""),
  ])
  func masked(_ text: String, _ shown: String) { #expect(MySQLAddress.masked(text) == shown) }

  @Test func randomTextIsParsed() {
    let random = RandomSource.seeded(5)
    let alphabet = Array("a:@/()[]?=&%1".utf8)
    for _ in 0..<3000 {
      let bytes = (0..<random.below(30)).map { _ in alphabet[Int(random.below(UInt64(alphabet.count)))] }
      let text = String(decoding: bytes, as: UTF8.self)
      _ = try? MySQLAddress(text)
      _ = MySQLAddress.masked(text)
    }
  }
}

@Suite struct MySQLStatementsTests {
  @Test(arguments: [
    ("A; B;; C ;", ["A", "B", "C"]), ("", []), (" ; ", []), ("A 'x;y' B; C", ["A 'x;y' B", "C"]),
    ("A 'it''s;'; B", ["A 'it''s;'", "B"]), (#"A 'x\';y'; B"#, [#"A 'x\';y'"#, "B"]),
    (#"A "x;'"; B"#, [#"A "x;'""#, "B"]), ("A `x\\`; B", ["A `x\\`", "B"]), ("A -- b; c\n; D", ["A -- b; c", "D"]),
    ("A--1; B", ["A--1", "B"]), ("A # b; c\n; D", ["A # b; c", "D"]), ("A /* b; c */; D", ["A /* b; c */", "D"]),
    ("A 'x;y", ["A 'x;y"]), ("A /* b; c", ["A /* b; c"]), ("A --", ["A --"]), ("A '\\", ["A '\\"]),
  ])
  func split(_ text: String, _ statements: [String]) { #expect(MySQLStatements.split([text]) == statements) }
}
