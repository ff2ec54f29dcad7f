internal import Consensus
internal import Primitives
internal import StorageAPI

/// Keeps the election record on disk, in two slots that are written one after the other. If a crash interrupts a write,
/// the other slot is still valid. After a save, both have the record, so damage to one does not bring an older vote
/// back. A slot has 64 bytes:
///
///     0  8  "COFFERTM"
///     8  4  version, 1
///    12  4  CRC-32C of the other 60 bytes
///    16  8  number of the write
///    24  8  term
///    32  8  vote
///    40 24  zero
final class ElectionFile {
  private static let slotSize = 64
  /// Disks write whole pages, so the slots are in different ones.
  private static let slotOffsets = [0, 4096]
  private static let magic = Array("COFFERTM".utf8)

  let path: String
  private let folder: String
  private let files: any FileSystem
  private var file: (any StoredFile)?
  private var writes: UInt64 = 0
  private(set) var failure: String?
  private(set) var record = ElectionRecord()

  var exists: Bool { file != nil }

  /// Reads the record. Without a file, it is empty. The first `save` creates the file, so a store also opens while the
  /// disk is full.
  init(folder: String, files: any FileSystem) throws(StoreError) {
    path = folder + "/term"
    self.folder = folder
    self.files = files
    let bytes: [UInt8]
    do throws(StorageFileError) {
      guard try files.names(in: folder).contains("term") else { return }
      let file = try files.open(path, creating: false)
      bytes = try file.read(at: 0, count: Self.slotOffsets[1] + Self.slotSize)
      self.file = file
    } catch { throw error.storeError }
    let slots = Self.slotOffsets.compactMap { Self.decode(bytes.dropFirst($0).prefix(Self.slotSize)) }
    guard bytes.count == Self.slotOffsets[1] + Self.slotSize, let newest = slots.max(by: { $0.writes < $1.writes })
    else {
      throw .damaged(
        "the file \(path) with the term and the vote of this node is damaged. Only a single node may delete it.")
    }
    (writes, record) = newest
  }

  /// Returns when the record is durable.
  func save(_ record: ElectionRecord) throws(StoreError) {
    if let failure { throw .unavailable(failure) }
    do throws(StorageFileError) {
      if let file {
        for number in [writes + 1, writes + 2] {
          try file.write(Self.encode(record, writes: number), at: Self.slotOffsets[Int(number % 2)])
          try file.sync()
          writes = number
        }
      } else {
        file = try create(record)
        writes = 2
      }
    } catch {
      // After a failed sync, a later success would not guarantee that the data is on the disk.
      if !error.isFull, !error.lacksDescriptor {
        failure = "\(error.text); the server refuses all writes until it is restarted"
      }
      throw error.storeError
    }
    self.record = record
  }

  private func create(_ record: ElectionRecord) throws(StorageFileError) -> any StoredFile {
    var bytes = [UInt8](repeating: 0, count: Self.slotOffsets[1] + Self.slotSize)
    bytes.replaceSubrange(Self.slotOffsets[1]..., with: Self.encode(record, writes: 1))
    bytes.replaceSubrange(..<Self.slotSize, with: Self.encode(record, writes: 2))
    let file = try files.replace(path, with: bytes)
    try files.syncFolder(folder)
    return file
  }

  private static func encode(_ record: ElectionRecord, writes: UInt64) -> [UInt8] {
    var slot = magic
    slot.appendField(UInt32(1))
    slot.appendField(UInt32(0))
    slot.appendField(writes)
    slot.appendField(record.term)
    slot.appendField(record.vote)
    slot += [UInt8](repeating: 0, count: slotSize - slot.count)
    slot.setField(CRC32C.checksum(slot), at: 12)
    return slot
  }

  private static func decode(_ slot: ArraySlice<UInt8>) -> (writes: UInt64, record: ElectionRecord)? {
    let fields = slot.withUnsafeBytes { slot -> (UInt64, ElectionRecord)? in
      guard let writes = slot.field(UInt64.self, at: 16), let term = slot.field(UInt64.self, at: 24),
        let vote = slot.field(UInt64.self, at: 32)
      else { return nil }
      return (writes, ElectionRecord(term: term, vote: vote))
    }
    guard let (writes, record) = fields, encode(record, writes: writes).elementsEqual(slot) else { return nil }
    return (writes, record)
  }
}
