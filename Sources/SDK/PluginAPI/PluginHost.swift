package import EngineAPI
package import Primitives

/// Runs the programs of the catalog. A node without a host, such as a drill, treats their mounts as absent.
package protocol PluginHost: Sendable {
  /// Finds what would prevent the start of a program on this node. It reads the whole file, and starts nothing.
  func obstacle(to entry: PluginEntry) -> String?

  /// Runs the program once, without the data of any mount.
  /// - Throws: status 400 with the reason if it must not or cannot be started.
  func inspect(_ entry: PluginEntry) throws(EngineError) -> PluginInspection

  /// Creates the engine of a mount. That starts nothing, and does not fail.
  func engine(_ mountClass: MountClass, _ context: MountContext, _ services: PluginServices) -> MountedEngine

  /// Creates what a mount of the database engine needs to use plugins. That starts nothing either.
  func databases(_ context: MountContext, entry: @escaping PluginLookup) -> any ExternalDatabases
}

/// Finds an entry of one type in the catalog. An empty version means the preferred one.
package typealias PluginLookup = @Sendable (_ name: String, _ version: String) throws(EngineError) -> PluginEntry

/// What a program has told about itself.
package struct PluginInspection: Sendable {
  /// Empty if it reports none.
  package var version: String = ""
  package var warnings: [String] = []

  package init() {}
}

/// What the mount of a plugin needs from the kernel beside its `MountContext`.
package struct PluginServices: Sendable {
  /// The folder of the mount's storage that the plugin sees.
  package let dataFolder: String
  /// By this, the plugin identifies the mount. Some have it in their storage keys.
  package let uuid: String
  /// The entry of the catalog that the mount's type and version name now.
  package let entry: @Sendable () throws(EngineError) -> PluginEntry
  package let entity: @Sendable (_ id: String) -> PluginEntity?
  package let cluster: @Sendable () throws -> (name: String, id: String)

  package init(
    dataFolder: String, uuid: String, entry: @escaping @Sendable () throws(EngineError) -> PluginEntry,
    entity: @escaping @Sendable (_ id: String) -> PluginEntity?,
    cluster: @escaping @Sendable () throws -> (name: String, id: String)
  ) {
    self.dataFolder = dataFolder
    self.uuid = uuid
    self.entry = entry
    self.entity = entity
    self.cluster = cluster
  }
}

/// What a plugin may know about an entity.
package struct PluginEntity: Sendable {
  /// An entity, one of its aliases, or a group.
  package struct Named: Sendable {
    package let id: String
    package let name: String
    package let metadata: StringMap<String>

    package init(id: String, name: String, metadata: StringMap<String>?) {
      self.id = id
      self.name = name
      self.metadata = metadata ?? [:]
    }
  }

  package struct Alias: Sendable {
    package let named: Named
    package let mountType: String
    package let mountAccessor: String
    package let customMetadata: StringMap<String>

    package init(_ named: Named, mountType: String, mountAccessor: String, customMetadata: StringMap<String>?) {
      self.named = named
      self.mountType = mountType
      self.mountAccessor = mountAccessor
      self.customMetadata = customMetadata ?? [:]
    }
  }

  package let named: Named
  package let isDisabled: Bool
  package let aliases: [Alias]
  /// Also those that contain it through other groups.
  package let groups: [Named]

  package init(_ named: Named, isDisabled: Bool, aliases: [Alias], groups: [Named]) {
    self.named = named
    self.isDisabled = isDisabled
    self.aliases = aliases
    self.groups = groups
  }
}
