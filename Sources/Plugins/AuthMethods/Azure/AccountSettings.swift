internal import EngineAPI
internal import ManagedAccounts
internal import Primitives

/// The settings for Vault's own account in Azure and for its requests with it. Coffer needs no account. The settings
/// are stored, because tools compare a read with their write.
struct AccountSettings: Record {
  private static let help: String = "Has no effect."

  private var retries: Int64 = 3
  /// Vault returns the delays in nanoseconds.
  private var retryDelay: Int64 = TimeSpan.seconds(4).nanoseconds
  private var maxRetryDelay: Int64 = TimeSpan.seconds(60).nanoseconds
  private var passwordTTL: TimeSpan = .seconds(15_768_000)
  private var credentials: OwnCredentialSettings = OwnCredentialSettings()

  static let schema: RecordSchema<Self> = RecordSchema("the account", durations: .seconds) { account in
    account.include(\.credentials)
    // As in Vault, a write without a retry setting or the password's TTL resets it.
    account.field(\.retries, "max_retries", help).resetIfMissing()
    account.field(\.retryDelay, Field.duration("retry_delay", help)) { $0.nanoseconds }.resetIfMissing()
    account.field(\.maxRetryDelay, Field.duration("max_retry_delay", help)) { $0.nanoseconds }.resetIfMissing()
    account.field(\.passwordTTL, "root_password_ttl", help).resetIfMissing()
  }
}
