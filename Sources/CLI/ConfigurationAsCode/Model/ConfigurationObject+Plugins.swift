internal import JSONText
internal import Primitives

/// Plugins, and the objects that use them.
extension ConfigurationObject {
  /// The version that tells the entries of one plugin apart. Empty for other kinds.
  var entryVersion: String { kind.name == "plugin" ? text("version") : "" }

  /// For a plugin: the two parts of its name.
  package var pluginIdentity: (type: String, name: String) {
    let (type, name) = name.cut(at: "/")
    return (String(type), name.map { String($0) } ?? "")
  }

  /// For a mount or a database connection: the name of the `plugin` block that would declare its type.
  package var usedPlugin: String? {
    switch kind.name {
    case "mount": "secret/" + text("type")
    case "auth_method": "auth/" + text("type")
    case "database_connection": "database/" + text("plugin_name")
    default: nil
    }
  }

  /// Whether the declaration alone shows that tuning this mount can need a reload. Of the built-in engines, only KV has
  /// options.
  package var mayNeedReload: Bool {
    guard kind.name == "mount" || kind.name == "auth_method" else { return false }
    return fields["plugin_version"] != nil || fields["options"] != nil && text("type") != "kv"
  }

  /// The canonical value of a text field.
  func text(_ field: String) -> String { canonical(field)?.stringValue ?? "" }
}
