package import PluginAPI
internal import Primitives

extension Node {
  /// The entries of the catalog whose programs this node needs when it leads. All database plugins count, because only
  /// a database mount knows which ones it uses. Nil while the node does not know the catalog.
  package var pluginsInUse: [PluginEntry]? {
    guard let mounts = (state ?? followers.reads?.state)?.rootNamespace.mounts else { return nil }
    return (mounts.plugins?.entries ?? []).filter { entry in
      entry.type == .database
        || mounts.mounts(of: entry.type, entry.name).contains { $0.entry.pluginVersion == entry.versionText }
    }
  }
}
