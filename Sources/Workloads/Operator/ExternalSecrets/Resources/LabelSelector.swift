internal import JSONText
package import Primitives

/// A `metav1.LabelSelector`. All its requirements must hold. An empty one selects everything.
package struct LabelSelector: Sendable, Equatable {
  private enum Operator: String { case isIn = "In", notIn = "NotIn", exists = "Exists", doesNotExist = "DoesNotExist" }
  private struct Expression: Sendable, Equatable {
    let key: String
    let comparison: Operator?
    let values: [String]

    var text: String {
      let list = "(\(values.joined(separator: ",")))"
      switch comparison {
      case .isIn: return "\(key) in \(list)"
      case .notIn: return "\(key) notin \(list)"
      case .doesNotExist: return "!\(key)"
      case .exists, nil: return key
      }
    }
  }

  private let labels: StringMap<String>
  private let expressions: [Expression]

  init(_ fields: JSONObject) {
    labels = fields.textMap("matchLabels")
    expressions = fields.objects("matchExpressions").map {
      Expression(
        key: $0.text("key") ?? "", comparison: Operator(rawValue: $0.text("operator") ?? ""),
        values: $0.texts("values"))
    }
  }

  /// As in the parameter `labelSelector` of a list.
  var text: String {
    let equal = labels.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
    return (equal + expressions.map(\.text)).joined(separator: ",")
  }

  package func matches(_ candidate: StringMap<String>) -> Bool {
    labels.allSatisfy { candidate[$0.key] == $0.value } && expressions.allSatisfy { matches(candidate[$0.key], $0) }
  }

  private func matches(_ value: String?, _ expression: Expression) -> Bool {
    switch expression.comparison {
    case .isIn: value.map { expression.values.contains($0) } ?? false
    case .notIn: value.map { !expression.values.contains($0) } ?? true
    case .exists: value != nil
    case .doesNotExist: value == nil
    // The API server refuses other operators.
    case nil: false
    }
  }
}
