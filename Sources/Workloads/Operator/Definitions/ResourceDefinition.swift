internal import JSONText
package import KubernetesClient
internal import Primitives

/// A kind of resource, as the API server has to know it (CustomResourceDefinition).
package struct ResourceDefinition: Sendable {
  package struct Version: Sendable {
    let name: String
    let fields: Schema
    var columns: [Column] = []
    /// Paths by which clients can select objects.
    var selectable: [String] = []
  }

  /// A column of `kubectl get`.
  package struct Column: Sendable {
    let name: String
    let path: String
    var type = "string"

    static let age = Column(name: "Age", path: ".metadata.creationTimestamp", type: "date")

    /// A member of the condition with this type.
    static func condition(_ name: String, _ type: String, _ member: String = "status") -> Column {
      Column(name: name, path: #".status.conditions[?(@.type=="\#(type)")].\#(member)"#)
    }
  }

  package let type: ResourceType
  var shortNames: [String] = []
  var categories: [String] = []
  /// The API server stores objects in the first one.
  let versions: [Version]

  package var group: String { type.group }
  package var kind: String { type.kind }
  package var plural: String { type.plural }
  package var name: String { "\(plural).\(group)" }

  /// The object for the API server.
  package var object: KubernetesObject {
    var object = KubernetesObject(.customResourceDefinition, ObjectName(name: name))
    var names: JSONObject = [
      "kind": .string(kind), "listKind": .string(kind + "List"), "plural": .string(plural),
      "singular": .string(kind.lowercased()),
    ]
    if !shortNames.isEmpty { names["shortNames"] = .strings(shortNames) }
    if !categories.isEmpty { names["categories"] = .strings(categories) }
    let versions = versions.enumerated().map { JSONValue.object($1.json(isStored: $0 == 0)) }
    object["spec"] = [
      "group": .string(group), "names": .object(names), "scope": type.isNamespaced ? "Namespaced" : "Cluster",
      "conversion": ["strategy": "None"], "versions": .array(versions),
    ]
    return object
  }
}

extension ResourceDefinition.Version {
  fileprivate func json(isStored: Bool) -> JSONObject {
    var json: JSONObject = [
      "name": .string(name), "served": true, "storage": .bool(isStored), "subresources": ["status": [:]],
      "schema": ["openAPIV3Schema": .object(fields.json)],
    ]
    if !columns.isEmpty {
      json["additionalPrinterColumns"] = .array(
        columns.map { ["name": .string($0.name), "type": .string($0.type), "jsonPath": .string($0.path)] })
    }
    if !selectable.isEmpty { json["selectableFields"] = .array(selectable.map { ["jsonPath": .string($0)] }) }
    return json
  }
}

extension Schema {
  /// The schema of a whole object.
  static func resource(_ description: String, spec: Schema, status: Schema) -> Schema {
    .object(
      description,
      [
        "apiVersion": .text(), "kind": .text(), "metadata": .object("", [:]),
        "spec": spec.described("What the operator is to do."), "status": status.described("What the operator reports."),
      ])
  }
}
