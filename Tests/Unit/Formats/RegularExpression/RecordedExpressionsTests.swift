import GoFixture
import JSONText
import Primitives
import Testing

@testable import RegularExpression

@Suite struct RecordedExpressionsTests {
  /// Patterns with the matches, and the ranges of all groups, that Go found.
  @Test func matchesLikeGo() {
    var differences: [String] = []
    for recorded in Recording.lines("expressions") {
      let pattern = recorded["pattern"]?.stringValue ?? ""
      let input = recorded["input"]?.stringValue ?? ""
      let expected = recorded["error"] == nil ? Self.text(recorded["matches"]) : "error"
      let found = Self.matches(pattern, input)
      if found != expected { differences.append("\(pattern) in \(input)\n  Go:   \(expected)\n  here: \(found)") }
    }
    #expect(differences.isEmpty, "\(differences.joined(separator: "\n"))")
  }

  private static func matches(_ pattern: String, _ input: String) -> String {
    do throws(RegularExpressionError) {
      let matches = try RegularExpression(pattern).matches(in: Array(input.utf8)) { _ in }
      return matches.map { groups in
        groups.map { $0.map { "\($0.lowerBound)-\($0.upperBound)" } ?? "none" }.joined(separator: " ")
      }.joined(separator: "; ")
    } catch { return "error" }
  }

  private static func text(_ matches: JSONValue?) -> String {
    (matches?.arrayValue ?? []).map { match in
      let positions = (match.arrayValue ?? []).compactMap(\.int64Value)
      return stride(from: 0, to: positions.count, by: 2).map { index in
        positions[index] < 0 ? "none" : "\(positions[index])-\(positions[index + 1])"
      }.joined(separator: " ")
    }.joined(separator: "; ")
  }
}
