internal import JSONText
internal import Primitives

/// An entry of `dataFrom[].rewrite`. Rules apply to all keys of their source, one after the other.
package enum RewriteRule: Sendable, Equatable {
  case regexp(source: String, target: String)
  /// A template that sees the key as `.value`.
  case transform(template: String)
  case merge(Merge)

  /// Puts the fields of all values beside each other. The values must be JSON objects.
  package struct Merge: Sendable, Equatable {
    package enum Strategy: String, Sendable, CaseIterable { case extract = "Extract", json = "JSON" }
    package enum ConflictPolicy: String, Sendable, CaseIterable { case error = "Error", ignore = "Ignore" }
    package enum PriorityPolicy: String, Sendable, CaseIterable { case strict = "Strict", lenient = "IgnoreNotFound" }

    package let strategy: Strategy
    package let into: String
    /// These keys come last, so their fields win.
    package let priority: [String]
    package let priorityPolicy: PriorityPolicy
    package let conflictPolicy: ConflictPolicy
  }

  init(_ fields: JSONObject) throws(SyncFailure) {
    if let regexp = fields.object("regexp") {
      self = .regexp(source: regexp.text("source") ?? "", target: regexp.text("target") ?? "")
    } else if let transform = fields.object("transform") {
      self = .transform(template: transform.text("template") ?? "")
    } else if let merge = fields.object("merge") {
      self = .merge(
        Merge(
          strategy: try merge.choice("strategy", default: .extract), into: merge.text("into") ?? "",
          priority: merge.texts("priority"), priorityPolicy: try merge.choice("priorityPolicy", default: .strict),
          conflictPolicy: try merge.choice("conflictPolicy", default: .error)))
    } else {
      throw SyncFailure("each entry of rewrite needs regexp, transform or merge")
    }
  }
}
