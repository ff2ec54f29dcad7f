package import Files
internal import Glibc
internal import Primitives

/// A file with a claim. It is complete or absent after a crash, and each change is on the disk when the call returns.
package struct ClaimFile: Sendable {
  private static let maxBytes = 128

  let path: String

  package init(path: String) { self.path = path }

  package func read() throws(FileFailure) -> Claim? {
    do throws(FileFailure) {
      return Claim(String(decoding: try File.read(path, upTo: Self.maxBytes), as: UTF8.self))
    } catch {
      if error.isMissing { return nil }
      throw error
    }
  }

  /// Changes nothing if the file exists.
  package func create(_ claim: Claim) throws(FileFailure) {
    let temporary = path + "." + claim.text
    defer { unlink(temporary) }
    do throws(FileFailure) { try File.write(Array(claim.text.utf8), to: temporary) } catch {
      throw FileFailure(error.action, path, code: error.code)
    }
    guard link(temporary, path) == 0 || errno == EEXIST else { throw FileFailure(.write, path) }
    try Folder.sync(Self.folder(of: path))
  }

  package func remove() throws(FileFailure) { try Self.remove(path) }

  static func remove(_ path: String) throws(FileFailure) {
    try File.remove(path)
    try Folder.sync(folder(of: path))
  }

  static func folder(of path: String) -> String {
    path.utf8.lastIndex(of: UInt8(ascii: "/")).map { String(decoding: path.utf8[...$0], as: UTF8.self) } ?? "."
  }
}
