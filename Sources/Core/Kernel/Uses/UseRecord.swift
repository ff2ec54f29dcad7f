internal import Cryptography
package import EngineAPI
internal import Primitives

/// All that is stored about the uses of a secret or role. Days are counted from 1970 in UTC, and 0 is none.
package struct UseRecord: Record, Equatable {
  package var used: Int64 = 0
  /// Nothing is unused for longer than it exists.
  package var written: Int64 = 0

  package init() {}

  package static let schema: RecordSchema<UseRecord> = RecordSchema("the last use of a secret or role") { record in
    record.state(\.used, "used")
    record.state(\.written, "written")
  }

  mutating func merge(_ other: UseRecord) {
    used = max(used, other.used)
    written = max(written, other.written)
  }

  static func folder(ofMount id: String) -> String { StoragePaths.uses + id + "/" }

  /// A name can be as long as the longest key, so the key has its digest.
  static func key(_ name: String, mountID: String) -> String {
    folder(ofMount: mountID) + Hex.encode(HashFunction.sha256.digest(of: Array(name.utf8)).prefix(16))
  }
}

extension Namespace {
  /// - Parameter name: see `UseLayout`.
  package func lastUse(of name: String, in mount: Mount) throws -> UseRecord {
    try StoredRecord<UseRecord>(StorageView(store, prefix: ""), UseRecord.key(name, mountID: mount.uuid)).get()
      ?? UseRecord()
  }
}
