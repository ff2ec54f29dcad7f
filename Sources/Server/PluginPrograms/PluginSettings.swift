internal import Primitives

/// What the server's configuration says about plugins, and what they must be kept from.
package struct PluginSettings: Sendable {
  /// `plugin_directory`. Without it, nothing can be started.
  package var folder: String?
  /// `plugin_tmpdir`, in which each plugin gets its private folder.
  package var temporaryFolder: String = "/tmp"
  /// `plugin_readable_paths`.
  package var readablePaths: [String] = []
  /// `plugin_allow_without_landlock`.
  package var allowsMissingLandlock: Bool = false
  /// `plugin_file_uid`: the user who must own the folder and each program.
  package var fileOwner: UInt32?
  /// `plugin_file_permissions`: the permissions that the folder and each program may have at most.
  package var maxFilePermissions: UInt32?
  package var protectedPaths: [ProtectedPath] = []

  package init(folder: String? = nil) { self.folder = folder }
}
