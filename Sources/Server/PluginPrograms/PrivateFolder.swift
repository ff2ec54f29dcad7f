internal import Files
internal import Glibc
internal import Primitives

/// The only folder that a plugin can write. It has the plugin's sockets and temporary files.
///
/// The server locks each such folder (flock(2)) while it uses it. So one without a lock was left by a server that was
/// killed, even if several servers share the temporary folder.
package final class PrivateFolder: Sendable {
  private static let prefix: String = "coffer-plugin-"
  private static let placeholder: String = "XXXXXX"
  /// The path of a Unix socket has at most 107 bytes, of which a slash and the socket's name take 21.
  private static let maxPathBytes: Int = 86

  package let path: String
  /// Nil once the folder is removed.
  private let lockedFolder: Locked<OpenFile?>

  private init(_ folder: OpenFile) {
    path = folder.path
    lockedFolder = Locked(folder)
  }

  deinit { remove() }

  package func remove() {
    guard let folder = lockedFolder.withLock({ $0.take() }) else { return }
    UntrustedTree.remove(folder)
  }

  /// The temporary folder without links, if private folders can be made in it.
  static func parent(_ temporaryFolder: String) throws(PluginStartError) -> String {
    guard let parent = File.resolved(temporaryFolder), access(parent + "/.", W_OK | X_OK) == 0 else {
      throw unusable(temporaryFolder)
    }
    let maxBytes = maxPathBytes - "/\(prefix)\(placeholder)".utf8.count
    guard parent.utf8.count <= maxBytes else {
      throw PluginStartError(
        "\(parent) is too long for the sockets of plugins: set plugin_tmpdir to a path of at most \(maxBytes) bytes")
    }
    return parent
  }

  static func make(in parent: String) throws(PluginStartError) -> PrivateFolder {
    // Another server can take a new folder for abandoned before it is locked.
    for _ in 0..<5 {
      var template = Array("\(parent)/\(prefix)\(placeholder)".utf8CString)
      guard mkdtemp(&template) != nil else { break }
      if let folder = lock(String(nullTerminated: template)) { return PrivateFolder(folder) }
      let code = errno
      rmdir(template)
      errno = code
    }
    throw unusable(parent)
  }

  static func removeAbandoned(in parent: String) {
    try? Folder.forEachName(in: parent) { name in
      guard name.after(prefix: prefix)?.utf8.count == placeholder.utf8.count, let folder = lock(parent + "/" + name)
      else { return }
      UntrustedTree.remove(folder)
    }
  }

  /// Nil unless the path is a folder of this user that nobody has locked or removed.
  private static func lock(_ path: String) -> OpenFile? {
    guard let folder = try? OpenFile(path, flags: O_RDONLY | O_DIRECTORY | O_NOFOLLOW),
      (try? folder.status())?.st_uid == geteuid(), flock(folder.descriptor, LOCK_EX | LOCK_NB) == 0,
      File.exists(path)
    else { return nil }
    return folder
  }

  private static func unusable(_ path: String) -> PluginStartError {
    let reason = SystemError.text(errno)
    return PluginStartError(
      "cannot create a plugin's folder in \(path): \(reason); set plugin_tmpdir to a folder that the server can write")
  }
}
