import Primitives
import Testing

struct GlobTests {
  @Test func starsMatchAnyCharacters() {
    for (pattern, text) in [
      ("", ""), ("*", ""), ("*", "a/b"), ("a*", "a"), ("*c", "abc"), ("a*c", "ac"), ("a*b*c", "a1b2bc"), ("**", "x"),
      ("a*a", "aba"),
    ] { #expect(Glob.matches(pattern, text), "\(pattern) \(text)") }
    for (pattern, text) in [("", "a"), ("a", "ab"), ("a*a", "a"), ("a*b*c", "acb"), ("*b", "abc"), ("A*", "abc")] {
      #expect(!Glob.matches(pattern, text), "\(pattern) \(text)")
    }
  }
}
