internal import Archive
internal import Cryptography
internal import Primitives
internal import Protobuf
internal import VaultRecords

/// A snapshot (`vault operator raft snapshot save`): a compressed archive with the entries in `state.bin`.
///
/// Its entries can only be read in order. So opening it copies them, still encrypted, into a file that allows access to
/// single ones.
package struct SnapshotFile: EntrySource {
  private let entries: EntryFile
  /// The list of checksums, wrapped by the seal. It tells wrong keys from damaged data.
  package let sealedSums: [UInt8]?
  package let sums: [UInt8]

  /// - Parameter copy: the path of the new file. The caller removes it afterwards.
  /// - Parameter progress: gets the numbers of bytes that were read, and in all.
  package init(
    _ path: String, copy: String, progress: (_ read: Int, _ all: Int) throws -> Void = { _, _ in }
  ) throws {
    let file = try PositionedFile(path)
    let foreign = VaultDataError.damaged("\(path) is not a snapshot of a Vault with integrated storage")
    var unpacker = SnapshotUnpacker(writer: try EntryFileWriter(copy))
    let archive = GzipReader()
    var tar = TarReader()
    var offset = 0
    while offset < file.size {
      let piece = try file.read(at: offset, count: min(256 << 10, file.size - offset))
      let isGood = try archive.read(piece[...]) { content in
        guard try tar.read(content[...], receive: { try unpacker.receive($0) }) else { throw foreign }
      }
      guard isGood else { throw offset == 0 ? foreign : VaultDataError.damaged("\(path) is damaged") }
      offset += piece.count
      try progress(offset, file.size)
    }
    guard archive.isComplete, tar.isComplete else {
      throw VaultDataError.damaged("\(path) is incomplete: its end is missing. Copy it again")
    }
    sums = try unpacker.checkedSums(path)
    sealedSums = unpacker.small["SHA256SUMS.sealed"]
    // Writes the rest of the copy, so it comes before opening it.
    let offsets = try unpacker.finish()
    entries = try EntryFile(PositionedFile(copy), offsets: offsets)
  }

  package var count: Int? { entries.count }
  package func value(_ path: String) throws -> [UInt8]? { try entries.value(path) }
  package func forEach(below prefix: String, _ body: (String, [UInt8]) throws -> Void) throws {
    try entries.forEach(below: prefix, body)
  }
}

/// Takes the files of the archive apart.
private struct SnapshotUnpacker {
  private static let entriesName = "state.bin"
  private static let maximumSmallFile = 16 << 20
  /// Larger than any value that Vault stores.
  private static let maximumEntry = 256 << 20

  private let writer: EntryFileWriter
  private var name = ""
  /// The files other than the entries.
  private(set) var small: StringMap<[UInt8]> = [:]
  private var digests: StringMap<IncrementalDigest> = [:]
  /// The beginning of an entry whose end has not been read yet.
  private var pending: [UInt8] = []
  private var offsets: [UInt64] = []

  init(writer: EntryFileWriter) { self.writer = writer }

  mutating func receive(_ part: TarReader.Part) throws {
    switch part {
    case .file(let name, _):
      self.name = String(name.split(separator: "/").last ?? "")
      digests[self.name] = IncrementalDigest(.sha256)
    case .content(let bytes):
      digests[name]?.update(bytes)
      if name == Self.entriesName { return try receiveEntries(bytes) }
      guard small[name, default: []].count + bytes.count <= Self.maximumSmallFile else {
        throw VaultDataError.damaged("this is not a snapshot of a Vault: it has a large file \(name)")
      }
      small[name, default: []] += bytes
    }
  }

  private mutating func receiveEntries(_ bytes: ArraySlice<UInt8>) throws {
    pending += bytes
    var rest = pending[...]
    while true {
      var entry = rest
      guard let count = ProtobufReader.varint(&entry) else {
        guard rest.count < 10 else { throw Self.damaged }
        break
      }
      guard count <= Self.maximumEntry else { throw Self.damaged }
      guard entry.count >= count else { break }
      try receiveEntry(entry.prefix(Int(count)))
      rest = entry.dropFirst(Int(count))
    }
    pending = Array(rest)
  }

  private mutating func receiveEntry(_ bytes: ArraySlice<UInt8>) throws {
    var reader = ProtobufReader(bytes)
    var path: ArraySlice<UInt8> = []
    var value: ArraySlice<UInt8> = []
    while let (number, field) = try reader.next() {
      if case .bytes(let bytes) = field { if number == 1 { path = bytes } else if number == 2 { value = bytes } }
    }
    guard !path.isEmpty else { throw Self.damaged }
    offsets.append(try writer.append(path: path, value: value))
  }

  private static let damaged = VaultDataError.damaged("the snapshot is damaged: its entries cannot be read")

  /// The list of checksums, after comparing the files with it.
  func checkedSums(_ path: String) throws -> [UInt8] {
    guard let list = small["SHA256SUMS"], digests[Self.entriesName] != nil else {
      throw VaultDataError.damaged("\(path) is not a snapshot of a Vault: a file is missing in it")
    }
    for line in list.split(separator: UInt8(ascii: "\n")) {
      let parts = line.split(separator: UInt8(ascii: " "))
      guard parts.count == 2 else { throw VaultDataError.damaged("\(path) is damaged: its checksums cannot be read") }
      let name = String(decoding: parts[1], as: UTF8.self)
      guard let digest = digests[name], Hex.encode(digest.finish()).utf8.elementsEqual(parts[0]) else {
        throw VaultDataError.damaged("\(path) is damaged: the checksum of \(name) is wrong. Copy it again")
      }
    }
    return list
  }

  func finish() throws -> [UInt64] {
    guard pending.isEmpty else { throw Self.damaged }
    try writer.finish()
    return offsets
  }
}
