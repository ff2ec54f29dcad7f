package import JSONText
internal import Primitives

/// The information in a snapshot that is readable without its keys.
package struct SnapshotInspection: Sendable {
  /// `ID`, `Size`, `Index`, `Term`, `Version` and other values that were written when the snapshot was taken.
  package let meta: JSONObject
  /// The keys with the size of their entries in the file, in byte order.
  package let entries: [(key: String, bytes: Int)]

  /// - Returns: nil if the file is damaged, incomplete or not a snapshot.
  package init?(_ file: [UInt8]) {
    guard let contents = SnapshotArchive.read(file), let meta = try? JSONParser.parse(contents.meta).objectValue else {
      return nil
    }
    self.meta = meta
    entries = contents.entries.map { entry in
      (entry.key, SnapshotArchive.recordBytes(key: entry.key.utf8.count, value: entry.value.count))
    }
  }
}
