package import Files
internal import Glibc
internal import Primitives

/// Reads the lines of a file from its end. It shares no descriptor or lock with the device that writes the file.
package struct ReversedLog {
  private static let pieceBytes: Int = 128 << 10
  /// Longer lines come in parts, none of which is an entry.
  private static let maximumLineBytes: Int = 4 << 20

  private let file: OpenFile
  private let inode: UInt64
  /// What has been read but not returned. It begins at `offset`.
  private var buffer: ArraySlice<UInt8> = []
  private var offset: Int

  package init(_ path: String) throws(FileFailure) {
    file = try OpenFile(path, flags: O_RDONLY | O_NONBLOCK | O_NOCTTY)
    let status = try file.status()
    inode = UInt64(status.st_ino)
    offset = Int(status.st_size)
  }

  /// Where a later search can continue; nil at the beginning of the file.
  package var cursor: String? { offset + buffer.count == 0 ? nil : "\(inode)-\(offset + buffer.count)" }

  /// Call this before reading. Returns false if the cursor is not one of this file, for example after a rotation.
  package mutating func resume(at cursor: String) -> Bool {
    let numbers = cursor.split(separator: "-").map { UInt64($0) }
    guard numbers.count == 2, numbers[0] == inode, let end = numbers[1], end <= offset else { return false }
    offset = Int(end)
    return true
  }

  /// Without its line feed; nil at the beginning of the file.
  package mutating func previousLine() throws(FileFailure) -> ArraySlice<UInt8>? {
    while true {
      if let feed = buffer.lastIndex(of: UInt8(ascii: "\n")) {
        defer { buffer = buffer[..<feed] }
        return buffer[(feed + 1)...]
      }
      if offset == 0 || buffer.count >= Self.maximumLineBytes {
        defer { buffer = [] }
        return buffer.isEmpty ? nil : buffer
      }
      let count = min(offset, max(Self.pieceBytes, buffer.count))
      var piece: [UInt8] = Array(repeating: 0, count: count)
      offset -= count
      let received = pread(file.descriptor, &piece, count, off_t(offset))
      guard received == count else { throw FileFailure(.read, file.path, code: received < 0 ? errno : ENODATA) }
      piece += buffer
      buffer = piece[...]
    }
  }
}
