package import EngineAPI
package import JSONText
internal import Primitives

/// The OpenAPI 3.0.2 document of the API, generated from the routes.
package struct OpenAPIDocument {
  private let version: String
  private var paths: [(String, JSONObject)] = []

  package init(version: String) { self.version = version }

  package mutating func add(
    _ routes: [MountedEngine.BoundRoute], below prefix: String, tag: String, mountParameter: String?
  ) {
    for route in routes where !route.traits.contains(.hidden) {
      let path = "/" + prefix + Self.template(route.pattern)
      guard !paths.contains(where: { $0.0 == path }) else { continue }
      paths.append((path, Self.item(route, tag: tag, mountParameter: mountParameter)))
    }
  }

  package var json: JSONObject {
    [
      "openapi": "3.0.2",
      "info": [
        "title": "Coffer API", "description": "The HTTP API. All endpoints lie below `/v1/`.",
        "version": .string(version), "license": ["name": "Apache-2.0"],
      ],
      "paths": .object(JSONObject(members: paths.map { JSONObject.Member(name: $0.0, value: .object($0.1)) })),
      "components": ["schemas": [:]],
    ]
  }

  private static func template(_ pattern: RoutePattern) -> String {
    pattern.segments.map { segment in
      switch segment {
      case .literal(let text): text
      case .name(let name), .any(let name), .rest(let name, _): "{\(name)}"
      }
    }.joined(separator: "/") + (pattern.slashIsOptional ? "/" : "")
  }

  private static func item(
    _ route: MountedEngine.BoundRoute, tag: String, mountParameter: String?
  ) -> JSONObject {
    var item: JSONObject = ["description": .string(route.summary)]
    var captured: StringSet = []
    var parameters: [JSONValue] = []
    for segment in route.pattern.segments {
      guard case .name(let name) = segment.asNamedCapture else { continue }
      captured.insert(name)
      let help = route.fields.first { $0.name == name }?.help ?? ""
      parameters.append(parameter(name, in: "path", schema: ["type": "string"], help: help))
    }
    if let mountParameter {
      parameters.append(
        parameter(mountParameter, in: "path", schema: ["type": "string"], help: "Where the engine is mounted."))
    }
    if !parameters.isEmpty { item["parameters"] = .array(parameters) }
    if route.traits.contains(.sudo) { item["x-vault-sudo"] = true }
    if route.traits.contains(.unauthenticated) { item["x-vault-unauthenticated"] = true }
    let fields = route.fields.filter { !captured.contains($0.name) }
    if route.operations.contains(.update) || route.operations.contains(.create) {
      item["post"] = .object(operation(route, .update, tag, body: fields, mediaType: "application/json"))
      if route.exists != nil { item["x-vault-createSupported"] = true }
    }
    if route.operations.contains(.patch) {
      item["patch"] = .object(operation(route, .patch, tag, body: fields, mediaType: "application/merge-patch+json"))
    }
    if route.operations.contains(.read) || route.operations.contains(.list) {
      var get = operation(route, route.operations.contains(.read) ? .read : .list, tag, body: [], mediaType: "")
      // Routes do not say which operation reads a field. So the fields of a route that takes a body stand only there.
      var query = item["post"] == nil && item["patch"] == nil ? fields.map(queryParameter) : []
      if route.operations.contains(.list) {
        var list = parameter("list", in: "query", schema: ["type": "string", "enum": ["true"]], help: "Lists names.")
        if !route.operations.contains(.read) { list = required(list) }
        query.append(list)
      }
      if route.operations.contains(.scan) {
        let help = "Lists the names in all subfolders, too."
        query.append(parameter("scan", in: "query", schema: ["type": "string", "enum": ["true"]], help: help))
      }
      if !query.isEmpty { get["parameters"] = .array(query) }
      item["get"] = .object(get)
    }
    if route.operations.contains(.delete) {
      item["delete"] = .object(operation(route, .delete, tag, body: [], mediaType: ""))
    }
    return item
  }

  private static func required(_ parameter: JSONValue) -> JSONValue {
    var object = parameter.objectValue ?? [:]
    object["required"] = true
    return .object(object)
  }

  private static func parameter(_ name: String, in location: String, schema: JSONValue, help: String) -> JSONValue {
    var object: JSONObject = [
      "name": .string(name), "description": .string(help), "in": .string(location), "schema": schema,
    ]
    if location == "path" { object["required"] = true }
    return .object(object)
  }

  private static func queryParameter(_ field: FieldDescription) -> JSONValue {
    var schema = property(field)
    schema["description"] = nil
    return parameter(field.name, in: "query", schema: .object(schema), help: field.help)
  }

  private static func operation(
    _ route: MountedEngine.BoundRoute, _ kind: Operation, _ tag: String, body: [FieldDescription], mediaType: String
  ) -> JSONObject {
    var operation: JSONObject = [
      "summary": .string(route.summary), "tags": [.string(tag)], "responses": ["200": ["description": "OK"]],
    ]
    if !route.help.isEmpty { operation["description"] = .string(route.help) }
    if route.sudoOperations.contains(kind) { operation["x-coffer-sudo"] = true }
    if kind == .update, route.traits.contains(.replacesObject) { operation["x-coffer-replaces"] = true }
    if kind == .update, route.supportsCreateOnly { operation["x-coffer-create-only"] = true }
    guard !body.isEmpty else { return operation }
    // A route can use one field for two purposes, but an object can contain each name only once.
    var properties = JSONObject()
    for field in body where properties[field.name] == nil { properties[field.name] = .object(property(field)) }
    let schema: JSONObject = ["type": "object", "properties": .object(properties)]
    operation["requestBody"] = ["content": .object(JSONObject([(mediaType, ["schema": .object(schema)] as JSONValue)]))]
    return operation
  }

  private static func property(_ field: FieldDescription) -> JSONObject {
    var property: JSONObject = ["description": .string(field.help)]
    switch field.kind {
    case .string: property["type"] = "string"
    case .bool: property["type"] = "boolean"
    case .int: property["type"] = "integer"
    case .double: property["type"] = "number"
    case .duration:
      property["type"] = "string"
      property["format"] = "duration"
    case .strings:
      property["type"] = "array"
      property["items"] = ["type": "string"]
    case .ints:
      property["type"] = "array"
      property["items"] = ["type": "integer"]
    case .keyValues, .object: property["type"] = "object"
    case .any: break
    }
    property["default"] = field.defaultValue.map { value in
      field.kind == .duration ? value.numberValue.map { .string($0.text + "s") } ?? value : value
    }
    property["minimum"] = field.minimum.map { .int($0) }
    property["maximum"] = field.maximum.map { .int($0) }
    // `enum` would change the types of generated clients.
    if !field.choices.isEmpty { property["x-coffer-choices"] = .strings(field.choices) }
    property["x-coffer-read-as"] = field.responseName.map { .string($0) }
    // `required` would also apply to updates, which keep most fields that they do not contain.
    if field.isRequired { property["x-coffer-required"] = true }
    if field.resetsIfMissing { property["x-coffer-resets"] = true }
    if field.isTTL { property["x-coffer-ttl"] = true }
    if field.isFixed { property["x-coffer-fixed"] = true }
    if field.isDeprecated { property["deprecated"] = true }
    if field.isRefused { property["x-coffer-refused"] = true }
    if field.isSecret { property["x-vault-displayAttrs"] = ["sensitive": true] }
    return property
  }
}

extension RoutePattern.Segment {
  /// Converts all kinds of captures to `name`. Literals stay unchanged.
  fileprivate var asNamedCapture: RoutePattern.Segment {
    switch self {
    case .literal: self
    case .name(let name), .any(let name), .rest(let name, _): .name(name)
    }
  }
}
