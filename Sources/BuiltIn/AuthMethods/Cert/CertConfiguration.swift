internal import EngineAPI
internal import Primitives

/// The settings of a mount.
struct CertConfiguration: Record {
  private(set) var disablesBinding = false
  private(set) var storesAliasMetadata = false
  private(set) var showsMetadataOnFailures = false
  /// 0 if it was never written.
  private var ocspCacheSize: Int64 = 0
  private var roleCacheSize: Int64 = 0

  var ocspCacheCapacity: Int { ocspCacheSize == 0 ? 100 : Int(clamping: ocspCacheSize) }

  static let schema: RecordSchema<CertConfiguration> = RecordSchema("the configuration") { config in
    config.field(
      \.disablesBinding, "disable_binding", "Renew tokens also without the certificate that was used to log in.")
    config.field(
      \.storesAliasMetadata, "enable_identity_alias_metadata",
      "Store the metadata of logins with the alias, so that policies can use it.")
    config.field(
      \.showsMetadataOnFailures, "enable_metadata_on_failures",
      "Include the certificate's metadata in the responses to failed logins.")
    config.field(
      \.ocspCacheSize, "ocsp_cache_size",
      "The maximum number of OCSP responses in memory for each role. 100 by default."
    ).within(2...100_000, "invalid ocsp cache size, must be >= 2 and <= 100000")
    config.field(\.roleCacheSize, "role_cache_size", "For compatibility. Coffer chooses the size of its cache itself.")
      .within(-1...100_000, "invalid role cache size, must be <= 100000 or -1 to disable role caching")
  }
}
