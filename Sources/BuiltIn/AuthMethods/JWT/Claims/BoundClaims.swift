internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenParameters

/// The values that a role requires of claims. For each claim, one of the values must match, and if the claim is a list,
/// one of its elements.
struct BoundClaims: Sendable, Equatable {
  enum Matching: String, Choice {
    /// The values are equal and of the same type.
    case string
    /// `*` stands for any characters.
    case glob
  }

  var object: JSONObject
  var matching: Matching

  /// Globs can only be texts.
  func check() throws(EngineError) {
    guard matching == .glob else { return }
    for member in object.members {
      switch member.value {
      case .string: break
      case .array(let values):
        for value in values where value.stringValue == nil {
          throw .invalid("claim is not a string: \(JSONText(value).string)")
        }
      case .object: throw .invalid("claim is not a string or list: \(JSONText(member.value).string)")
      default: throw .invalid("claim is not a string: \(JSONText(member.value).string)")
      }
    }
  }

  /// - Throws: 400 that names the first claim that does not match.
  func verify(_ claims: Claims) throws(EngineError) {
    for member in object.members {
      if let problem = problem(member, claims) {
        throw .invalid("error validating claims: " + problem).ofKind(.notAdmitted)
      }
    }
  }

  /// Why the claims do not match one of the bound claims; nil if they do.
  func problem(_ member: JSONObject.Member, _ claims: Claims) -> String? {
    guard let claim = claims[member.name] else { return "claim \"\(member.name)\" is missing" }
    guard let actual = Self.values(claim) else {
      return "claim \"\(member.name)\" is not a string, bool, int or list"
    }
    guard let expected = Self.values(member.value) else {
      return "bound claim \"\(member.name)\" is not a string, bool, int or list"
    }
    let isMatch = expected.contains { value in actual.contains { matches($0, value) } }
    return isMatch ? nil : "claim \"\(member.name)\" does not match any associated bound claim values"
  }

  private static func values(_ value: JSONValue) -> [JSONValue]? {
    switch value {
    case .array(let values): values
    case .object, .null: nil
    case .string, .bool, .number: [value]
    }
  }

  private func matches(_ actual: JSONValue, _ expected: JSONValue) -> Bool {
    switch (actual, expected) {
    case (.string(let text), .string(let pattern)):
      matching == .glob ? Glob.matches(pattern, text) : text == pattern
    case (.bool(let a), .bool(let b)): a == b
    // 42 and 42.0 are the same number. Whole numbers are compared exactly.
    case (.number(let a), .number(let b)):
      if let a = a.int64, let b = b.int64 { a == b } else { a.double == b.double }
    default: false
    }
  }
}
