internal import Primitives
package import StorageAPI

/// Fills an empty storage with a snapshot, which arrives in pieces.
package struct SnapshotImport {
  private var reader = SnapshotReader()
  private var entries: [(key: String, value: [UInt8])] = []

  package init() {}

  package mutating func read(_ piece: ArraySlice<UInt8>) throws {
    var new: [(key: String, value: [UInt8])] = []
    try reader.read(piece) { new.append(($0, $1)) }
    entries += new
  }

  /// Call this after the last piece. The storage is unchanged if the snapshot is damaged or incomplete.
  /// - Returns: the number of keys.
  package func finish(into store: any PhysicalStore) throws -> Int {
    _ = try reader.finish()
    _ = try store.replaceAll(entries)
    return entries.count
  }
}
