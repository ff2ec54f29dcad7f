package import EngineAPI
internal import Identity
internal import JSONText
package import PluginAPI
internal import Primitives
internal import StorageAPI

/// The registered plugins. Only the root namespace has a catalog.
package final class PluginCatalog: Sendable {
  /// The host keeps its own records beside this folder.
  private static let dataFolder: String = "plugin/"

  private let store: any LogicalStore
  private let stored: StoredObject
  /// Nil if this node must not run plugins.
  package let host: (any PluginHost)?
  private let entity: Locked<(@Sendable (_ id: String) -> PluginEntity?)?> = Locked(nil)
  private let selecting: FiberMutex<Void> = FiberMutex(())

  init(store: any LogicalStore, host: (any PluginHost)?) throws {
    self.store = store
    self.host = host
    stored = try StoredObject(StoragePaths.plugins, in: store)
  }

  // MARK: Entries

  package var entries: [PluginEntry] { Self.entries(in: stored.value) }

  var isEmpty: Bool { stored.value.isEmpty }

  /// - Parameter version: in its canonical form; empty for the entry without a version.
  package func entry(_ type: PluginType, _ name: String, version: String) throws(EngineError) -> PluginEntry {
    guard let entry = entries(type, name).first(where: { $0.versionText == version }) else {
      throw .invalid("plugin not found in the catalog: \(name)" + (version.isEmpty ? "" : ", version=\(version)"))
    }
    return entry
  }

  /// The same for something new, where an empty version means the preferred entry.
  package func select(_ type: PluginType, _ name: String, version: String) throws(EngineError) -> PluginEntry {
    if version.isEmpty, let preferred = PluginEntry.preferred(among: entries(type, name)) { return preferred }
    return try entry(type, name, version: PluginVersion.canonical(version))
  }

  private func entries(_ type: PluginType, _ name: String) -> [PluginEntry] {
    entries.filter { $0.type == type && $0.name == name }
  }

  /// Whether the program itself has a meaning for this name, so that no plugin may take it.
  package static func isBuiltIn(_ type: PluginType, _ name: String, among engines: [EngineType]) -> Bool {
    guard type != .database else { return engines.contains { $0.databasePlugins.contains(name) } }
    if name == "plugin" || type == .secret && MountTable.kvAliases[name] != nil { return true }
    return engines.contains { engine in
      // Code recognises the mounts that are always there by their type alone, whatever their class.
      engine.isSingleton
        ? [engine.name, BuiltinMounts.tenantPrefix + engine.name].contains(name)
        : engine.name == name && PluginType(engine.mountClass) == type
    }
  }

  /// Adds an entry, or replaces the one with its type, name and version.
  package func put(_ entry: PluginEntry) throws { try replace(entry, by: [entry]) }

  package func remove(_ entry: PluginEntry) throws { try replace(entry, by: []) }

  private func replace(_ old: PluginEntry, by new: [PluginEntry]) throws {
    try stored.change { record in
      let kept = Self.entries(in: record).filter {
        $0.type != old.type || $0.name != old.name || $0.version != old.version
      }
      record["entries"] = kept.isEmpty && new.isEmpty ? nil : .array((kept + new).map(\.stored))
    }
  }

  private static func entries(in record: JSONObject) -> [PluginEntry] {
    record["entries"]?.arrayValue?.compactMap(PluginEntry.init(stored:)) ?? []
  }

  /// Runs one change at a time of those that remove an entry or give one to a mount.
  package func exclusively<R>(_ body: () throws -> R) throws -> R {
    try selecting.withLock { (_) throws in try body() }
  }

  // MARK: Mounts

  /// The type for the mounts of a plugin. Nil if none has this name, or if this node runs no plugins.
  /// - Parameter migrated: the one mount that the type is for, if that has its data from another server.
  func engineType(_ name: String, _ mountClass: MountClass, migrated: MountEntry? = nil) -> EngineType? {
    let type = PluginType(mountClass)
    guard let host, !entries(type, name).isEmpty else { return nil }
    let dataFolder = migrated == nil ? Self.dataFolder : MountEntry.unconvertedFolder
    let backendUUID = migrated?.backendUUID ?? ""
    return EngineType(name: name, mountClass: mountClass, version: "") { [self] context in
      let services = PluginServices(
        dataFolder: dataFolder, uuid: backendUUID.isEmpty ? context.uuid : backendUUID,
        entry: { [self] () throws(EngineError) in try entry(type, name, version: context.settings().pluginVersion) },
        entity: { [entity] id in entity.withLock { $0 }?(id) },
        cluster: { [store] in
          let cluster = try ClusterIdentity.load(from: store)
          return (cluster.name, cluster.id)
        })
      return host.engine(mountClass, context, services)
    }
  }

  func databases(for context: MountContext) -> (any ExternalDatabases)? {
    host?.databases(context) { [self] name, version throws(EngineError) in try select(.database, name, version: version)
    }
  }

  /// Lets plugins look up entities. Those are loaded after the mounts.
  func connect(_ identity: IdentityStore, _ mounts: MountTable) {
    entity.withLock { entity in
      entity = { [weak identity, weak mounts] id in
        guard let identity, let mounts else { return nil }
        return identity.entity(ofTokens: id).map { PluginEntity($0, groups: identity.groups(of: $0.id), mounts) }
      }
    }
  }
}

extension PluginEntity {
  fileprivate init(_ entity: Entity, groups: [Group], _ mounts: MountTable) {
    let aliases = entity.aliases.map { alias in
      Alias(
        Named(id: alias.id, name: alias.name, metadata: alias.metadata),
        mountType: mounts.mount(accessor: alias.mountAccessor)?.entry.type ?? "", mountAccessor: alias.mountAccessor,
        customMetadata: alias.customMetadata)
    }
    self.init(
      Named(id: entity.id, name: entity.name, metadata: entity.metadata), isDisabled: entity.isDisabled,
      aliases: aliases, groups: groups.map { Named(id: $0.id, name: $0.name, metadata: $0.metadata) })
  }
}
