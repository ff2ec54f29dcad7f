import Glibc
import Primitives

/// A folder that disappears with the object.
final class TemporaryFolder: Sendable {
  let path: String

  init() {
    var template = Array("/tmp/coffer-agent-XXXXXX".utf8CString)
    path = mkdtemp(&template).map { String(cString: $0) } ?? "/tmp"
  }

  deinit { remove(path) }

  subscript(name: String) -> String { path + "/" + name }

  func write(_ name: String, _ text: String) {
    guard let file = fopen(self[name], "w") else { return }
    fputs(text, file)
    fclose(file)
  }

  /// Nil if there is no such file.
  func read(_ name: String) -> String? {
    guard let file = fopen(self[name], "r") else { return nil }
    defer { fclose(file) }
    var bytes: [UInt8] = []
    while case let byte = fgetc(file), byte != EOF { bytes.append(UInt8(truncatingIfNeeded: byte)) }
    return String(decoding: bytes, as: UTF8.self)
  }

  func mode(_ name: String) -> UInt32 {
    var status = stat()
    return stat(self[name], &status) == 0 ? status.st_mode & 0o7777 : 0
  }

  private func remove(_ path: String) {
    if let folder = opendir(path) {
      while let entry = readdir(folder) {
        let name = withUnsafeBytes(of: &entry.pointee.d_name) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
        if name != "." && name != ".." { remove(path + "/" + name) }
      }
      closedir(folder)
    }
    _ = Glibc.remove(path)
  }
}
