internal import EngineAPI
internal import JSONText
internal import Kernel
internal import PluginAPI
internal import Primitives

private enum Fields {
  static let plugin: Field<String> = .string("plugin", "Reload all mounts of this plugin.")
  static let mounts: Field<[String]> = .commaStrings("mounts", "Reload these mounts.")
  static let scope: Field<String> = .string(
    "scope", "`global` for all nodes. Has no effect: only the leader runs plugins.")
}

/// Starts the programs of mounts again. Built-in engines need no reload.
extension SystemEngine {
  static let reloadRoutes: [Route<SystemEngine>] = [
    Route(
      "plugins/reload/backend", outbound: [.update],
      fields: [Fields.plugin.description, Fields.mounts.description, Fields.scope.description],
      summary: "Start the plugins of mounts again", [.update: { try reload($1) }]),
    reloadStatusRoute,
    Route(
      "plugins/reload/{type}/{name}", outbound: [.update],
      fields: [PluginRegistration.type.description, PluginRegistration.name.description, Fields.scope.description],
      summary: "Start a plugin again for all of its mounts", [.update: { try reloadNamed($1) }]),
  ]

  private static func reload(_ call: Call) throws -> Reply {
    let plugin = try call[Fields.plugin] ?? ""
    let mounts = try call[Fields.mounts] ?? []
    if !plugin.isEmpty && !mounts.isEmpty {
      throw EngineError.invalid("plugin and mounts cannot be set at the same time")
    }
    if plugin.isEmpty && mounts.isEmpty { throw EngineError.invalid("plugin or mounts must be provided") }
    let table = try call.namespace.mounts
    if !plugin.isEmpty { return try reload(plugin, PluginType.allCases, call) }
    let paths = mounts.map { MountPath.normalized($0.hasPrefix("sys/auth/") ? String($0.dropFirst(4)) : $0) }
    let missing = paths.filter { table.resolve($0) == nil }
    guard missing.isEmpty else {
      throw EngineError.list(status: 400, missing.map { "cannot fetch mount entry on \"\($0)\"" })
    }
    return try reload(paths.compactMap { table.resolve($0)?.mount }, call)
  }

  private static func reloadNamed(_ call: Call) throws -> Reply {
    let types = PluginType.allCases.filter { [$0.rawValue, "unknown"].contains(call.capture("type")) }
    guard !types.isEmpty else { throw EngineError.unsupportedPath }
    return try reload(call.capture("name"), types, call)
  }

  private static func reload(_ plugin: String, _ types: [PluginType], _ call: Call) throws -> Reply {
    let table = try call.namespace.mounts
    return try reload(types.flatMap { table.mounts(of: $0, plugin) }, databasePlugin: plugin, call)
  }

  /// - Parameter databasePlugin: the one to reload in mounts of the database engine; nil for all registered ones.
  private static func reload(_ mounts: [Mount], databasePlugin: String? = nil, _ call: Call) throws -> Reply {
    let scope = try call[Fields.scope] ?? ""
    guard scope.isEmpty || scope == "global" else {
      throw EngineError.invalid("reload scope must be omitted or 'global'")
    }
    var failures: [String] = []
    for mount in mounts {
      do {
        try mount.engine.external?.reload()
        if !mount.type.databasePlugins.isEmpty { try reloadConnections(of: mount, plugin: databasePlugin, call) }
      } catch let error as EngineError {
        failures.append("cannot reload \(mount.entry.requestPath): \(error)")
      }
    }
    guard failures.isEmpty else { throw EngineError.list(status: 400, failures) }
    var reply = Reply.data(
      ["reload_id": .string(call.id)], warnings: mounts.isEmpty ? ["no plugins were reloaded"] : [])
    if !scope.isEmpty { reply.status = 202 }
    return reply
  }

  /// The next use of a connection starts its program again. A running one is kept if that would fail.
  private static func reloadConnections(of mount: Mount, plugin: String?, _ call: Call) throws {
    let namespace = try call.namespace
    guard let catalog = namespace.mounts.plugins else { return }
    let registered = catalog.entries.filter { $0.type == .database && $0.name == plugin ?? $0.name }.map(\.name)
    for name in StringSet(registered).sorted() {
      for version in StringSet(try namespace.connections(in: mount.entry, ofPlugin: name, for: call).map(\.version)) {
        if let obstacle = catalog.host?.obstacle(to: try catalog.select(.database, name, version: version)) {
          throw EngineError.invalid("cannot start the plugin: " + obstacle)
        }
      }
      try namespace.configure(mount.entry.requestPath + "reload/" + name, [:], for: call)
    }
  }
}
