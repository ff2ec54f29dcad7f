internal import Glibc

/// Tells whether Swift's runtime compares strings by their bytes. `CEmptyNormalization` achieves that with symbols that
/// are internal to Swift, so only the effect can show that it has worked. See docs/internals/strings.md.
package enum StringRuntime {
  /// Different texts that Unicode calls equivalent, one pair for each way in which that comes about.
  package static let equivalentPairs: [(String, String)] = [
    // A letter and a sign, in short strings and in one on the heap.
    ("K", "\u{212A}"), ("\u{C5}", "\u{212B}"), (";", "\u{37E}"),
    ("a-long-name-beyond-15-bytes-K", "a-long-name-beyond-15-bytes-\u{212A}"),
    // An accent as a scalar of its own, and two accents in either order.
    ("k\u{F6}ln", "ko\u{308}ln"), ("a\u{323}\u{307}", "a\u{307}\u{323}"),
    // Swift composes Hangul by a formula, not by a table.
    ("\u{AC00}", "\u{1100}\u{1161}"), ("\u{AC01}", "\u{AC00}\u{11A8}"),
  ]

  package static var comparesBytes: Bool {
    equivalentPairs.allSatisfy { a, b in
      a.utf8.lexicographicallyPrecedes(b.utf8) ? isDistinct(a, before: b) : isDistinct(b, before: a)
    }
  }

  /// Ends a process in which two names of policies or secrets could pass for one.
  package static func requireByteComparison() {
    if comparesBytes { return }
    let message = """
      This build of Coffer takes different names for the same one, so it does not run. Its Swift runtime normalises \
      Unicode. Build it with "make", or see docs/internals/strings.md.

      """
    write(STDERR_FILENO, message, message.utf8.count)
    _exit(1)
  }

  /// Generic and not optimised, so that the runtime decides, and not the compiler.
  @inline(never) @_optimize(none)
  private static func isDistinct<Text: Comparable & Hashable>(_ first: Text, before second: Text) -> Bool {
    first != second && first < second && !(second < first) && first.hashValue != second.hashValue
  }
}
