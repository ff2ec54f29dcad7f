package import Client
internal import HCL
internal import JSONText
internal import Primitives

/// The types of engines, auth methods and databases that a server has.
package struct OfferedTypes: Sendable {
  /// Names by class: `secret`, `auth` and `database`. Nothing is refused for a missing class.
  private var names: StringMap<StringSet> = [:]
  /// The entries that are not built in, each with the name of its `plugin` block.
  private(set) var registered: [(name: String, version: String, sha256: String)] = []

  package init() {}

  init(_ data: JSONObject) {
    for pluginClass in ["secret", "auth", "database"] {
      guard let list = data[pluginClass]?.arrayValue, !list.isEmpty else { continue }
      names[pluginClass] = StringSet(list.compactMap(\.stringValue))
    }
    // The lists of names lack the plugins that have only entries with versions.
    for entry in data["detailed"]?.arrayValue ?? [] where entry["builtin"] == false {
      func text(_ field: String) -> String { entry[field]?.stringValue ?? "" }
      names[text("type")]?.insert(text("name"))
      registered.append(("\(text("type"))/\(text("name"))", text("version"), text("sha256")))
    }
    // The old name of the KV engine is not in the catalog.
    names["secret"]?.insert("generic")
  }

  package static func read(_ client: APIClient) throws(APIError) -> OfferedTypes {
    OfferedTypes(try client.stored("sys/plugins/catalog")?.data ?? [:])
  }

  /// Whether objects of this kind name a type of the catalog.
  package static func describes(_ kind: ObjectKind) -> Bool { field(kind) != nil }

  /// Why the server would refuse to create an object.
  func refusal(_ object: ConfigurationObject) -> String? {
    guard let (pluginClass, field) = Self.field(object.kind), let known = names[pluginClass] else { return nil }
    let type = object.fields[field]?.stringValue ?? ""
    if known.contains(type) { return missingVersion(object) }
    let problem = type.isEmpty ? "\"\(field)\" is missing" : "the server has no \(field) \(HCLText.quoted(type))"
    return "\(problem). It has \(known.sorted().joined(separator: ", "))"
  }

  private func missingVersion(_ object: ConfigurationObject) -> String? {
    let wanted = object.text("plugin_version")
    let versions = registered.filter { $0.name == object.usedPlugin }.map(\.version)
    if wanted.isEmpty || versions.isEmpty || versions.contains(wanted) { return nil }
    let known = versions.map { $0.isEmpty ? "one without a version" : $0 }.joined(separator: ", ")
    return "the server has no plugin_version \(HCLText.quoted(wanted)). It has \(known)"
  }

  private static func field(_ kind: ObjectKind) -> (pluginClass: String, field: String)? {
    switch kind.name {
    case "mount": ("secret", "type")
    case "auth_method": ("auth", "type")
    case "database_connection": ("database", "plugin_name")
    default: nil
    }
  }
}
