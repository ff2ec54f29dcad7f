internal import JSONText
package import Primitives
internal import YAML

/// A label selector as JSON or YAML. All of its requirements must be met; without any, it matches every object.
package struct LabelSelector: Sendable, Equatable {
  /// The text is not a selector.
  package struct Invalid: Error, Equatable {}

  enum Requirement: Sendable, Equatable {
    case isOneOf(key: String, [String])
    case isNoneOf(key: String, [String])
    case exists(key: String)
    case isMissing(key: String)

    func isMet(by labels: StringMap<String>) -> Bool {
      switch self {
      case .isOneOf(let key, let values): labels[key].map { values.contains($0) } ?? false
      case .isNoneOf(let key, let values): !(labels[key].map { values.contains($0) } ?? false)
      case .exists(let key): labels[key] != nil
      case .isMissing(let key): labels[key] == nil
      }
    }
  }

  private(set) var requirements: [Requirement] = []

  /// - Throws: for anything unknown in the text. To ignore it could match more objects than intended.
  package init(_ text: String) throws(Invalid) {
    // JSON is YAML, too.
    guard let selector = (try? YAMLReader.readLiterally(Array(text.utf8)))?.value.objectValue else { throw Invalid() }
    for member in selector.members {
      switch member.name {
      case "matchLabels":
        guard let labels = member.value.objectValue else { throw Invalid() }
        for label in labels.members {
          guard let value = label.value.stringValue else { throw Invalid() }
          requirements.append(.isOneOf(key: label.name, [value]))
        }
      case "matchExpressions":
        guard let expressions = member.value.arrayValue else { throw Invalid() }
        for expression in expressions { requirements.append(try Self.requirement(expression)) }
      default: throw Invalid()
      }
    }
  }

  package func matches(_ labels: StringMap<String>) -> Bool { requirements.allSatisfy { $0.isMet(by: labels) } }

  private static func requirement(_ expression: JSONValue) throws(Invalid) -> Requirement {
    let listed = expression["values"]?.arrayValue ?? []
    let values = listed.compactMap(\.stringValue)
    guard let key = expression["key"]?.stringValue, !key.isEmpty, values.count == listed.count else { throw Invalid() }
    switch (expression["operator"]?.stringValue, values.isEmpty) {
    case ("In", false): return .isOneOf(key: key, values)
    case ("NotIn", false): return .isNoneOf(key: key, values)
    case ("Exists", true): return .exists(key: key)
    case ("DoesNotExist", true): return .isMissing(key: key)
    default: throw Invalid()
    }
  }
}
