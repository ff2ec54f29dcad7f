internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import RegularExpression
internal import ResourceDefinitions
internal import VaultSecrets

/// Finds what the API server would refuse or drop in the `spec` of a resource that delivers or shapes a Secret. The
/// operator's code relies on that, and takes a wrong value for a missing one.
enum SchemaCheck {
  private static let types: [ResourceType] = ResourceKind.types(.schemaChecked)

  /// By kind.
  private static let schemas = StringMap(
    uniqueKeysWithValues: ResourceFamily.vso.definitions.map { definition in
      let version = definition.object.spec["versions"]?.arrayValue?.first
      return (definition.kind, version?["schema"]?["openAPIV3Schema"]?["properties"]?["spec"] ?? .null)
    })

  static func violations(of object: KubernetesObject) -> [String] {
    guard types.contains(where: { $0.kind == object.kind && $0.apiVersion == object.apiVersion }),
      let schema = schemas[object.kind]
    else { return [] }
    return violations(.object(object.spec), schema, at: "spec")
  }

  /// The schema limits the depth.
  private static func violations(_ value: JSONValue, _ schema: JSONValue, at place: String) -> [String] {
    switch (schema["type"]?.stringValue ?? "", value) {
    // The API server drops a null.
    case (_, .null), ("boolean", .bool): return []
    case ("object", .object(let object)): return violations(members: object, schema, at: place)
    case ("array", .array(let elements)):
      return elements.enumerated().flatMap { violations($1, schema["items"] ?? .null, at: "\(place)[\($0)]") }
    case ("string", .string(let text)): return violation(text, schema).map { ["\(place) \($0)"] } ?? []
    case ("integer", _) where value.numberValue?.int64 != nil:
      let number = value.numberValue?.int64 ?? 0
      if let minimum = schema["minimum"]?.int64Value, number < minimum {
        return ["\(place) must be at least \(minimum)"]
      }
      if let maximum = schema["maximum"]?.int64Value, number > maximum {
        return ["\(place) must be at most \(maximum)"]
      }
      return []
    case (let type, _): return ["\(place) must have the type \(type)"]
    }
  }

  private static func violations(members object: JSONObject, _ schema: JSONValue, at place: String) -> [String] {
    let required = schema["required"]?.arrayValue?.compactMap(\.stringValue) ?? []
    return required.filter { (object[$0] ?? .null).isNull }.map { "\(place).\($0) is missing" }
      + object.members.flatMap { member in
        guard let inner = schema["properties"]?[member.name] ?? schema["additionalProperties"] else {
          return ["\(place).\(member.name) is an unknown field"]
        }
        return violations(member.value, inner, at: "\(place).\(member.name)")
      }
  }

  private static func violation(_ text: String, _ schema: JSONValue) -> String? {
    if let choices = schema["enum"]?.arrayValue?.compactMap(\.stringValue), !choices.contains(text) {
      return "must be one of " + choices.joined(separator: ", ")
    }
    // All patterns of these resources are for durations.
    guard let pattern = schema["pattern"]?.stringValue, let expression = try? RegularExpression(pattern),
      expression.firstMatch(in: Array(text.utf8)) == nil
    else { return nil }
    return "must be one number with one unit, such as 90s, 5m or 1h"
  }
}
