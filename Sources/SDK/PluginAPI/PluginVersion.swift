package import EngineAPI
internal import Primitives

/// The semantic version of an engine or a plugin. Versions are ordered by their precedence.
package struct PluginVersion: Sendable, Comparable, CustomStringConvertible {
  /// The format of responses, for example `v1.2.0` for `1.2`.
  package let description: String
  private let numbers: [String]
  /// The parts between `-` and `+`.
  private let prerelease: [String]

  /// - Returns: nil for an empty text.
  /// - Throws: status 400 if the version is invalid.
  package init?(_ text: String) throws(EngineError) {
    if text.isEmpty { return nil }
    var rest = text.hasPrefix("v") ? text.dropFirst() : text[...]
    let suffix = rest.firstIndex { $0 == "-" || $0 == "+" }.map { rest[$0...] } ?? ""
    rest = rest.dropLast(suffix.count)
    var numbers = rest.split(separator: ".", omittingEmptySubsequences: false).map(String.init)
    let isPlain = suffix.utf8.allSatisfy { (0x21...0x7E).contains($0) }
    guard numbers.allSatisfy(Self.isNumber), isPlain, suffix.count != 1 else {
      throw .invalid("version \"\(text)\" is not a valid semantic version: Malformed version: \(text)")
    }
    while numbers.count < 3 { numbers.append("0") }
    self.numbers = numbers
    prerelease = suffix.prefix { $0 != "+" }.dropFirst().split(separator: ".").map(String.init)
    description = "v" + numbers.joined(separator: ".") + suffix
  }

  /// The text in the format of responses; empty for an empty one.
  package static func canonical(_ text: String) throws(EngineError) -> String {
    try PluginVersion(text)?.description ?? ""
  }

  package static func < (a: PluginVersion, b: PluginVersion) -> Bool {
    if a.numbers != b.numbers { return a.numbers.lexicographicallyPrecedes(b.numbers, by: precedes) }
    if a.prerelease == b.prerelease { return a.description < b.description }
    if a.prerelease.isEmpty || b.prerelease.isEmpty { return b.prerelease.isEmpty }
    return a.prerelease.lexicographicallyPrecedes(b.prerelease, by: precedes)
  }

  /// Numbers come before words. They are compared as texts, because they can have any length.
  private static func precedes(_ a: String, _ b: String) -> Bool {
    guard isNumber(a) == isNumber(b) else { return isNumber(a) }
    return isNumber(a) ? (a.utf8.count, a) < (b.utf8.count, b) : a < b
  }

  private static func isNumber(_ text: String) -> Bool { !text.isEmpty && text.utf8.allSatisfy(\.isASCIIDigit) }
}
