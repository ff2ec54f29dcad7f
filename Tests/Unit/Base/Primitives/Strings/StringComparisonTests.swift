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
    #expect(!([a] == [b]) && !([a] as [String]? == [b]) && !([a[...]] == [b[...]]))
    #expect(![a].contains(b) && ![a[...]].contains(b[...]) && [a].firstIndex(of: b) == nil)
    #expect(!"-\(a)-".hasPrefix("-" + b) && !"-\(a)-".hasSuffix(b + "-") && !"-\(a)-".contains(b))
    switch a {
    case b: Issue.record("a pattern of another form matches")
    default: break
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
