internal import Primitives

/// A parsed pattern.
indirect enum Syntax {
  case empty
  case character(UInt32)
  case set(CharacterSet)
  case assertion(Assertion)
  case group(Int, Syntax)
  case sequence([Syntax])
  case alternatives([Syntax])
  /// - Parameter maximum: nil for any number.
  case repetition(Syntax, minimum: Int, maximum: Int?, isGreedy: Bool)

  enum Assertion {
    case textStart, textEnd, lineStart, lineEnd, wordBoundary, noWordBoundary
  }

  var matchesEmpty: Bool {
    switch self {
    case .empty, .assertion: true
    case .character, .set: false
    case .group(_, let content): content.matchesEmpty
    case .sequence(let parts): parts.allSatisfy(\.matchesEmpty)
    case .alternatives(let choices): choices.contains(where: \.matchesEmpty)
    case .repetition(let content, let minimum, _, _): minimum == 0 || content.matchesEmpty
    }
  }

  /// Nested repetitions multiply. Go allows at most 1000.
  func hasValidRepetitions(_ allowed: Int) -> Bool {
    switch self {
    case .empty, .character, .set, .assertion: return true
    case .group(_, let content): return content.hasValidRepetitions(allowed)
    case .sequence(let parts), .alternatives(let parts): return parts.allSatisfy { $0.hasValidRepetitions(allowed) }
    case .repetition(let content, let minimum, let maximum, _):
      let count = maximum ?? minimum
      if count > allowed { return false }
      return content.hasValidRepetitions(count > 1 ? allowed / count : allowed)
    }
  }
}
