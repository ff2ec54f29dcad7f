import EngineAPI
import Primitives
import SecretMemory
import Testing

@testable import DatabaseEngine

@Suite struct PlaceholderTests {
  private func filled(_ statement: String, password: String? = "secret") -> String {
    let values = PlaceholderValues(
      name: "v-1", password: password.map { SecretBytes(copying: $0.utf8) },
      expiration: Timestamp(seconds: 1_700_000_000))
    return values.fill(statement).withBytes { String(decoding: $0, as: UTF8.self) }
  }

  @Test func valuesAreFilledIn() {
    #expect(
      filled("{{name}} {{username}} {{password}} {{expiration}}") == "v-1 v-1 secret 2023-11-14 22:13:20+0000")
    #expect(filled("{{ name }} {{\tpassword}} {{{name}}}") == "v-1 secret {v-1}")
    #expect(filled("{{role}} {x}} '{{1,2},{3,4}}' {{") == "{{role}} {x}} '{{1,2},{3,4}}' {{")
  }

  @Test func aPasswordStaysWithinItsQuotes() {
    #expect(filled("PASSWORD '{{password}}'", password: "it's; {{name}}") == "PASSWORD 'it''s; {{name}}'")
  }

  private func filled(_ statement: String, _ dialect: SQLDialect, with value: String) -> String {
    PlaceholderValues(dialect: dialect, name: value).fill(statement.replacing("@", with: "{{name}}"))
      .withBytes { String(decoding: $0, as: UTF8.self) }
  }

  /// Each case has a statement with `@` for the placeholder, and what replaces it.
  @Test(arguments: [
    (#"'x@'"#, #"''"\%"#), (#""x@""#, #"'""\%"#), (#"E'\'@'"#, #"''"\\%"#), ("e'a'\n'@'", #"''"\\%"#),
    (#"U&"@""#, #"'""\\%"#), (#"date'\' '@'"#, #"''"\%"#), ("$p$it's @$p$", #"'"\%"#), ("a$b$ '@' c$b$", #"''"\%"#),
    (#"'it''s "@", isn''t it'"#, #"''"\%"#), ("-- it's\n'@'", #"''"\%"#), ("/* /* */ it's */ '@'", #"''"\%"#),
    (#"DO $$ BEGIN x "@"; END $$"#, #"'""\%"#), ("DO 'BEGIN x ''@''; END'", #"''''"\%"#),
    (#"DO $$ BEGIN EXECUTE 'x "@"'; END $$"#, #"''""\%"#), ("f($q$ALTER ROLE a PASSWORD '@'$q$)", #"''"\%"#),
    ("EXECUTE format('x ''@''')", #"''''"\%%"#), ("EXECUTE format('%L', '@')", #"''"\%"#),
    (#"'ALTER ROLE "' || a || '" PASSWORD ''@'''"#, #"''''"\%"#), (#"DO $$ $$; x '"@"'"#, #"''"\%"#),
  ])
  func postgreSQLQuotes(_ statement: String, _ value: String) {
    #expect(filled(statement, .postgreSQL, with: #"'"\%"#) == statement.replacing("@", with: value))
  }

  @Test(arguments: [
    (#"'\'@'"#, #"''"\\`"#), (#""x@""#, #"'""\\`"#), (#"`\` `@`"#, #"'"\``"#), ("# it's\n'@'", #"''"\\`"#),
    ("1--'@'", #"''"\\`"#), ("/*!80000 '@' */", #"''"\\`"#), (#"PREPARE s FROM "x '@'""#, #"''""\\\\`"#),
  ])
  func mySQLQuotes(_ statement: String, _ value: String) {
    #expect(filled(statement, .mySQL, with: #"'"\`"#) == statement.replacing("@", with: value))
  }

  @Test func aValueCannotEndDollarQuotes() {
    #expect(filled("$$@$$, $$b$$", .postgreSQL, with: "a$") == "$_$a$$_$, $$b$$")
    #expect(filled("DO $$ x $p$@$p$ $$", .postgreSQL, with: "$p_$") == "DO $__$ x $p__$$p_$$p__$ $__$")
  }

  @Test func aQuoteWithAnAccentIsStillAQuote() {
    #expect(filled("\"@\"", .postgreSQL, with: "\"\u{301}").utf8.filter { $0 == UInt8(ascii: "\"") }.count == 4)
  }

  @Test func randomQuotesChangeOnlyPlaceholders() {
    let random = RandomSource.seeded(8)
    let parts = ["'", "\"", "`", "\\", "$", "$$", "E", "U&", "DO ", "--", "/*", "*/", "\n", "@"]
    for _ in 0..<500 {
      let text = (0..<random.below(20)).map { _ in parts[Int(random.below(UInt64(parts.count)))] }.joined()
      for dialect in [SQLDialect.postgreSQL, .legacyPostgreSQL, .mySQL] {
        #expect(filled(text, dialect, with: "v") == text.replacing("@", with: "v"))
      }
    }
  }

  @Test func placeholdersWithoutAValueStay() {
    #expect(filled("{{name}} {{ password }}", password: nil) == "v-1 {{ password }}")
  }

  @Test func caseDoesNotMatter() {
    #expect(filled("{{Name}} {{ PASSWORD }}") == "v-1 secret")
    #expect(Placeholder.password.isIn("PASSWORD '{{ Password }}'"))
  }

  @Test func randomTextIsParsed() {
    let random = RandomSource.seeded(7)
    let alphabet = Array("{}{}name \" 1=".utf8)
    for _ in 0..<2000 {
      let bytes = (0..<random.below(40)).map { _ in alphabet[Int(random.below(UInt64(alphabet.count)))] }
      let text = String(decoding: bytes, as: UTF8.self)
      // Only placeholders change.
      if !text.contains("name") { #expect(filled(text) == text) }
    }
  }
}
