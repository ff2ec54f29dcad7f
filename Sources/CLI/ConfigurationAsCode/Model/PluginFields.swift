internal import EngineAPI
internal import HCL
internal import JSONText
internal import PluginAPI
internal import Primitives

/// The fields of plugins as files have them, and as the server takes them.
enum PluginFields {
  /// The server's spelling, such as `v1.2.0` for `1.2`. An invalid version stays as it is.
  static func canonical(version: JSONValue) -> JSONValue {
    (try? PluginVersion.canonical(version.stringValue ?? "")).map { .string($0) } ?? version
  }

  /// Checks a `plugin` block, and gives it its default command.
  static func complete(_ plugin: inout ConfigurationObject) throws(ConfigurationFileError) {
    func failure(_ text: String) -> ConfigurationFileError { ConfigurationFileError(text, at: plugin.position) }
    let (type, name) = plugin.pluginIdentity
    guard PluginType(rawValue: type) != nil, !name.isEmpty, !name.utf8.contains(UInt8(ascii: "/")) else {
      throw failure("expected plugin \"TYPE/NAME\" { … }, with the type secret, auth or database")
    }
    if let field = plugin.references.map(\.field).first(where: { $0 != "env" && $0 != "args" }) {
      throw failure("\"\(field)\" of a plugin cannot be a reference")
    }
    if (try? PluginVersion.canonical(plugin.entryVersion)) == nil {
      throw failure("\(HCLText.quoted(plugin.entryVersion)) is not a valid semantic version")
    }
    guard Hex.decode(plugin.text("sha256"))?.count == 32 else {
      throw failure("\"sha256\" must be the program's checksum, with 64 hexadecimal digits")
    }
    if plugin.text("command").utf8.contains(UInt8(ascii: " ")) {
      throw failure("\"command\" must be the name of a file. Put its arguments into \"args\"")
    }
    if plugin.text("command").isEmpty { plugin.fields["command"] = .string(name) }
    if plugin.entryVersion.isEmpty { plugin.fields["version"] = nil }
  }

  /// The variables or arguments in a referenced text: one on each line, or a list in JSON, whose values can have
  /// several lines.
  static func list(in text: String) -> JSONValue {
    if let list = (try? JSONParser.parse(text))?.arrayValue { return .array(list) }
    return .strings(text.withLineFeeds.lines.filter { !$0.trimmingWhitespace().isEmpty && !$0.hasPrefix("#") })
  }
}
