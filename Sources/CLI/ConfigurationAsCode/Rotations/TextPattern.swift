internal import Primitives

/// A text with placeholders such as `{{value.key}}`. The syntax has no functions, so no value can bypass escaping.
package struct TextPattern: Sendable {
  package enum Source: String, Sendable { case value, secret, input, login, run }

  package typealias Lookup = (Source, _ name: String) throws(ConfigurationFileError) -> String

  private let beginning: String
  private(set) var placeholders: [(source: Source, name: String, following: String)] = []

  init(_ text: String) throws(ConfigurationFileError) {
    let parts = text.split(separator: "{{", omittingEmptySubsequences: false).map(String.init)
    beginning = parts.first ?? ""
    for part in parts.dropFirst() {
      let halves = part.split(separator: "}}", maxSplits: 1, omittingEmptySubsequences: false).map(
        String.init)
      let words = (halves.first ?? "").trimmingWhitespace().split(separator: ".", maxSplits: 1).map(
        String.init)
      guard halves.count == 2, words.count == 2, let source = Source(rawValue: words[0]) else {
        throw ConfigurationFileError(
          "a placeholder is {{SOURCE.NAME}}, with value, secret, input, login or run as SOURCE")
      }
      placeholders.append((source, words[1], halves[1]))
    }
  }

  /// Returns the text with its placeholders replaced by their escaped values.
  /// - Parameter escape: escapes a value, or returns nil if the value is not allowed in this part of a request.
  func filled(_ lookup: Lookup, escape: (String) -> String? = { $0 }) throws(ConfigurationFileError) -> String {
    var text = beginning
    for (source, name, following) in placeholders {
      guard let value = escape(try lookup(source, name)) else {
        throw ConfigurationFileError("the value of {{\(source).\(name)}} cannot stand in this part of a request")
      }
      text += value + following
    }
    return text
  }
}
