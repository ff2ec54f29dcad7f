internal import Archive
internal import Files
internal import Glibc
internal import Primitives

/// One file of a log, which can be compressed. It shares no descriptor or lock with the device that writes the file.
struct LogFile {
  private struct Enough: Error {}

  static let compressedSuffix: String = ".gz"
  private static let pieceBytes: Int = 256 << 10
  private static let stretchBytes: Int = 2 << 20
  /// Limits the work for one stretch. It is twice the size up to which the server compresses files.
  private static let maxReadBytes: Int = 1 << 30

  let inode: UInt64
  private let file: OpenFile
  private let size: Int
  private var isCompressed: Bool { file.path.hasSuffix(Self.compressedSuffix) && isRotated }
  private let isRotated: Bool

  init(_ path: String, isRotated: Bool) throws(FileFailure) {
    // Whoever can add a link to the folder must not lead the search to another file.
    file = try OpenFile(path, flags: O_RDONLY | O_NONBLOCK | O_NOCTTY | (isRotated ? O_NOFOLLOW : 0))
    let status = try file.status()
    guard status.isRegularFile else { throw FileFailure(.read, path, code: EINVAL) }
    inode = UInt64(status.st_ino)
    size = Int(status.st_size)
    self.isRotated = isRotated
  }

  /// A hash of the first line, which stays the same when the file is renamed or compressed.
  func fingerprint() throws(FileFailure) -> UInt64 {
    var head: [UInt8] = []
    let limit = 16 << 10
    _ = try readContent(from: 0, to: limit) { head += $0 }
    return LogCursor.hash(head.prefix { $0 != 0x0A })
  }

  /// The lines before an offset of the uncompressed content, or before the end.
  func stretch(before offset: Int?, filter: LineFilter) throws(FileFailure) -> LogStretch {
    // gzip can only be read from the front.
    let end = min(offset ?? .max, isCompressed ? Self.maxReadBytes : size)
    guard let start = try lineStart(before: isCompressed ? 0 : end - Self.stretchBytes) else {
      throw FileFailure(.read, file.path, code: EFBIG)
    }
    var stretch = LogStretch(at: start, filter: filter)
    let isIntact = try readContent(from: start, to: end) { stretch.append($0) }
    stretch.finishLine()
    stretch.isDamaged = !isIntact || (isCompressed && stretch.end == Self.maxReadBytes)
    return stretch
  }

  /// Where the line at this offset begins. Nil if that is too far away.
  private func lineStart(before offset: Int) throws(FileFailure) -> Int? {
    var end = offset
    while end > 0 {
      if offset - end > Self.maxReadBytes { return nil }
      let start = max(0, end - Self.pieceBytes)
      if let feed = try bytes(start..<end).lastIndex(of: 0x0A) { return start + feed + 1 }
      end = start
    }
    return 0
  }

  /// Returns false if a compressed file is damaged before `end`.
  private func readContent(from start: Int, to end: Int, receive: (ArraySlice<UInt8>) -> Void) throws(FileFailure)
    -> Bool
  {
    guard isCompressed else {
      for offset in stride(from: start, to: min(end, size), by: Self.pieceBytes) {
        receive(try bytes(offset..<min(offset + Self.pieceBytes, end, size))[...])
      }
      return true
    }
    let reader = GzipReader()
    var missing = end
    for offset in stride(from: 0, to: min(size, Self.maxReadBytes), by: Self.pieceBytes) {
      let piece = try bytes(offset..<min(offset + Self.pieceBytes, size))
      let isIntact = try? reader.read(piece[...]) { content in
        receive(content.prefix(missing))
        missing -= min(missing, content.count)
        if missing == 0 { throw Enough() }
      }
      if isIntact != true { return missing == 0 }
    }
    return reader.isComplete
  }

  private func bytes(_ range: Range<Int>) throws(FileFailure) -> [UInt8] {
    var received = 0
    let bytes = [UInt8](unsafeUninitializedCapacity: range.count) { buffer, count in
      received = pread(file.descriptor, buffer.baseAddress, range.count, off_t(range.lowerBound))
      count = max(0, received)
    }
    guard received == range.count else { throw FileFailure(.read, file.path, code: received < 0 ? errno : ENODATA) }
    return bytes
  }
}
