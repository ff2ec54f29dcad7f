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

  /// Databases whose texts can be in either kind of quotes.
  @Test func backslashesEscapeNamesAndPasswords() {
    var values = PlaceholderValues(name: "o'brien", password: SecretBytes(copying: #"a\"'b"#.utf8))
    values.escaping = .backslash
    #expect(
      values.fill("'{{name}}' \"{{password}}\"").withBytes { String(decoding: $0, as: UTF8.self) }
        == #"'o\'brien' "a\\\"\'b""#)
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
