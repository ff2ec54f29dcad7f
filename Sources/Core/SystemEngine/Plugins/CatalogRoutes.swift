internal import EngineAPI
internal import JSONText
internal import Kernel
internal import PluginAPI
internal import Primitives

/// The plugin catalog: the built-in engines, and the programs that operators have registered.
extension SystemEngine {
  static let catalogRoutes: [Route<SystemEngine>] = [
    Route(
      "plugins/catalog/", summary: "List all engines and plugins",
      [.read: { try catalog($1) }]),
    Route(
      "plugins/catalog/{type}/", fields: [PluginRegistration.type.description],
      summary: "List the engines and plugins of one type", [.list: { try names($1) }]),
    Route(
      "plugins/catalog/{type}/{name}", traits: [.sudo], outbound: [.update], fields: PluginRegistration.fields,
      summary: "One engine or plugin: register, read, deregister",
      help: "Registering runs the program once. Mounts use a changed entry from their next reload on.",
      [.read: { try plugin($1) }, .update: { try PluginRegistration.register($1) }, .delete: { try deregister($1) }]),
    Route(
      "plugins/runtimes/catalog/", summary: "Runtimes of plugins. Always empty",
      [.read: { _, _ in .data(["runtimes": []]) }, .list: { _, _ in .data(["runtimes": []]) }]),
    Route(
      "plugins/runtimes/catalog/{type}/{name}", traits: [.sudo, .freeFields, .hidden],
      summary: "One runtime of plugins. Not supported",
      [.read: nothing, .delete: nothing, .update: { _, _ in throw PluginRegistration.noContainers }]),
    Route(
      "plugins/pins/", summary: "Pinned versions of plugins. Always empty",
      [.read: { _, _ in .data(["pinned_versions": []]) }]),
    Route(
      "plugins/pins/{type}/{name}", traits: [.sudo, .freeFields, .hidden],
      summary: "The pinned version of a plugin. Not supported",
      [.read: nothing, .delete: nothing, .update: { _, _ in throw noPins }]),
  ]

  private static let nothing: Route<SystemEngine>.Handler = { _, _ in .none }
  private static let noPins: EngineError = .invalid(
    "pins are not supported: tune the plugin_version of each mount, and reload the plugin")

  /// A built-in engine, a built-in database plugin, or a registered plugin.
  private struct Item {
    let type: PluginType
    let name: String
    let version: String
    /// Nil for what is built in.
    var entry: PluginEntry?

    var detail: JSONObject {
      var object: JSONObject = [
        "type": .string(type.rawValue), "name": .string(name), "version": .string(version),
        "builtin": .bool(entry == nil),
      ]
      if let entry {
        object["sha256"] = .string(Hex.encode(entry.sha256))
      } else {
        object["deprecation_status"] = "supported"
      }
      return object
    }
  }

  /// The items of one type, sorted by name and version.
  private static func items(_ call: Call, _ type: PluginType?) throws -> [Item] {
    guard let type else { return [] }
    let table = try call.namespace.mounts
    let builtIn = table.engineTypes.flatMap { engine -> [Item] in
      let isListed = PluginType(engine.mountClass) == type && !["system", "token", "cubbyhole"].contains(engine.name)
      let names = type == .database ? engine.databasePlugins : isListed ? [engine.name] : []
      return names.map { Item(type: type, name: $0, version: engine.version) }
    }
    let registered = (table.plugins?.entries ?? []).filter { $0.type == type }
      .sorted(by: PluginEntry.hasLowerVersion)
      .map { Item(type: type, name: $0.name, version: $0.versionText, entry: $0) }
    return (builtIn + registered).sorted { $0.name < $1.name }
  }

  /// As in Vault, a plugin that has only entries with versions is missing from the lists of names.
  private static func names(of items: [Item]) -> [String] { items.filter { $0.entry?.version == nil }.map(\.name) }

  private static func catalog(_ call: Call) throws -> Reply {
    var data: JSONObject = [:]
    var details: [JSONValue] = []
    for type in PluginType.allCases {
      let items = try items(call, type)
      data[type.rawValue] = .strings(names(of: items))
      details += items.map { .object($0.detail) }
    }
    data["detailed"] = .array(details)
    return .data(data)
  }

  private static func names(_ call: Call) throws -> Reply {
    .keys(names(of: try items(call, PluginType(rawValue: call.capture("type")))))
  }

  /// The items with the type and the name of the request's path.
  private static func namedItems(_ call: Call) throws -> [Item] {
    try items(call, PluginType(rawValue: call.capture("type"))).filter { $0.name == call.capture("name") }
  }

  private static func plugin(_ call: Call) throws -> Reply {
    let version = try PluginVersion.canonical(call[PluginRegistration.version] ?? "")
    guard let item = try namedItems(call).first(where: { $0.version == version || version.isEmpty && $0.entry == nil })
    else { return .none }
    var data = item.detail
    data["type"] = nil
    data["command"] = .string(item.entry?.command ?? "")
    data["args"] = item.entry.map { .strings($0.arguments) } ?? .null
    data["sha256"] = data["sha256"] ?? ""
    return .data(data.sorted)
  }

  /// Removing an unknown plugin succeeds.
  private static func deregister(_ call: Call) throws -> Reply {
    let table = try call.namespace.mounts
    let version = try PluginVersion.canonical(call[PluginRegistration.version] ?? "")
    guard let catalog = table.plugins else { return .none }
    return try catalog.exclusively {
      let items = try namedItems(call)
      if items.contains(where: { $0.entry == nil }) { throw EngineError.invalid("a built-in plugin cannot be removed") }
      guard let entry = items.first(where: { $0.version == version })?.entry else {
        let others = items.map { $0.version.isEmpty ? "one without a version" : $0.version }.joined(separator: ", ")
        let warning = "nothing was removed, because the plugin has no such entry. It has: \(others)"
        return .warnings([], notes: items.isEmpty ? [] : [warning])
      }
      let users = try users(of: entry, in: catalog, call)
      guard users.isEmpty else {
        throw EngineError.invalid(
          "the plugin is in use: remove these first, or give them another version: " + users.joined(separator: ", "))
      }
      try catalog.remove(entry)
      return .none
    }
  }

  /// The paths of the mounts or the database connections that use an entry.
  private static func users(of entry: PluginEntry, in catalog: PluginCatalog, _ call: Call) throws -> [String] {
    let namespace = try call.namespace
    let mounts = namespace.mounts.mounts(of: entry.type, entry.name).map(\.entry)
    guard entry.type == .database else {
      return mounts.filter { $0.pluginVersion == entry.versionText }.map(\.requestPath)
    }
    return try mounts.flatMap { mount in
      try namespace.connections(in: mount, ofPlugin: entry.name, for: call)
        .filter { (try? catalog.select(.database, entry.name, version: $0.version)) == entry }.map(\.description)
    }
  }
}

extension Namespace {
  /// The connections of a database mount that use a plugin, also deleted ones that need it for their leases.
  func connections(
    in mount: MountEntry, ofPlugin plugin: String, for call: Call
  ) throws -> [(description: String, version: String)] {
    let connections = try ask(.read, mount.requestPath + "plugins/" + plugin, for: call)?["connections"]?.arrayValue
    return (connections ?? []).map { connection in
      let path = mount.requestPath + "config/" + (connection["name"]?.stringValue ?? "")
      let note = connection["deleted"] == true ? " (deleted, but its leases have to be revoked first)" : ""
      return (path + note, connection["plugin_version"]?.stringValue ?? "")
    }
  }
}
