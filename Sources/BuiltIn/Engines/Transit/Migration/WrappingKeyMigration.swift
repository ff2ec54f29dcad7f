internal import Cryptography
internal import Primitives
internal import SecretMemory
package import VaultRecords

extension Transit {
  /// Keeps the wrapping key of a Vault's mount, so that keys that were wrapped with it can still be imported.
  /// - Parameter backup: the JSON of a backup of that key.
  package static func migrateWrappingKey(_ backup: [UInt8], into converted: ConvertedData) throws {
    guard let record = try? BackupCodec.decode(backup).record,
      let key = try record.versions[record.latest]?.material.asymmetricKey(),
      key.kind == .rsa(bits: TransitMount.wrappingKeyBits), key.hasPrivatePart
    else { throw VaultDataError.damaged("the wrapping key of a mount of type transit is damaged") }
    try converted.put(TransitMount.wrappingKeyName, try key.pkcs8().withBytes { Array($0) })
  }
}
