internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// The settings of a mount.
struct CertConfiguration {
  private static let disableBinding = Field.bool(
    "disable_binding", "Renew tokens also without the certificate that was used to log in.")
  private static let enableAliasMetadata = Field.bool(
    "enable_identity_alias_metadata", "Store the metadata of logins with the alias, so that policies can use it.")
  private static let enableMetadataOnFailures = Field.bool(
    "enable_metadata_on_failures", "Include the certificate's metadata in the responses to failed logins.")
  private static let ocspCacheSize = Field.int(
    "ocsp_cache_size", "The maximum number of OCSP responses in memory for each role. 100 by default.")
  private static let roleCacheSize = Field.int(
    "role_cache_size", "For compatibility. Coffer chooses the size of its cache itself.")

  static let fields = [
    disableBinding.description, enableAliasMetadata.description, enableMetadataOnFailures.description,
    ocspCacheSize.description, roleCacheSize.description,
  ]

  private(set) var disablesBinding = false
  private(set) var storesAliasMetadata = false
  private(set) var showsMetadataOnFailures = false
  /// 0 if it was never written.
  private var ocspCacheSize: Int64 = 0
  private var roleCacheSize: Int64 = 0

  var ocspCacheCapacity: Int { ocspCacheSize == 0 ? 100 : Int(clamping: ocspCacheSize) }

  /// - Parameter record: nil if nothing was written yet.
  init(_ record: [UInt8]?) throws(StoreError) {
    guard let record else { return }
    guard let object = try? JSONParser.parse(record, limits: .unlimited).objectValue else {
      throw .damaged("the configuration of client certificates cannot be read: write it again or restore a snapshot")
    }
    disablesBinding = object[Self.disableBinding.name] == true
    storesAliasMetadata = object[Self.enableAliasMetadata.name] == true
    showsMetadataOnFailures = object[Self.enableMetadataOnFailures.name] == true
    ocspCacheSize = object[Self.ocspCacheSize.name]?.int64Value ?? 0
    roleCacheSize = object[Self.roleCacheSize.name]?.int64Value ?? 0
  }

  /// Both the stored record and the response to a read.
  var object: JSONObject {
    [
      Self.disableBinding.name: .bool(disablesBinding), Self.enableAliasMetadata.name: .bool(storesAliasMetadata),
      Self.enableMetadataOnFailures.name: .bool(showsMetadataOnFailures), Self.ocspCacheSize.name: .int(ocspCacheSize),
      Self.roleCacheSize.name: .int(roleCacheSize),
    ]
  }

  mutating func update(from call: Call) throws(EngineError) {
    if let value = try call[Self.disableBinding] { disablesBinding = value }
    if let value = try call[Self.enableAliasMetadata] { storesAliasMetadata = value }
    if let value = try call[Self.enableMetadataOnFailures] { showsMetadataOnFailures = value }
    if let value = try call[Self.ocspCacheSize] {
      guard (2...100_000).contains(value) else {
        throw .invalid("invalid ocsp cache size, must be >= 2 and <= 100000")
      }
      ocspCacheSize = value
    }
    if let value = try call[Self.roleCacheSize] {
      guard (-1...100_000).contains(value) else {
        throw .invalid("invalid role cache size, must be <= 100000 or -1 to disable role caching")
      }
      roleCacheSize = value
    }
  }
}

extension CertMethod {
  func configuration() throws -> CertConfiguration {
    try CertConfiguration(try storage.get(Self.configurationKey)?.bytes)
  }

  func writeConfiguration(_ call: Call) throws -> Reply {
    try storage.transaction { transaction in
      var configuration = try CertConfiguration(try transaction.get(Self.configurationKey))
      try configuration.update(from: call)
      transaction.put(Self.configurationKey, JSONText(configuration.object).bytes)
    }
    return .none
  }
}
