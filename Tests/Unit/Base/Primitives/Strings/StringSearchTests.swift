import Primitives
import Testing

struct StringSearchTests {
  /// A slash followed by an accent, and "\r\n", are one `Character` each.
  @Test func separatorsAreFoundWhateverFollows() {
    #expect("a/\u{308}b/c".split(separator: "/") == ["a", "\u{308}b", "c"])
    #expect("a\r\nb\n".split(separator: "\n") == ["a\r", "b"])
    #expect("a\r\nb".contains("\n") && "a\r\nb".firstIndex(of: "\n") != nil)
    #expect("a/\u{308}b".lastIndex(of: "/") == "a/\u{308}b".firstIndex(of: "/"))
    #expect("<\u{308}b<".replacing("<", with: "&lt;") == "&lt;\u{308}b&lt;")
    #expect("/\u{308}b".dropFirst() == "\u{308}b" && "a\r\n".dropLast() == "a\r")
  }

  static let splits: [(String, Int, Bool)] = [
    ("", .max, true), ("", .max, false), ("/", .max, true), ("/", .max, false), ("a//b/", .max, true),
    ("a//b/", .max, false), ("/a/b/c", 1, true), ("/a/b/c", 1, false), ("a/b", 0, true), ("//", 0, true),
  ]

  @Test(arguments: splits) func splittingIsAsOfOtherCollections(text: String, maximum: Int, omitting: Bool) {
    let parts = text.split(separator: "/", maxSplits: maximum, omittingEmptySubsequences: omitting)
    let bytes = Array(text.utf8).split(separator: 47, maxSplits: maximum, omittingEmptySubsequences: omitting)
    #expect(parts.map { Array($0.utf8) } == bytes.map { Array($0) })
  }

  @Test func randomTextsAreSearchedAndOrderedByTheirBytes() {
    let random = RandomSource.seeded(1)
    let letters: [Unicode.Scalar] = ["a", "b", "/", "\0", "ö", "\u{308}", "€", "😀"]
    func text(_ most: UInt64) -> String {
      String(scalars: (0..<random.below(most)).map { _ in letters[Int(random.below(8))] })
    }
    for _ in 0..<2000 {
      let (whole, wanted) = (text(24), text(3))
      let part = whole.dropFirst(Int(random.below(3))).dropLast(Int(random.below(3)))
      let bytes = Array(part.utf8)
      let offset = (0...bytes.count).first { bytes[$0...].starts(with: wanted.utf8) }
      #expect(part.firstRange(of: wanted).map { part[..<$0.lowerBound].utf8.count } == offset)
      let pieces = part.split(separator: wanted, omittingEmptySubsequences: false)
      #expect(Array(pieces.joined(separator: wanted).utf8) == bytes)
      #expect(wanted.isEmpty || !pieces.contains { $0.contains(wanted) })
      #expect(String(part).replacing(wanted, with: "<>").hasSameBytes(as: pieces.joined(separator: "<>")))
      #expect(
        whole.utf8.lexicographicallyPrecedes(String(part).utf8) == Array(whole.utf8).lexicographicallyPrecedes(bytes))
    }
  }

  @Test func longerSeparatorsAndNone() {
    #expect("a{{n}}b{{n}}".split(separator: "{{n}}", omittingEmptySubsequences: false) == ["a", "b", ""])
    #expect("aab".contains("ab") && !"aab".contains("ba") && "a".contains(""))
    #expect("ab".split(separator: "") == ["ab"])
  }
}
