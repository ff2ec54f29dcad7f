internal import Files
internal import Glibc
internal import Primitives

/// The only folder whose programs can run, after its checks.
struct PluginDirectory {
  private let path: String
  private let settings: PluginSettings

  init(_ settings: PluginSettings) throws(PluginStartError) {
    guard let folder = settings.folder else {
      throw PluginStartError("plugins are disabled: set plugin_directory in the server's configuration")
    }
    guard let path = File.resolved(folder), let status = File.status(path) else {
      throw PluginStartError("cannot use plugin_directory \(folder): \(SystemError.text(errno))")
    }
    guard status.isFolder else { throw PluginStartError("plugin_directory \(folder) is not a folder") }
    self.path = path
    self.settings = settings
    try checkAccess(status, of: "plugin_directory \(folder)")
    let location = FileLocation(path)
    let temporary = ProtectedPath(settings.temporaryFolder, name: "plugin_tmpdir", kind: .written)
    for written in settings.protectedPaths + [temporary]
    where written.kind == .written && location.covers(FileLocation(written.path)) {
      throw PluginStartError(
        "\(written.name) (\(written.path)) lies in plugin_directory, where nothing may be written: "
          + "give the plugins a folder of their own")
    }
  }

  func open(_ command: String, sha256: [UInt8]) throws(PluginStartError) -> ProgramFile {
    guard !command.isEmpty, command.utf8.count <= NAME_MAX,
      !command.utf8.contains(where: { $0 < 0x20 || $0 == UInt8(ascii: "/") })
    else { throw PluginStartError("the command must be the name of a file directly in plugin_directory") }
    guard let target = File.resolved(path + "/" + command) else {
      throw PluginStartError("cannot find \(command) in plugin_directory \(path): \(SystemError.text(errno))")
    }
    guard let name = target.after(prefix: path + "/"), !name.utf8.contains(UInt8(ascii: "/")) else {
      throw PluginStartError("\(command) does not lead to a file directly in plugin_directory: copy the program there")
    }
    let program = try ProgramFile(target, sha256: sha256)
    try checkAccess(program.status, of: target)
    try program.verify()
    return program
  }

  private func checkAccess(_ status: stat, of name: String) throws(PluginStartError) {
    if let owner = settings.fileOwner, status.st_uid != owner {
      throw PluginStartError("\(name) belongs to the user \(status.st_uid), but plugin_file_uid is \(owner)")
    }
    let mode = status.st_mode & 0o777
    if let allowed = settings.maxFilePermissions, mode & ~allowed != 0 {
      throw PluginStartError(
        "\(name) has the mode 0\(String(mode, radix: 8)), "
          + "but plugin_file_permissions allows only 0\(String(allowed, radix: 8))")
    }
  }
}
