internal import Files
internal import Glibc
internal import Primitives

/// Access to configuration files. Tests replace it and need no disk.
package struct ConfigurationFiles: Sendable {
  package enum Entry: Sendable {
    case file([UInt8])
    /// The names of the files in the folder, in any order.
    case folder([String])
  }

  package let open: @Sendable (_ path: String) throws(ConfigurationError) -> Entry

  package init(open: @escaping @Sendable (_ path: String) throws(ConfigurationError) -> Entry) { self.open = open }

  /// Files on disk, up to 4 MiB each.
  package static let system = ConfigurationFiles { (path) throws(ConfigurationError) in
    if let names = try names(in: path) { return .folder(names) }
    return .file(try contents(of: path))
  }

  private static let maxFileSize = 4 << 20

  private static func names(in path: String) throws(ConfigurationError) -> [String]? {
    do throws(FileFailure) { return try Folder.names(in: path) } catch {
      if error.code == ENOTDIR { return nil }
      throw ConfigurationError(file: path, message: "cannot be read: \(error.reason)")
    }
  }

  private static func contents(of path: String) throws(ConfigurationError) -> [UInt8] {
    let bytes: [UInt8]
    do throws(FileFailure) { bytes = try File.read(path, upTo: maxFileSize + 1) } catch {
      let action = error.action == .open ? "opened" : "read"
      throw ConfigurationError(file: path, message: "cannot be \(action): \(error.reason)")
    }
    if bytes.count > maxFileSize { throw ConfigurationError(file: path, message: "is longer than 4 MiB") }
    return bytes
  }
}
