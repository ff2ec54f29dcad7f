import Primitives
import StringFixture
import Testing

enum Forms {
  static let pairs = StringRuntime.equivalentPairs
  static let names = pairs.flatMap { [$0, $1] }
}

struct StringComparisonTests {
  private enum Letter: String { case k = "K" }

  @Test func theRuntimeComparesBytes() { withByteComparison { #expect(StringRuntime.comparesBytes) } }

  @Test(arguments: Forms.pairs) func noFormCallsDifferentNamesEqual(a: String, b: String) {
    withByteComparison { #expect(ComparisonForms.thatCallEqual(a, b) == []) }
  }

  @Test(arguments: Forms.names) func everyFormCallsACopyEqual(name: String) {
    #expect(ComparisonForms.thatCallEqual(name, String(decoding: Array(name.utf8), as: UTF8.self)).count == 37)
  }

  @Test func theKelvinSignIsNoRawValueAndMatchesNoOptionalPattern() {
    let kelvin = "\u{212A}"
    withByteComparison {
      #expect(Letter(rawValue: kelvin) == nil)
      if case "K" = kelvin as String? { Issue.record("the pattern matches") }
      #expect([[kelvin]] != [["K"]])
      #expect(![kelvin as String?].contains("K"))
    }
  }

  @Test func textsAreSortedByTheirBytes() {
    let names = ["k\u{F6}ln", "z", "ko\u{308}ln", "a", "Z"]
    withByteComparison {
      #expect(names.sorted().map { Array($0.utf8) } == [4, 3, 2, 0, 1].map { Array(names[$0].utf8) })
    }
  }

  @Test(arguments: Forms.pairs) func theseDoNotDependOnTheRuntime(a: String, b: String) {
    #expect(!a.hasSameBytes(as: b))
    #expect(!"-\(a)-".hasPrefix("-" + b))
    #expect(!"-\(a)-".hasSuffix(b + "-"))
    #expect(!"-\(a)-".contains(b))
    #expect(!a[...].starts(with: b))
  }

  @Test func anAccentDoesNotHideThePrefixBeforeIt() { #expect("a/\u{301}x".hasPrefix("a/")) }
}
