import Primitives
import Testing

@testable import RegularExpression

@Suite struct RegularExpressionTests {
  @Test func groupsFillReplacements() throws {
    let expression = try RegularExpression("(?P<first>a)(b)?")
    let input = Array("ab".utf8)
    let match = try #require(expression.firstMatch(in: input))
    for (template, expected) in [
      ("$1-${2}", "a-b"), ("$first!", "a!"), ("${first}x$$", "ax$"), ("$1x", ""), ("$9", ""), ("$", "$"),
      ("${1", "${1"),
      ("$ 1", "$ 1"),
    ] {
      let expanded = expression.expand(Array(template.utf8), match, of: input) { _ in }
      #expect(String(decoding: expanded, as: UTF8.self) == expected)
    }
  }

  /// Engines that backtrack take years for these.
  @Test(arguments: ["(a+)+$", "(a|a)*b", "(a*)*b", "(?:a?){30}a{30}b", "(.*)(.*)(.*)(.*)(.*)x"])
  func timeDoesNotExplode(_ pattern: String) throws {
    let input = [UInt8](repeating: UInt8(ascii: "a"), count: 500) + [UInt8(ascii: "!")]
    var work = 0
    let match = try RegularExpression(pattern).firstMatch(in: input) { work += $0 }
    #expect(match == nil)
    #expect(work < 500_000)
  }

  @Test func searchesCanBeStopped() throws {
    struct Stop: Error {}
    let expression = try RegularExpression("a*b")
    let input = [UInt8](repeating: UInt8(ascii: "a"), count: 100_000)
    #expect(throws: Stop.self) { try expression.firstMatch(in: input) { (_) throws(Stop) in throw Stop() } }
  }

  @Test func patternsAreLimited() {
    #expect(throws: RegularExpressionError.self) { try RegularExpression(String(repeating: "(", count: 100_000)) }
    #expect(throws: RegularExpressionError.self) {
      try RegularExpression(String(repeating: "(", count: 500) + String(repeating: ")", count: 500))
    }
    #expect(throws: RegularExpressionError.self) { try RegularExpression(String(repeating: "x{1000}", count: 100)) }
  }

  @Test func randomPatternsNeverCrash() {
    let parts = [
      "a", "b", "é", ".", "*", "+", "?", "{2}", "{1,3}", "{,", "(", ")", "(?i)", "(?:", "(?P<n>", "[", "]", "[^", "-",
      "\\", "\\d", "\\b", "\\pL", "\\x{41}", "\\Q", "\\E", "|", "^", "$", "[:alpha:]", "\u{0}",
    ]
    let random = RandomSource.seeded(5)
    for _ in 0..<5000 {
      var pattern = ""
      for _ in 0..<random.below(10) { pattern += parts[Int(random.below(UInt64(parts.count)))] }
      guard let expression = try? RegularExpression(pattern) else { continue }
      let input = random.bytes(Int(random.below(12))).map { $0 % 3 == 0 ? $0 : UInt8(ascii: "a") + $0 % 3 }
      for match in expression.matches(in: input, spend: { _ in }) {
        #expect(match.allSatisfy { $0.map { $0.upperBound <= input.count } ?? true })
      }
    }
  }
}
