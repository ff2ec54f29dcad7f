import Primitives
import Testing

struct StringTrimmingTests {
  static let texts: [(String, String)] = [
    ("", ""), ("\r\n", ""), ("a", "a"), ("token\r\n", "token"), ("\u{A0}\t a b\u{2003}\u{85}", "a b"),
    ("\r\na\r\nb\r\n", "a\r\nb"), (" \u{308}a ", "\u{308}a"), ("\u{200B}a", "\u{200B}a"),
  ]

  @Test(arguments: texts) func whiteSpaceOfUnicodeGoes(text: String, trimmed: String) {
    #expect(Array(text.trimmingWhitespace().utf8) == Array(trimmed.utf8))
    #expect(Array("-\(text)-".dropFirst().dropLast().trimmingWhitespace().utf8) == Array(trimmed.utf8))
  }
}
