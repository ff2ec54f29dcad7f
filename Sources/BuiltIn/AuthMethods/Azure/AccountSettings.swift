internal import EngineAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives

/// The settings for Vault's own account in Azure and for its requests with it. Coffer needs no account. The settings
/// are stored, because tools compare a read with their write.
struct AccountSettings: Record {
  private static let help: String = "Has no effect."

  private var retries: Int64 = 3
  private var retryDelay: TimeSpan = .seconds(4)
  private var maxRetryDelay: TimeSpan = .seconds(60)
  private var passwordTTL: TimeSpan = .seconds(15_768_000)
  private var credentials: OwnCredentialSettings = OwnCredentialSettings()

  static let schema: RecordSchema<Self> = RecordSchema("the account", durations: .seconds) { account in
    account.include(\.credentials)
    // As in Vault, a write without a retry setting or the password's TTL resets it.
    account.field(\.retries, "max_retries", help).resetIfMissing()
    for (name, path) in [("retry_delay", \Self.retryDelay), ("max_retry_delay", \Self.maxRetryDelay)] {
      account.field(path, name, help).resetIfMissing().shown(.never)
        .stored(encode: { .int($0.nanoseconds) }, decode: { $0.int64Value.map(TimeSpan.init(nanoseconds:)) })
      // Vault returns nanoseconds, which a client must not write back.
      account.show(name) { .int($0[keyPath: path].nanoseconds) }
    }
    account.field(\.passwordTTL, "root_password_ttl", help).resetIfMissing()
  }
}
