package import JSONText
internal import Primitives

/// The information in a snapshot that is readable without its keys.
package struct SnapshotInspection: Sendable {
  /// `ID`, `Size`, `Index`, `Term`, `Version` and other values that were written when the snapshot was taken.
  package let meta: JSONObject
  /// The keys with the size of their entries in the file, in byte order.
  package let entries: [(key: String, bytes: Int)]

  /// - Throws: `DamagedSnapshot`, and the errors of the source.
  package init(_ source: ByteSource) throws {
    var reader = SnapshotReader(fileBytes: source.count) { _, _ in false }
    var entries: [(key: String, bytes: Int)] = []
    try source.read { piece in
      try reader.read(piece) {
        entries.append(($0.key, SnapshotArchive.recordBytes(key: $0.key.utf8.count, value: $0.valueBytes)))
      }
    }
    meta = try reader.finish().meta
    self.entries = entries
  }
}
