internal import EngineAPI
package import Primitives
package import StorageAPI

/// Stores the tokens of another server, so that their holders can go on to use them.
extension TokenStore {
  /// The writes that a new node needs before its first token.
  /// - Parameters:
  ///   - digestKey: the key of the digests by which the other server stores tokens. The IDs of their leases contain
  ///     these digests.
  ///   - vaultKeys: the keys of its batch tokens.
  package static func keysForMigration(digestKey: String, vaultKeys: [UInt8], random: RandomSource) -> WriteBatch {
    var batch = WriteBatch()
    batch.put(TokenPaths.keys, Array(digestKey.utf8) + random.bytes(TokenSecrets.byteCount / 2))
    batch.put(TokenPaths.vaultKeys, vaultKeys)
    return batch
  }

  /// The digest by which a token is stored.
  package func digest(ofToken text: String) throws -> String { try secrets().key(text) }

  /// The writes that store a token. `entry` has its accessor and cubbyhole already. Below the root, it
  /// also needs `namespaceID` and `cubbyholeMounts`.
  package func migratedRecords(of entry: TokenEntry) throws -> [WriteBatch.Write] {
    guard NamespaceID(suffixOf: entry.accessor) == entry.namespaceID else {
      throw EngineError.invalid("the accessor of a token from \(entry.path) does not end in the ID of its namespace")
    }
    var entry = entry
    if !entry.namespaceID.isRoot { entry.policies.removeAll { $0 == "root" } }
    // Vault never gives an orphan an entity unintentionally.
    entry.keepsEntity = !entry.entityID.isEmpty
    return creation(entry, try secrets())
  }
}
