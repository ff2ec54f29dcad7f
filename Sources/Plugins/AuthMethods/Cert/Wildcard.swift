internal import Primitives

/// Patterns in which each `*` matches any characters, also none.
enum Wildcard {
  static func matches(_ pattern: String, _ text: String) -> Bool {
    let pattern = Array(pattern.utf8)
    let text = Array(text.utf8)
    let star = UInt8(ascii: "*")
    var patternAt = 0
    var textAt = 0
    // Where to continue if the text after the last star does not match: one byte later. This is linear in most cases
    // and never exponential.
    var retry: (pattern: Int, text: Int)?
    while textAt < text.count {
      if patternAt < pattern.count, pattern[patternAt] == star {
        patternAt += 1
        retry = (patternAt, textAt)
      } else if patternAt < pattern.count, pattern[patternAt] == text[textAt] {
        patternAt += 1
        textAt += 1
      } else if let (pattern, text) = retry {
        patternAt = pattern
        textAt = text + 1
        retry = (pattern, textAt)
      } else {
        return false
      }
    }
    return pattern[patternAt...].allSatisfy { $0 == star }
  }
}
