package import EngineAPI
package import PluginAPI
internal import Primitives

/// The mounts of plugins.
extension MountTable {
  package func isBuiltIn(_ type: PluginType, _ name: String) -> Bool {
    PluginCatalog.isBuiltIn(type, name, among: engineTypes)
  }

  /// The mounts that use an engine or a plugin, in any version. Every database mount counts as a user of all database
  /// plugins, because only the mount itself knows which ones it uses.
  package func mounts(of type: PluginType, _ name: String) -> [Mount] {
    guard type == .database else { return all(type == .auth ? .auth : .secret).filter { $0.entry.type == name } }
    let isKnown = isBuiltIn(type, name) || (try? plugins?.select(type, name, version: "")) != nil
    return isKnown ? all(.secret).filter { !$0.type.databasePlugins.isEmpty } : []
  }

  /// Adds an entry to the catalog. The mounts of its type that have had no engine get this plugin.
  /// - Returns: those mounts.
  package func register(_ entry: PluginEntry) throws -> [Mount] {
    guard let plugins else { throw Failures.internalError }
    return try plugins.exclusively {
      let absent = mounts(of: entry.type, entry.name).filter { !$0.hasEngine }
      // After a crash between these steps, the mounts must not name a version that the catalog lacks.
      for mount in absent { try change(mount) { $0.pluginVersion = entry.versionText } }
      try plugins.put(entry)
      return try absent.compactMap(replaceAbsentEngine)
    }
  }

  /// Adds the mount of a plugin and starts its program. If that fails, the mount is removed again.
  /// - Parameter version: empty for the preferred one, which the mount then keeps.
  package func addPlugin(
    _ entry: MountEntry, _ type: EngineType, version: String, revokeIssued: () throws -> Void
  ) throws {
    guard let plugins else { throw Failures.internalError }
    try plugins.exclusively {
      var entry = entry
      entry.pluginVersion = try plugins.select(PluginType(entry.mountClass), entry.type, version: version).versionText
      try add(entry, type)
    }
    guard let mount = mount(accessor: entry.accessor) else { return }
    do { try mount.engine.external?.start() } catch {
      try remove(mount, afterClosing: revokeIssued)
      throw error
    }
  }

  /// Changes a mount's settings. A plugin's mount can only get a version that the catalog has.
  package func tune(_ mount: Mount, _ edit: (inout MountEntry) throws -> Void) throws {
    guard let plugins, mount.engine.external != nil else { return try change(mount, edit) }
    try plugins.exclusively {
      try change(mount) { entry in
        try edit(&entry)
        _ = try plugins.entry(PluginType(entry.mountClass), entry.type, version: entry.pluginVersion)
      }
    }
  }
}
