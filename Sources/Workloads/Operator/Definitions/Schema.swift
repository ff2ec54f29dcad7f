package import JSONText
internal import Primitives

/// Builds OpenAPI schemas for resource definitions.
package struct Schema: Sendable {
  package var json: JSONObject
  /// Whether the object that contains this field must have it.
  fileprivate var isRequired = false

  private init(_ type: String, _ description: String) {
    json = ["type": .string(type)]
    if !description.isEmpty { json["description"] = .string(description) }
  }

  // MARK: Types

  package static func text(_ description: String = "") -> Schema { Schema("string", description) }
  package static func flag(_ description: String = "") -> Schema { Schema("boolean", description) }
  package static func int(_ description: String = "") -> Schema { Schema("integer", description) }

  package static func time(_ description: String = "") -> Schema { text(description).with("format", "date-time") }
  package static func base64(_ description: String = "") -> Schema { text(description).with("format", "byte") }

  package static func list(_ element: Schema, _ description: String = "") -> Schema {
    Schema("array", description).with("items", .object(element.json))
  }

  package static func texts(_ description: String = "") -> Schema { list(.text(), description) }

  /// An object with any names, whose values have one schema.
  package static func map(_ value: Schema = .text(), _ description: String = "") -> Schema {
    Schema("object", description).with("additionalProperties", .object(value.json))
  }

  package static func object(_ description: String = "", _ fields: KeyValuePairs<String, Schema>) -> Schema {
    var schema = Schema("object", description)
    schema.add(fields)
    return schema
  }

  /// An object whose fields are not described. The API server keeps them all.
  package static func anyObject(_ description: String = "") -> Schema {
    Schema("object", description).with("x-kubernetes-preserve-unknown-fields", true)
  }

  /// Any JSON value.
  package static func any(_ description: String = "") -> Schema {
    var schema = anyObject(description)
    schema.json["type"] = nil
    return schema
  }

  /// A number, or a text such as `5m`.
  package static func intOrText(_ description: String = "") -> Schema {
    var schema = Schema("", description).with("x-kubernetes-int-or-string", true)
    schema.json["type"] = nil
    schema.json["anyOf"] = [["type": "integer"], ["type": "string"]]
    return schema
  }

  // MARK: Constraints

  package var required: Schema {
    var schema = self
    schema.isRequired = true
    return schema
  }

  package func oneOf(_ values: String...) -> Schema { with("enum", .strings(values)) }
  package func pattern(_ pattern: String) -> Schema { with("pattern", .string(pattern)) }
  package func `default`(_ value: JSONValue) -> Schema { with("default", value) }
  package func length(_ range: ClosedRange<Int>) -> Schema {
    with("minLength", .int(range.lowerBound)).with("maxLength", .int(range.upperBound))
  }
  package func atLeast(_ value: Int) -> Schema { with("minimum", .int(value)) }
  package func atMost(_ value: Int) -> Schema { with("maximum", .int(value)) }
  package func members(_ range: ClosedRange<Int>) -> Schema {
    with("minProperties", .int(range.lowerBound)).with("maxProperties", .int(range.upperBound))
  }
  package var int64: Schema { with("format", "int64") }
  /// Keeps fields that are not described, too.
  package var keepingOthers: Schema { with("x-kubernetes-preserve-unknown-fields", true) }

  /// For a schema that several fields share.
  package func described(_ description: String) -> Schema { with("description", .string(description)) }

  package func adding(_ fields: KeyValuePairs<String, Schema>) -> Schema {
    var schema = self
    schema.add(fields)
    return schema
  }

  private func with(_ name: String, _ value: JSONValue) -> Schema {
    var schema = self
    schema.json[name] = value
    return schema
  }

  private mutating func add(_ fields: KeyValuePairs<String, Schema>) {
    var properties = json["properties"]?.objectValue ?? [:]
    var required = json["required"]?.arrayValue ?? []
    for (name, schema) in fields {
      properties[name] = .object(schema.json)
      if schema.isRequired { required.append(.string(name)) }
    }
    json["properties"] = .object(properties)
    if !required.isEmpty { json["required"] = .array(required) }
  }
}
