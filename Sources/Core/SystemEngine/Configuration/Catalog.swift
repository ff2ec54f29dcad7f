internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let type = Field.string("type", "secret, auth or database.")
  static let name = Field.string("name", "The plugin's name.")
  static let plugin = Field.string("plugin", "Reload all mounts of this plugin.")
  static let mounts = Field.commaStrings("mounts", "Reload these mounts.")
  static let scope = Field.string("scope", "`global` for all nodes. Has no effect: there is only one.")
  static let version = Field.string("version", "The plugin's version.")
}

/// The plugin catalog. It lists the built-in engines, and others cannot be added.
extension SystemEngine {
  static let catalogRoutes: [Route<SystemEngine>] = [
    Route(
      "plugins/catalog/", summary: "List all engines",
      [.read: { try catalog($1) }]),
    Route(
      "plugins/catalog/{type}/", fields: [Fields.type.description], summary: "List the engines of one type",
      [.list: { try names($1) }]),
    Route(
      "plugins/catalog/{type}/{name}", traits: [.sudo],
      fields: [Fields.type.description, Fields.name.description, Fields.version.description], summary: "One engine",
      [.read: { try plugin($1) }, .update: { try rejectChange($1) }, .delete: { try deregister($1) }]),
    Route(
      "plugins/runtimes/catalog/", summary: "Runtimes of plugins. Always empty",
      [.read: { _, _ in .data(["runtimes": []]) }, .list: { _, _ in .data(["runtimes": []]) }]),
    Route(
      "plugins/reload/backend",
      fields: [Fields.plugin.description, Fields.mounts.description, Fields.scope.description],
      summary: "Reload the engines of mounts. Has no effect", [.update: { try reload($1) }]),
    reloadStatusRoute,
    Route(
      "plugins/reload/{type}/{name}",
      fields: [Fields.type.description, Fields.name.description, Fields.scope.description],
      summary: "Reload the engines of all mounts of a plugin. Has no effect", [.update: { try reloadNamed($1) }]),
    Route(
      "experiments", summary: "The available and enabled experiments. Always empty",
      [.read: { _, _ in .data(["available": [], "enabled": []]) }]),
  ]

  /// The catalog's entry for an engine or a database plugin.
  private struct Entry {
    var type: String
    var name: String
    var version: String

    var detail: JSONObject {
      [
        "type": .string(type), "name": .string(name), "version": .string(version), "builtin": true,
        "deprecation_status": "supported",
      ]
    }
  }

  /// The entries of one class (`auth`, `database` or `secret`), sorted by name. Empty for other classes.
  private static func entries(_ call: Call, _ pluginClass: String) throws -> [Entry] {
    let types = try call.namespace.mounts.engineTypes
    let entries =
      pluginClass == "database"
      ? types.flatMap { type in
        type.databasePlugins.map { Entry(type: pluginClass, name: $0, version: type.version) }
      }
      : types.filter {
        $0.mountClass.rawValue == pluginClass && !["system", "token", "cubbyhole"].contains($0.name)
      }.map { Entry(type: pluginClass, name: $0.name, version: $0.version) }
    return entries.sorted { $0.name < $1.name }
  }

  private static func catalog(_ call: Call) throws -> Reply {
    var data: JSONObject = [:]
    var details: [JSONValue] = []
    for pluginClass in ["auth", "database", "secret"] {
      let entries = try entries(call, pluginClass)
      data[pluginClass] = .strings(entries.map(\.name))
      details += entries.map { .object($0.detail) }
    }
    data["detailed"] = .array(details)
    return .data(data)
  }

  private static func names(_ call: Call) throws -> Reply {
    .keys(try entries(call, call.capture("type")).map(\.name))
  }

  private static func plugin(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    let version = try call[Fields.version] ?? ""
    let requested = try version.isEmpty ? "" : PluginVersion.canonical(version)
    guard let entry = try entries(call, call.capture("type")).first(where: { $0.name == name }),
      requested.isEmpty || requested == entry.version
    else { return .none }
    return .data([
      "name": .string(entry.name), "args": .null, "command": "", "sha256": "", "builtin": true,
      "version": .string(entry.version), "deprecation_status": "supported",
    ])
  }

  /// Removing an unknown plugin succeeds. Built-in plugins cannot be removed.
  private static func deregister(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    guard try entries(call, call.capture("type")).contains(where: { $0.name == name }) else { return .none }
    return try rejectChange(call)
  }

  // MARK: Reload

  private static func reload(_ call: Call) throws -> Reply {
    let plugin = try call[Fields.plugin] ?? ""
    let mounts = try call[Fields.mounts] ?? []
    if !plugin.isEmpty && !mounts.isEmpty {
      throw EngineError.invalid("plugin and mounts cannot be set at the same time")
    }
    if plugin.isEmpty && mounts.isEmpty { throw EngineError.invalid("plugin or mounts must be provided") }
    if !plugin.isEmpty { return try reloaded(call, isUsed: isMounted(call, plugin, "unknown")) }
    let table = try call.namespace.mounts
    let missing = mounts.map { path in
      MountPath.normalized(path.hasPrefix("sys/auth/") ? String(path.dropFirst(4)) : path)
    }.filter { table.resolve($0) == nil }
    guard missing.isEmpty else {
      throw EngineError.list(status: 400, missing.map { "cannot fetch mount entry on \"\($0)\"" })
    }
    return try reloaded(call, isUsed: true)
  }

  private static func reloadNamed(_ call: Call) throws -> Reply {
    let type = call.capture("type")
    guard ["auth", "database", "secret", "unknown"].contains(type) else { throw EngineError.unsupportedPath }
    return try reloaded(call, isUsed: isMounted(call, call.capture("name"), type))
  }

  /// Whether a mount uses the plugin. Every database mount counts as a user of all database plugins, because only the
  /// mount itself knows which ones it uses.
  private static func isMounted(_ call: Call, _ plugin: String, _ type: String) throws -> Bool {
    let table = try call.namespace.mounts
    let classes = [MountClass.secret, .auth].filter { type == "unknown" || type == $0.rawValue }
    if classes.contains(where: { table.all($0).contains { $0.entry.type == plugin } }) { return true }
    guard type == "unknown" || type == "database" else { return false }
    return table.all(.secret).contains { $0.type.databasePlugins.contains(plugin) }
  }

  private static func reloaded(_ call: Call, isUsed: Bool) throws -> Reply {
    let scope = try call[Fields.scope] ?? ""
    guard scope.isEmpty || scope == "global" else {
      throw EngineError.invalid("reload scope must be omitted or 'global'")
    }
    var reply = Reply.data(
      ["reload_id": .string(call.id)],
      warnings: isUsed ? [] : ["no plugins were reloaded"])
    if !scope.isEmpty { reply.status = 202 }
    return reply
  }

  private static func rejectChange(_ call: Call) throws -> Reply {
    throw EngineError.invalid("this server does not support external plugins: its engines are built in")
  }
}
