internal import Glibc
internal import Primitives

/// Writes rendered files, only if they differ from what is there.
struct TemplateWriter: Sendable {
  let template: TemplateConfiguration
  let random: RandomSource

  /// - Returns: whether the file has changed.
  func write(_ content: [UInt8]) throws(LocalFileError) -> Bool {
    var file = AtomicFile(template.destination, mode: template.mode)
    file.owner = try template.user.map { (name) throws(LocalFileError) in try SystemAccounts.user(name) }
    file.group = try template.group.map { (name) throws(LocalFileError) in try SystemAccounts.group(name) }
    file.createsFolder = template.createsFolders
    file.keepsBackup = template.keepsBackup
    if file.isCurrent(content) { return false }
    try file.write(content, random: random)
    return true
  }

  /// The files of `writeToFile`, in the order of the template.
  func write(_ writes: [FileWrite]) throws(LocalFileError) {
    var contents: StringMap<[UInt8]> = [:]
    var additions: StringMap<[UInt8]> = [:]
    for write in writes {
      if write.appends, contents[write.path] == nil {
        additions[write.path, default: []] += write.content
      } else {
        contents[write.path] = (write.appends ? contents[write.path] ?? [] : []) + write.content
        additions[write.path] = nil
      }
    }
    for (path, addition) in additions {
      let existing = try Self.existing(path)
      // Secrets are read and rendered every few minutes, and the file would grow each time.
      contents[path] = existing.contains(addition) ? existing : existing + addition
    }
    var done: StringSet = []
    for write in writes.reversed() where done.insert(write.path).inserted {
      var file = AtomicFile(write.path, mode: write.mode)
      file.createsFolder = true
      file.owner = write.user.isEmpty ? nil : try SystemAccounts.user(write.user)
      file.group = write.group.isEmpty ? nil : try SystemAccounts.group(write.group)
      let content = contents[write.path] ?? []
      if !file.isCurrent(content) { try file.write(content, random: random) }
    }
  }

  /// Never through a link: whoever can write to the folder could get a copy of any file that the agent can read.
  private static func existing(_ path: String) throws(LocalFileError) -> [UInt8] {
    do throws(LocalFileError) { return try LocalFile.read(path, followsLinks: false) } catch {
      if error.code == ENOENT { return [] }
      throw error.code == ELOOP ? LocalFileError("cannot append to \(path): it is a symbolic link") : error
    }
  }
}
