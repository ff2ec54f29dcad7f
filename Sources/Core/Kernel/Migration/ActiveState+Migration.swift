internal import AuditTrail
internal import JSONText
package import Leases
internal import Primitives
package import SecretMemory
internal import StorageAPI
package import Tokens

/// Values of another server that no API can set.
extension ActiveState {
  /// Not bound to a namespace, so not for code that serves requests.
  package var migrationStores: (tokens: TokenStore, leases: LeaseStore) { (tokens, leases) }

  /// Stores an audit device without opening it.
  /// - Parameter salt: the key of its hashes, so that old and new entries can be compared.
  package func migrate(auditDevice entry: AuditTableEntry, salt: SecretBytes) throws {
    var record = AuditRecord(entry: entry, salt: salt, random: random)
    record.awaitsStanza = entry.isDeclared
    var batch = WriteBatch()
    batch.put(entry.storageKey, record.encoded)
    _ = try barrier.commit(batch)
  }
}
