internal import JSONText
internal import Primitives

/// A pod as the API server sent it. The parts that the webhook reads have the right types.
struct Pod {
  private(set) var json: JSONObject

  init(_ value: JSONValue) throws(InjectionError) {
    guard let json = value.objectValue else { throw InjectionError("the object is not a JSON object") }
    let metadata = try Self.object(json, "metadata")
    for name in ["name", "generateName", "namespace"] { try Self.checkText(metadata, name) }
    for (name, value) in try Self.object(metadata, "annotations").members.map({ ($0.name, $0.value) }) {
      guard value.stringValue != nil else { throw InjectionError("the annotation \(name) is not a string") }
    }
    let spec = try Self.object(json, "spec")
    for list in ["containers", "initContainers"] {
      for container in try Self.objects(spec, list) {
        try Self.checkText(container, "name")
        for mount in try Self.objects(container, "volumeMounts") {
          for name in ["name", "mountPath"] { try Self.checkText(mount, name) }
        }
        _ = try Self.objects(container, "env")
      }
    }
    for volume in try Self.objects(spec, "volumes") { try Self.checkText(volume, "name") }
    self.json = json
  }

  var metadata: JSONObject { json["metadata"]?.objectValue ?? [:] }
  var spec: JSONObject {
    get { json["spec"]?.objectValue ?? [:] }
    set { json["spec"] = .object(newValue) }
  }

  var containers: [JSONObject] {
    get { Self.list(spec, "containers") }
    set { set("containers", newValue) }
  }
  var initContainers: [JSONObject] {
    get { Self.list(spec, "initContainers") }
    set { set("initContainers", newValue) }
  }
  var volumes: [JSONObject] {
    get { Self.list(spec, "volumes") }
    set { set("volumes", newValue) }
  }

  /// Pending, or without a phase yet.
  var isNew: Bool { ["", "Pending"].contains(json["status"]?["phase"]?.stringValue ?? "") }

  mutating func annotate(_ name: String, _ value: String) {
    var metadata = metadata
    var annotations = metadata["annotations"]?.objectValue ?? [:]
    annotations[name] = .string(value)
    metadata["annotations"] = .object(annotations)
    json["metadata"] = .object(metadata)
  }

  static func list(_ object: JSONObject, _ name: String) -> [JSONObject] {
    object[name]?.arrayValue?.compactMap(\.objectValue) ?? []
  }

  /// An absent list stays absent if it would be empty.
  private mutating func set(_ name: String, _ objects: [JSONObject]) {
    if objects.isEmpty && spec[name] == nil { return }
    spec[name] = .array(objects.map { .object($0) })
  }

  // MARK: Types

  private static func object(_ parent: JSONObject, _ name: String) throws(InjectionError) -> JSONObject {
    guard let value = parent[name], !value.isNull else { return [:] }
    guard let object = value.objectValue else { throw InjectionError("\(name) is not a JSON object") }
    return object
  }

  private static func objects(_ parent: JSONObject, _ name: String) throws(InjectionError) -> [JSONObject] {
    guard let value = parent[name], !value.isNull else { return [] }
    let objects = value.arrayValue?.compactMap(\.objectValue)
    guard let objects, objects.count == value.arrayValue?.count else {
      throw InjectionError("\(name) is not a list of JSON objects")
    }
    return objects
  }

  private static func checkText(_ parent: JSONObject, _ name: String) throws(InjectionError) {
    guard let value = parent[name], !value.isNull, value.stringValue == nil else { return }
    throw InjectionError("\(name) is not a string")
  }
}
