import Primitives
import Testing

/// Pairs of strings that Swift treats as equal, in two Unicode forms.
enum Forms {
  static let pairs: [(String, String)] = [("k\u{F6}ln", "ko\u{308}ln"), ("K", "\u{212A}"), ("\u{C5}", "\u{212B}")]
}

struct StringComparisonTests {
  private struct Named: Hashable {
    let name: String
    var parts: [String] = []
    var other: String?
    var options: StringMap<String>?
  }

  @Test(arguments: Forms.pairs) func formsOfATextAreNotEqual(a: String, b: String) {
    #expect(!(a == b) && a != b && a == a && (a < b) != (b < a))
    #expect(!(a[...] == b[...]) && !(a == b[...]) && !(a[...] == b) && a[...] == a)
    #expect(!(a as String? == b) && !(a[...] as Substring? == b[...]))
    #expect(!([a] == [b]) && !([a[...]] == [b[...]]))
    #expect(![a].contains(b) && ![a[...]].contains(b[...]) && [a].firstIndex(of: b) == nil)
    #expect(!"-\(a)-".hasPrefix("-" + b) && !"-\(a)-".hasSuffix(b + "-") && !"-\(a)-".contains(b))
    switch a {
    case b: Issue.record("a pattern of another form matches")
    default: break
    }
  }

  @Test(arguments: Forms.pairs) func sequencesCompareTextsByTheirBytes(a: String, b: String) {
    let list = [a]
    for other in [[a], [b]] {
      let text = other[0]
      let results: [Bool] = [
        list[...] == other[...], !(list[...] != other[...]), list.elementsEqual(other), list.starts(with: other),
        list.lastIndex(of: text) != nil, [a[...]].firstIndex(of: text[...]) != nil, [a[...]].starts(with: [text[...]]),
        a.starts(with: text), a[...].starts(with: text), a.elementsEqual(text),
      ]
      #expect(results == Array(repeating: a.hasSameBytes(as: text), count: results.count))
    }
  }

  @Test func theCompilerPrefersTheOperatorsForBytes() {
    #if compiler(>=6.0.3) && compiler(<6.0.4)
      let isOtherCompiler = false
    #else
      let isOtherCompiler = true
    #endif
    let kelvin = "\u{212A}"
    var results = [kelvin as String? == "K"]
    results.append(kelvin[...] as Substring? == "K")
    for (a, b) in Forms.pairs {
      let (list, other) = ([a], [b])
      results.append(list as [String]? == [b])
      results.append(list.map { $0 } == other.map { $0 })
      results.append(Array(list.prefix(1)) == other)
    }
    withKnownIssue("only Swift 6.0.3 may build the program", isIntermittent: true) {
      #expect(!results.contains(true))
    } when: {
      isOtherCompiler
    }
  }

  @Test(arguments: Forms.pairs) func typesWithTextsCompareThemByTheirBytes(a: String, b: String) {
    #expect(Named(name: a) != Named(name: b))
    #expect(Named(name: "", parts: [a]) != Named(name: "", parts: [b]))
    #expect(Named(name: "", other: a) != Named(name: "", other: b))
    #expect(Named(name: "", options: ["x": a]) != Named(name: "", options: ["x": b]))
    #expect(Set([Named(name: a), Named(name: b), Named(name: a)]).count == 2)
  }

  @Test func textsAreSortedByTheirBytes() {
    let names = ["k\u{F6}ln", "z", "ko\u{308}ln", "a", "Z"]
    #expect(names.sorted() == ["Z", "a", "ko\u{308}ln", "k\u{F6}ln", "z"])
    #expect(names.min() == "Z" && names.max() == "z")
  }
}
