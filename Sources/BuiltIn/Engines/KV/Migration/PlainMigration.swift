internal import JSONText
internal import Primitives
package import VaultRecords

extension KV {
  /// Converts the secrets of a Vault's mount of version 1.
  package static func migratePlain(_ folder: VaultFolder, into converted: ConvertedData) throws {
    try folder.forEachObject { name, record in
      try converted.put(PlainSecrets.folder + name, PlainRecord.encode(record))
      converted.count("secrets")
    }
  }
}
