package import EngineAPI
package import PluginAPI
internal import Primitives

/// The mounts of plugins.
extension MountTable {
  /// Whether the program itself has a meaning for this name, so that no plugin may take it.
  package func isBuiltIn(_ pluginType: PluginType, _ name: String) -> Bool {
    guard pluginType != .database else { return engineTypes.contains { $0.databasePlugins.contains(name) } }
    // Code recognises the mounts that are always there by their type alone, whatever their class.
    let isFixed = engineTypes.contains {
      $0.isSingleton && [$0.name, BuiltinMounts.tenantPrefix + $0.name].contains(name)
    }
    return isFixed || name == "plugin" || type(name, pluginType == .auth ? .auth : .secret)?.isPlugin == false
  }

  /// The mounts that use an engine or a plugin, in any version. Every database mount counts as a user of all built-in
  /// database plugins, because only the mount itself knows which ones it uses.
  package func mounts(of type: PluginType, _ name: String) -> [Mount] {
    guard type != .database else { return all(.secret).filter { $0.type.databasePlugins.contains(name) } }
    return all(type == .auth ? .auth : .secret).filter { $0.entry.type == name }
  }

  /// Adds the mount of a plugin and starts its program. If that fails, the mount is removed again.
  /// - Parameter version: empty for the preferred one, which the mount then keeps.
  package func addPlugin(
    _ entry: MountEntry, _ type: EngineType, version: String, revokeIssued: () throws -> Void
  ) throws {
    guard let plugins else { throw Failures.internalError }
    let pluginType = PluginType(entry.mountClass)
    try plugins.exclusively {
      var entry = entry
      let version = version.isEmpty ? plugins.preferredEntry(pluginType, entry.type)?.versionText ?? "" : version
      entry.pluginVersion = try plugins.entry(pluginType, entry.type, version: version).versionText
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
