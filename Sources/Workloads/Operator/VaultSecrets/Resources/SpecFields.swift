package import JSONText
package import KubernetesClient
package import Primitives

/// Reads fields of a resource's `spec`. The API server has checked their types, so wrong ones count as missing.
extension JSONObject {
  package func text(_ name: String) -> String { self[name]?.stringValue ?? "" }
  package func flag(_ name: String) -> Bool { self[name]?.boolValue ?? false }
  package func object(_ name: String) -> JSONObject { self[name]?.objectValue ?? [:] }
  package func texts(_ name: String) -> [String] { self[name]?.arrayValue?.compactMap(\.stringValue) ?? [] }
  package func objects(_ name: String) -> [JSONObject] { self[name]?.arrayValue?.compactMap(\.objectValue) ?? [] }

  package func textMap(_ name: String) -> StringMap<String> {
    StringMap(object(name).members.map { ($0.name, $0.value.stringValue ?? "") }, uniquingKeysWith: { $1 })
  }

  /// A duration such as `30s` or `1.5h`; nil if it is missing.
  package func duration(_ name: String) -> TimeSpan? { self[name]?.stringValue.flatMap { TimeSpan(go: $0) } }
}

extension ObjectName {
  /// A reference `name` or `namespace/name`.
  package init(reference: String, namespace: String) {
    let parts = reference.split(separator: "/", maxSplits: 1).map(String.init)
    self =
      parts.count == 2
      ? ObjectName(namespace: parts[0], name: parts[1]) : ObjectName(namespace: namespace, name: reference)
  }
}
