internal import Files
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
    var done: StringSet = []
    for write in writes.reversed() where done.insert(write.path).inserted {
      var file = AtomicFile(write.path, mode: write.mode)
      file.owner = write.user.isEmpty ? nil : try SystemAccounts.user(write.user)
      file.group = write.group.isEmpty ? nil : try SystemAccounts.group(write.group)
      let place = try FilePlace(write.path, followsLink: true, createsFolders: true)
      let status = place.status
      if status?.isRegularFile == false { throw LocalFileError("write \(write.path): this is not a regular file") }
      var content = contents[write.path] ?? additions[write.path] ?? []
      if let addition = additions[write.path], status != nil {
        let existing = try place.read()
        let isPrivate = existing.status.st_mode & 0o004 == 0 && !existing.bytes.isEmpty
        if isPrivate || place.isBehindLink || existing.status.st_nlink > 1 {
          try Self.keepAccess(existing.status, &file)
        }
        // Secrets are read and rendered every few minutes, and the file would grow each time.
        content = existing.bytes.contains(addition) ? existing.bytes : existing.bytes + addition
      }
      if let status, file.owner == nil, file.group == nil, !place.mayBePlanted(status) {
        file.owner = status.st_uid
        file.group = status.st_gid
      }
      if !file.isCurrent(content) { try update(file, content, at: place) }
    }
  }

  /// Replaces the file in one step where that is possible. It is not for a file that is mounted, that is in a folder
  /// which the agent cannot change, or that has an owner to whom the agent cannot give a new one.
  private func update(_ file: AtomicFile, _ content: [UInt8], at place: FilePlace) throws(LocalFileError) {
    do throws(LocalFileError) { try file.write(content, at: place, random: random) } catch {
      guard [EBUSY, EACCES, EROFS, EPERM].contains(error.code), let status = place.status, !place.mayBePlanted(status)
      else { throw error }
      try file.overwrite(content, at: place)
    }
  }

  /// Appending writes the old content again. Somebody may have linked or renamed another file to this name, so
  /// nobody new may get to read it.
  private static func keepAccess(_ target: stat, _ file: inout AtomicFile) throws(LocalFileError) {
    guard (file.owner ?? target.st_uid) == target.st_uid, (file.group ?? target.st_gid) == target.st_gid else {
      throw LocalFileError("cannot append to \(file.path): the file has another owner or group")
    }
    file.owner = target.st_uid
    file.group = target.st_gid
    file.mode = (file.mode ?? 0o777) & target.st_mode & 0o777
  }
}
