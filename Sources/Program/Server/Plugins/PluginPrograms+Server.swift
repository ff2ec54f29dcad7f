internal import Kernel
internal import PluginPrograms
internal import Primitives

extension PluginPrograms {
  /// Why plugins cannot start, or are less confined than they should be. Nil if they are disabled or all is well.
  func warning() -> String? {
    guard isConfigured else { return nil }
    do {
      if try checkSettings() { return nil }
      return "Landlock is not available and plugin_allow_without_landlock is set: plugins can read and change all "
        + "files of the server, including its keys and data"
    } catch { return "plugins cannot start: \(error)" }
  }

  /// Keeps the audit files and snapshots that the node's API has set up away from plugins.
  func protectOutputs(of node: Node) {
    alsoProtect { [weak node] in try node?.localOutputs().flatMap(\.protectedPaths) ?? [] }
  }

  func refusal(of output: LocalOutput) -> String? { output.protectedPaths.lazy.compactMap(conflict).first }
}
