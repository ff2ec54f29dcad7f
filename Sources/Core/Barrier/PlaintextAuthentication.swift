internal import Cryptography
package import Primitives
package import SecretMemory
package import StorageAPI

/// Protects the unencrypted (plaintext) records, which a node has to read while it is sealed, against tampering.
///
/// Each write of such a record also updates a copy in the keyring, which only the root key opens. After unsealing, the
/// node compares the stored records with these copies, and undoes changes that were made without the root key.
extension Barrier {
  /// Whether the keyring has copies of the plaintext records. False for its version 1, until that is upgraded.
  package var authenticatesPlaintext: Bool { get throws(StoreError) { try current().keyring.plaintext != nil } }

  /// Copies the plaintext records, as they are after `batch`, into the keyring, so that later tampering is noticed.
  package func beginAuthenticating(alongside batch: WriteBatch) throws(StoreError) {
    var batch = batch
    var records: StringMap<[UInt8]> = [:]
    for key in try plaintextKeys() where !key.hasSuffix("/") {
      guard let stored = try store.get(key) else { continue }
      records[key] = stored.bytes
      batch.preconditions.append(.unchanged(key: key, since: stored.index))
    }
    try changeKeyring(alongside: batch) { $0.keyring.plaintext = $0.keyring.plaintext ?? records }
  }

  /// Returns a plaintext record as a holder of the root key wrote it, from its copy in the keyring. If the keyring has
  /// no copies yet, returns the stored value unverified.
  package func authenticPlaintext(_ key: String) throws(StoreError) -> [UInt8]? {
    guard let records = try current().keyring.plaintext else { return try store.get(key)?.bytes }
    return records[key]
  }

  /// Resets the plaintext records to their copies in the keyring, which undoes every change, addition and removal made
  /// without the root key.
  /// - Returns: the storage keys of the repaired records.
  package func repairPlaintext() throws(StoreError) -> [String] {
    let open = try current()
    guard let records = open.keyring.plaintext else { return [] }
    var batch = WriteBatch(preconditions: [.unchanged(key: BarrierKey.keyring, since: open.keyringIndex)])
    var keys: [String] = []
    for key in StringSet(try plaintextKeys() + records.keys).sorted() {
      if key.hasSuffix("/") {
        batch.writes.append(.deletePrefix(key))
      } else {
        if try store.get(key)?.bytes == records[key] { continue }
        batch.writes.append(records[key].map { .put(key: key, value: $0) } ?? .delete(key: key))
      }
      keys.append(key)
    }
    if !keys.isEmpty { _ = try store.commit(batch) }
    return keys
  }

  private func plaintextKeys() throws(StoreError) -> [String] {
    try store.list(SealedBarrier.unsealedPrefix, after: nil, limit: .max).filter { !$0.isEmpty }.map {
      SealedBarrier.unsealedPrefix + $0
    }
  }
}

extension SealedBarrier {
  package static func authenticatesPlaintext(keyring: [UInt8]) -> Bool { keyring.first == Keyring.version }

  /// Returns a snapshot's encrypted keyring with its copy of one plaintext record updated, for a restore that replaces
  /// that record.
  package static func keyring(
    _ sealed: [UInt8], noting write: WriteBatch.Write, rootKey: SecretBytes, random: RandomSource
  ) throws -> [UInt8] {
    var keyring = try Keyring(sealed: sealed, root: rootKey)
    keyring.note([write])
    return try keyring.sealed(with: rootKey, random: random)
  }
}

extension Keyring {
  mutating func note(_ writes: [WriteBatch.Write]) {
    for write in writes {
      guard let key = BarrierKey.plaintextKey(of: write) else { continue }
      if case .put(_, let value) = write { plaintext?[key] = value } else { plaintext?[key] = nil }
    }
  }
}
