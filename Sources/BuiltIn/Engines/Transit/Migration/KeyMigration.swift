package import EngineAPI
internal import Primitives
internal import SecretMemory
internal import StorageAPI

extension Transit {
  /// Why the key in the JSON of a backup cannot be used here. Nil if it can.
  package static func obstacle(inBackup backup: [UInt8]) throws -> String? {
    do { _ = try BackupCodec.decode(backup) } catch let error as BackupCodec.Malformed { return error.reason }
    return nil
  }

  /// The paths of a mount's HMAC keys that may be XChaCha20 keys of OpenBao. A conversion can have stored these
  /// as HMAC keys, because the two types have the same number. Such a key still has the two secrets of a cipher.
  package static func misreadKeys(in storage: StorageView) throws -> [String] {
    try storage.list(TransitMount.folder).filter { name in
      guard let stored = try storage.get(TransitMount.folder + name) else { return false }
      let record = try KeyRecordCodec.decode(stored.bytes)
      guard record.type == .hmac, let restored = record.restoration?.version else { return false }
      return record.versions.contains { number, version in
        guard number <= restored, version.hasHMACKey, case .secret(let key) = version.material else { return false }
        return key.count == 32 && key != version.hmacKey
      }
    }.map { "keys/" + $0 }
  }
}
