internal import Files
internal import Glibc
internal import Primitives

/// A new, empty folder, which is removed with all its contents when the last reference to it ends.
///
/// Its methods trap if the system refuses them, because no test can go on without its files.
package final class TemporaryFolder: Sendable {
  package let path: String

  package init() {
    var template = Array("/tmp/coffer-test-XXXXXX".utf8CString)
    guard mkdtemp(&template) != nil else { fatalError("cannot create a folder: \(SystemError.text(errno))") }
    path = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }

  deinit { Folder.removeTree(path) }

  /// The path of a name in the folder.
  package subscript(name: String) -> String { path + "/" + name }

  /// Writes a file in place, and returns its path.
  @discardableResult
  package func write(_ name: String, _ bytes: [UInt8], mode: UInt32? = nil) -> String {
    do { try OpenFile(self[name], flags: O_WRONLY | O_CREAT | O_TRUNC).write(bytes) } catch { fatalError("\(error)") }
    if let mode { chmod(self[name], mode) }
    return self[name]
  }

  @discardableResult
  package func write(_ name: String, _ text: String, mode: UInt32? = nil) -> String {
    write(name, Array(text.utf8), mode: mode)
  }

  /// The text of a file, or nil if there is no such file.
  package func read(_ name: String) -> String? { File.text(self[name], upTo: 1 << 30) }

  /// The permissions of a file, or 0 if there is no such file.
  package func mode(_ name: String) -> UInt32 { File.status(self[name]).map { $0.st_mode & 0o7777 } ?? 0 }
}
