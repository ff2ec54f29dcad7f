internal import Primitives
internal import VaultRecords

/// Entries inside a file, with an index that is sorted by path. The index has eight bytes for each entry, so the memory
/// stays small for millions of them.
///
/// An entry begins with four little-endian numbers of four bytes: flags, the distance from here to the path, the length
/// of the path, and the length of the value, which follows the path. This is the format of bbolt's leaf pages.
struct EntryFile: Sendable {
  static let headBytes = 16
  /// Longer paths do not occur, because stores limit them.
  private static let maximumPathBytes = 1 << 16

  let file: PositionedFile
  private let offsets: [UInt64]

  /// - Parameter offsets: in any order. They are usually sorted by path already.
  init(_ file: PositionedFile, offsets: [UInt64]) throws {
    self.file = file
    var previous = ""
    var isSorted = true
    for offset in offsets {
      let path = try Self.head(file, Int(offset)).path
      if path < previous { isSorted = false }
      previous = path
    }
    if isSorted {
      self.offsets = offsets
    } else {
      var paths: [(path: String, offset: UInt64)] = []
      paths.reserveCapacity(offsets.count)
      for offset in offsets { paths.append((try Self.head(file, Int(offset)).path, offset)) }
      self.offsets = paths.sorted { $0.path < $1.path }.map(\.offset)
    }
  }

  var count: Int { offsets.count }

  func value(_ path: String) throws -> [UInt8]? {
    let index = try firstIndex(notBefore: path)
    guard index < offsets.count else { return nil }
    let head = try Self.head(file, Int(offsets[index]))
    return head.path == path ? try value(head) : nil
  }

  func forEach(below prefix: String, _ body: (String, [UInt8]) throws -> Void) throws {
    var index = try firstIndex(notBefore: prefix)
    while index < offsets.count {
      let head = try Self.head(file, Int(offsets[index]))
      guard head.path.utf8.starts(with: prefix.utf8) else { return }
      try body(head.path, try value(head))
      index += 1
    }
  }

  private func firstIndex(notBefore path: String) throws -> Int {
    var low = 0
    var high = offsets.count
    while low < high {
      let middle = low + (high - low) / 2
      if try Self.head(file, Int(offsets[middle])).path < path { low = middle + 1 } else { high = middle }
    }
    return low
  }

  // MARK: Entries

  private struct Head {
    var path: String
    var valueOffset: Int
    var valueBytes: Int
  }

  private func value(_ head: Head) throws -> [UInt8] { try file.read(at: head.valueOffset, count: head.valueBytes) }

  private static func head(_ file: PositionedFile, _ offset: Int) throws(VaultDataError) -> Head {
    // Most heads with their path are shorter than this, so one read is enough.
    let guess = min(256, file.size - offset)
    guard guess >= headBytes else { throw .damaged("\(file.path) is damaged: an entry is cut off") }
    let bytes = try file.read(at: offset, count: guess)
    let distance = Int(bytes.littleEndian32(at: 4))
    let pathBytes = Int(bytes.littleEndian32(at: 8))
    guard pathBytes <= maximumPathBytes else { throw .damaged("\(file.path) is damaged: a path is too long") }
    let path =
      distance + pathBytes <= guess
      ? bytes[distance..<distance + pathBytes] : try file.read(at: offset + distance, count: pathBytes)[...]
    return Head(
      path: String(decoding: path, as: UTF8.self), valueOffset: offset + distance + pathBytes,
      valueBytes: Int(bytes.littleEndian32(at: 12)))
  }
}

extension [UInt8] {
  /// The caller checks the length.
  func littleEndian16(at offset: Int) -> UInt16 {
    withUnsafeBytes { UInt16(littleEndian: $0.loadUnaligned(fromByteOffset: offset, as: UInt16.self)) }
  }
  func littleEndian32(at offset: Int) -> UInt32 {
    withUnsafeBytes { UInt32(littleEndian: $0.loadUnaligned(fromByteOffset: offset, as: UInt32.self)) }
  }
  func littleEndian64(at offset: Int) -> UInt64 {
    withUnsafeBytes { UInt64(littleEndian: $0.loadUnaligned(fromByteOffset: offset, as: UInt64.self)) }
  }
}
