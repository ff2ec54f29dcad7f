internal import Files
internal import Glibc
internal import Primitives

/// How much of a file or of standard input a command keeps in memory. Commands stream what can be larger.
package enum InputLimit {
  /// Twice what a server takes in a request by default.
  package static let bytes: Int = 64 << 20

  /// - Parameter name: of the file.
  package static func error(_ name: String, limit: Int = bytes) -> FileError {
    FileError("\(name) is larger than \(limit >> 20) MiB, which is the most that a command reads")
  }

  /// Reads to the end. A file whose size is known is refused without a read.
  static func read(_ file: OpenFile, name: String) -> Result<[UInt8], FileError> {
    var all: [UInt8] = []
    do throws(FileFailure) {
      let status = try file.status()
      if status.isRegularFile {
        guard status.st_size <= bytes else { return .failure(error(name)) }
        all.reserveCapacity(status.st_size)
      }
      while let piece = try file.nextPiece() {
        guard all.count + piece.count <= bytes else { return .failure(error(name)) }
        all += piece
      }
    } catch let failure { return .failure(FileError(failure, name)) }
    return .success(all)
  }
}
