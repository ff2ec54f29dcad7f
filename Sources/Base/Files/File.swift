package import Glibc
internal import Primitives

/// Operations on whole files. `OpenFile` has their steps.
package enum File {
  package static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

  /// Follows links. Nil, with the reason in `errno`, if there is no such file.
  package static func status(_ path: String) -> stat? {
    var status = stat()
    return stat(path, &status) == 0 ? status : nil
  }

  /// The absolute path without links. Nil, with the reason in `errno`, if there is no such file.
  package static func resolved(_ path: String) -> String? {
    guard let resolved = realpath(path, nil) else { return nil }
    defer { free(resolved) }
    return String(cString: resolved)
  }

  /// Stops at the limit, and never waits for another process.
  package static func read(_ path: String, upTo limit: Int) throws(FileFailure) -> [UInt8] {
    try OpenFile.reading(path).read(upTo: limit)
  }

  /// The same as text. Nil if the file cannot be read.
  package static func text(_ path: String, upTo limit: Int) -> String? {
    (try? read(path, upTo: limit)).map { String(decoding: $0, as: UTF8.self) }
  }

  /// Writes in place, and returns when the contents are on the disk. Only its owner can use a new file.
  package static func write(_ bytes: [UInt8], to path: String) throws(FileFailure) {
    let file: OpenFile = try .creating(path)
    try file.write(bytes)
    try file.sync()
  }

  /// Writes `PATH.tmp` and renames it, so a crash leaves the old file or the new one.
  package static func replace(_ path: String, with bytes: [UInt8]) throws(FileFailure) {
    let file: OpenFile = try .creating(path + ".tmp")
    try file.write(bytes)
    try file.commit(as: path)
  }

  /// A missing file is not an error.
  package static func remove(_ path: String) throws(FileFailure) {
    guard unlink(path) == 0 || errno == ENOENT else { throw FileFailure(.delete, path) }
  }
}

extension stat {
  package var isRegularFile: Bool { st_mode & S_IFMT == S_IFREG }
  package var isFolder: Bool { st_mode & S_IFMT == S_IFDIR }
}
