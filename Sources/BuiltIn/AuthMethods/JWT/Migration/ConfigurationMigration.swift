package import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI
package import VaultRecords

extension JWT {
  /// Converts the configuration of a Vault's mount. A write by the API would ask the provider for its keys, which a
  /// conversion must not need.
  package static func migrateConfiguration(
    _ folder: VaultFolder, context: MountContext, into converted: ConvertedData
  ) throws {
    guard var record = try folder.json("config") else { return }
    // Vault writes empty lists as null.
    let defaults = JWTConfiguration().storedFields
    for member in defaults.members where record[member.name]?.isNull ?? true { record[member.name] = member.value }
    let configuration = try JWTConfiguration(storedFields: record)
    if configuration.dialect == nil, let provider = record["provider_config"]?["provider"]?.stringValue {
      converted.note(
        "provider_config was left out: \(provider) is not supported. Roles that need its groups or claims admit nobody")
    }
    try converted.put(JWTMethod.configurationKey, configuration.encoded)
    converted.count("configurations")
  }
}
