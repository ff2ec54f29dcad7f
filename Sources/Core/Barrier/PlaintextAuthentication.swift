internal import Cryptography
package import Primitives
package import SecretMemory
package import StorageAPI

/// A sealed node reads some records, so they are not encrypted. Each write of one also changes its copy in the keyring,
/// which only the root key opens.
extension Barrier {
  /// False for the data of earlier releases.
  package var authenticatesPlaintext: Bool { get throws(StoreError) { try current().keyring.plaintext != nil } }

  /// Takes the records as they are after `batch`. Earlier releases cannot unseal afterwards.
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

  /// The value that a holder of the root key has written, as far as that is known.
  package func authenticPlaintext(_ key: String) throws(StoreError) -> [UInt8]? {
    guard let records = try current().keyring.plaintext else { return try store.get(key)?.bytes }
    return records[key]
  }

  /// Undoes what others have changed, added or removed.
  /// - Returns: the keys of those records.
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

  /// The keyring of a snapshot in which a plaintext record is replaced.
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
