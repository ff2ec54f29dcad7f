internal import Archive
internal import CommandFramework
internal import Primitives

/// The output of `debug`: a folder, which can become an archive at the end.
struct DebugPackage {
  let folder: String
  /// The archive that replaces the folder; nil if the folder stays.
  let archive: String?
  private let files: FileAccess
  private(set) var names: [String] = []

  /// - Throws: an error if the output already exists, so that no earlier output is lost.
  init(_ path: String, isArchived: Bool, files: FileAccess) throws(CommandFailure) {
    var folder = path
    while folder.count > 1 && folder.hasSuffix("/") { folder.removeLast() }
    var archive: String?
    if isArchived {
      let fileExtension = [".tar.gz", ".tgz"].first(where: folder.hasSuffix)
      archive = fileExtension == nil ? folder + ".tar.gz" : folder
      folder = String(folder.dropLast(fileExtension?.count ?? 0))
    }
    self.folder = folder
    self.archive = archive
    self.files = files
    if let archive, Self.exists(archive, files) {
      throw .local("Error during validation: output file already exists: \(archive)")
    }
    if Self.exists(folder, files) {
      throw .local("Error during validation: output directory already exists: \(folder)")
    }
    if case .failure(let error) = files.makeFolder(folder) {
      throw .local("Error during validation: unable to create output directory: \(error)")
    }
  }

  private static func exists(_ path: String, _ files: FileAccess) -> Bool {
    if case .failure(let error) = files.stream(path, { _ in false }) { return !error.isNotFound }
    return true
  }

  mutating func add(_ name: String, _ bytes: [UInt8]) throws(FileError) {
    try files.write("\(folder)/\(name)", bytes, 0o600).get()
    names.append(name)
  }

  /// Creates the archive, if there is one.
  /// - Returns: the path of the archive or the folder.
  func finish(_ now: Timestamp) throws(FileError) -> String {
    guard let archive else { return folder }
    let gzip = GzipWriter()
    let out = try files.create(archive, 0o600).get()
    let title = folder.split(separator: "/").last.map(String.init) ?? folder
    for name in names {
      // A long log can be larger than what a command reads at once.
      var size = 0
      try files.stream("\(folder)/\(name)") { piece in
        size += piece.count
        return true
      }.get()
      var packed = gzip.write(Tar.header("\(title)/\(name)", size: size, time: now.seconds))
      try files.stream("\(folder)/\(name)") { piece in
        packed += gzip.write(Array(piece))
        return true
      }.get()
      packed += gzip.write(Tar.padding(after: size))
      try out.write(packed[...])
    }
    try out.write((gzip.write(Tar.end) + gzip.finish())[...])
    try out.finish()
    for name in names { try files.remove("\(folder)/\(name)").get() }
    try files.remove(folder).get()
    return archive
  }
}
