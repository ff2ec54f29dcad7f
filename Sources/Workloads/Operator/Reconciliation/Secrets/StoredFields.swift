package import JSONText
internal import Primitives

/// The values of a Kubernetes Secret, mapped back to the fields of the KV secret that they came from.
package struct StoredFields: Sendable {
  /// The reason why a Kubernetes Secret's data cannot be mapped back to KV fields with certainty.
  package struct Refusal: Error, Sendable {
    package let reason: String

    package init(_ reason: String) { self.reason = reason }
  }

  /// The candidate paths of the KV secret that a Kubernetes Secret's values came from, each with its server namespace.
  /// The secret is at the first one that exists.
  package let paths: [String]
  package let isVersioned: Bool
  package let fields: JSONObject

  package init(paths: [String], isVersioned: Bool, fields: JSONObject) {
    self.paths = paths
    self.isVersioned = isVersioned
    self.fields = fields
  }

  package static func text(_ bytes: [UInt8], of key: String) throws(Refusal) -> JSONValue {
    guard let text = String(validating: bytes, as: UTF8.self) else { throw Refusal("the key \"\(key)\" is binary") }
    return .string(text)
  }
}
