internal import Cryptography
package import EngineAPI
internal import JSONText
package import Primitives

/// What is stored about a namespace below the root.
package struct NamespaceRecord: Record {
  package var id: NamespaceID = .root
  package var uuid: String = ""
  package var path: NamespacePath = .root
  package var customMetadata: StringMap<String> = [:]
  /// SHA-256 in hexadecimal. Empty unless the namespace is locked.
  private var unlockKeyHash: String = ""
  /// The namespace is being deleted.
  package var isTainted: Bool = false
  /// The deletion gives up leases that cannot be revoked.
  var isDeletionForced: Bool = false
  /// Why the last attempt to delete it failed.
  var deletionError: String = ""

  private static let maximumMetadataBytes: Int = 16 << 10

  package init() {}

  package static let schema: RecordSchema<NamespaceRecord> = RecordSchema("a namespace") { record in
    record.state(\.id, "id").essential().shown()
    record.state(\.uuid, "uuid").essential().shown()
    record.state(\.path, "path").essential().shown()
    record.state(\.customMetadata, "custom_metadata").shown()
    record.state(\.unlockKeyHash, "unlock_key_hash").stored(.unlessDefault)
    record.show("locked") { .bool($0.isLocked) }
    record.state(\.isTainted, "tainted").shown()
    record.state(\.isDeletionForced, "forced").stored(.unlessDefault)
    record.state(\.deletionError, "deletion_error").stored(.unlessDefault).shown(.unlessDefault)
  }

  var storageKey: String { StoragePaths.namespaces + id.description }
  var idKey: String { StoragePaths.namespaceIDs + id.description }
  package var name: String { path.names.last ?? "" }

  /// False if only a namespace above it is locked.
  package var isLocked: Bool { !unlockKeyHash.isEmpty }
  package mutating func lock(key: String) { unlockKeyHash = Self.hash(key) }
  mutating func unlock() { unlockKeyHash = "" }
  func isUnlockKey(_ key: String) -> Bool { Self.hash(key) == unlockKeyHash }

  private static func hash(_ key: String) -> String { Hex.encode(HashFunction.sha256.digest(of: Array(key.utf8))) }

  mutating func setMetadata(_ metadata: StringMap<String>) throws(EngineError) {
    if isTainted { throw .invalid("the namespace \(path) is being deleted") }
    guard JSONText(metadata.shown).bytes.count <= Self.maximumMetadataBytes else {
      throw .invalid("custom_metadata can have at most \(Self.maximumMetadataBytes) bytes")
    }
    customMetadata = metadata
  }
}
