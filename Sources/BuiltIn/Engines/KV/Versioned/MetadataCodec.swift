internal import Primitives

// The stored record of a key's metadata has three parts:
//
// 1. The format (1), flags, version numbers and the custom metadata as JSON.
// 2. A table of versions. All entries have the same size, so that a read of one version skips the others.
// 3. Settings, times, and a table of distinct authors. Versions refer to authors by an index that starts at 1.

extension KeyMetadata {
  private static let format: UInt8 = 1
  private static let entrySize = 25
  /// Most keys have no more authors than this, and comparing them is cheaper than hashing.
  private static let comparedAuthors: Int = 4

  var encoded: [UInt8] {
    var authors: [Attribution] = []
    var indexes: [Attribution: UInt32] = [:]
    func index(_ author: Attribution?) -> UInt32 {
      guard let author else { return 0 }
      for position in 0..<min(authors.count, Self.comparedAuthors) where authors[position] == author {
        return UInt32(position + 1)
      }
      if let index = indexes[author] { return index }
      authors.append(author)
      if authors.count > Self.comparedAuthors { indexes[author] = UInt32(truncatingIfNeeded: authors.count) }
      return UInt32(truncatingIfNeeded: authors.count)
    }
    var writer = ByteWriter(reserving: 320 + customMetadata.count + versions.count * Self.entrySize)
    writer.byte(Self.format)
    writer.byte((casRequired ? 1 : 0) | (hasRotationState ? 2 : 0))
    writer.int64(current)
    writer.int64(oldest)
    writer.counted(customMetadata)
    writer.uint32(UInt32(truncatingIfNeeded: versions.count))
    for version in versions {
      writer.byte((version.destroyed ? 1 : 0) | (version.deletion == nil ? 0 : 2))
      writer.int64(version.created.nanoseconds)
      writer.int64(version.deletion?.nanoseconds ?? 0)
      writer.uint32(index(version.createdBy))
      writer.uint32(index(version.deletedBy))
    }
    writer.int64(maxVersions)
    writer.int64(deleteVersionAfter.nanoseconds)
    writer.int64(created.nanoseconds)
    writer.int64(updated.nanoseconds)
    writer.uint32(index(lastUpdatedBy))
    writer.uint32(UInt32(truncatingIfNeeded: authors.count))
    for author in authors {
      writer.counted(author.actor.utf8)
      writer.counted(author.clientID.utf8)
      writer.counted(author.entityID.utf8)
      writer.counted(author.operation.utf8)
    }
    return writer.bytes
  }

  init(decoding bytes: [UInt8]) throws(ByteReader.Damaged) {
    var reader = ByteReader(bytes)
    guard try reader.byte() == Self.format else { throw ByteReader.Damaged() }
    let flags = try reader.byte()
    let current = try reader.int64()
    let oldest = try reader.int64()
    let custom = Array(try reader.counted())
    let count = Int(try reader.uint32())
    guard count <= bytes.count / Self.entrySize else { throw ByteReader.Damaged() }
    var states: [VersionState] = []
    var authorIndexes: [(created: UInt32, deleted: UInt32)] = []
    // A write adds a version.
    states.reserveCapacity(count + 1)
    authorIndexes.reserveCapacity(count)
    for _ in 0..<count {
      states.append(try Self.entry(&reader))
      authorIndexes.append((try reader.uint32(), try reader.uint32()))
    }
    let maxVersions = try reader.int64()
    let deleteVersionAfter = TimeSpan(nanoseconds: try reader.int64())
    let created = try reader.timestamp()
    let updated = try reader.timestamp()
    let updater = try reader.uint32()
    var authors: [Attribution] = []
    for _ in 0..<(try reader.uint32()) {
      authors.append(
        Attribution(
          actor: try reader.string(), clientID: try reader.string(), entityID: try reader.string(),
          operation: try reader.string()))
    }
    func author(_ index: UInt32) throws(ByteReader.Damaged) -> Attribution? {
      if index == 0 { return nil }
      guard Int(index) <= authors.count else { throw ByteReader.Damaged() }
      return authors[Int(index) - 1]
    }
    for (position, indexes) in authorIndexes.enumerated() {
      states[position].createdBy = try author(indexes.created)
      states[position].deletedBy = try author(indexes.deleted)
    }
    self.init(created: created)
    self.updated = updated
    self.casRequired = flags & 1 != 0
    self.hasRotationState = Self.hasRotationState(bytes)
    self.current = current
    self.oldest = oldest
    self.customMetadata = custom
    self.versions = states
    self.maxVersions = maxVersions
    self.deleteVersionAfter = deleteVersionAfter
    self.lastUpdatedBy = try author(updater)
  }

  static func hasRotationState(_ bytes: [UInt8]) -> Bool { bytes.count > 1 && bytes[1] & 2 != 0 }

  fileprivate static func entry(_ reader: inout ByteReader) throws(ByteReader.Damaged) -> VersionState {
    let flags = try reader.byte()
    let created = try reader.timestamp()
    let deletion = try reader.timestamp()
    return VersionState(created: created, deletion: flags & 2 != 0 ? deletion : nil, destroyed: flags & 1 != 0)
  }

  /// The metadata that a read of one version returns.
  struct VersionSummary {
    let number: Int64
    /// Without the authors.
    let state: VersionState
    let customMetadata: ArraySlice<UInt8>
  }

  /// Decodes the summary of one version without decoding the rest of the record. 0 and negative numbers mean the
  /// current version. Nil if the version does not exist.
  static func summary(_ bytes: [UInt8], version: Int64) throws(ByteReader.Damaged) -> VersionSummary? {
    var reader = ByteReader(bytes)
    guard try reader.byte() == format else { throw ByteReader.Damaged() }
    _ = try reader.byte()
    let current = try reader.int64()
    _ = try reader.int64()
    let custom = try reader.counted()
    let count = Int64(try reader.uint32())
    let number = version > 0 ? version : current
    let first = current - count + 1
    guard number >= 1, number >= first, number <= current else { return nil }
    try reader.skip(Int(number - first) * entrySize)
    return VersionSummary(number: number, state: try entry(&reader), customMetadata: custom)
  }
}

/// The stored record of a value: the creation time of its version, then the value as JSON. With the creation time, a
/// read checks that the value belongs to the metadata.
enum VersionRecord {
  static func encode(created: Timestamp, json: some Collection<UInt8>) -> [UInt8] {
    var writer = ByteWriter(reserving: json.count + 8)
    writer.int64(created.nanoseconds)
    writer.raw(json)
    return writer.bytes
  }

  /// The value as JSON, or nil if the record belongs to a version with another creation time.
  static func json(_ bytes: [UInt8], created: Timestamp) throws(ByteReader.Damaged) -> ArraySlice<UInt8>? {
    var reader = ByteReader(bytes)
    return try reader.timestamp() == created ? reader.rest : nil
  }
}

extension VersionedConfiguration {
  var encoded: [UInt8] {
    var writer = ByteWriter(reserving: 18)
    writer.byte(1)
    writer.byte(casRequired ? 1 : 0)
    writer.int64(maxVersions)
    writer.int64(deleteVersionAfter.nanoseconds)
    return writer.bytes
  }

  init(decoding bytes: [UInt8]) throws(ByteReader.Damaged) {
    var reader = ByteReader(bytes)
    guard try reader.byte() == 1 else { throw ByteReader.Damaged() }
    casRequired = try reader.byte() & 1 != 0
    maxVersions = try reader.int64()
    deleteVersionAfter = TimeSpan(nanoseconds: try reader.int64())
  }
}
