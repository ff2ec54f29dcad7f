internal import EngineAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives

/// The settings for Vault's own account in Azure and for its requests with it. Coffer needs no account. The settings
/// are stored, because tools compare a read with their write.
struct AccountSettings: Sendable {
  private static let help = "Has no effect."
  private static let retries = Field.int("max_retries", help)
  private static let retryDelay = Field.duration("retry_delay", help)
  private static let maxRetryDelay = Field.duration("max_retry_delay", help)
  private static let passwordTTL = Field.duration("root_password_ttl", help)

  static let fields: [FieldDescription] =
    [retries.description, retryDelay.description, maxRetryDelay.description, passwordTTL.description]
    + OwnCredentialSettings.fields

  /// Vault returns the delays in nanoseconds.
  private static let defaults: JSONObject = [
    "max_retries": 3, "max_retry_delay": 60_000_000_000, "retry_delay": 4_000_000_000, "root_password_ttl": 15_768_000,
  ]

  private var values = Self.defaults
  private var credentials: OwnCredentialSettings

  /// - Parameter record: a stored result of `added(to:)`.
  init(_ record: JSONValue = .null) {
    credentials = OwnCredentialSettings(record)
    for name in values.names { values[name] = record[name] ?? values[name] }
  }

  /// As in Vault, a write without a retry setting or the password's TTL resets it.
  mutating func update(from call: Call) throws(EngineError) {
    try credentials.update(from: call)
    values = Self.defaults
    if let value = try call[Self.retries] { values[Self.retries.name] = .int(value) }
    if let value = try call[Self.passwordTTL] { values[Self.passwordTTL.name] = .int(value.seconds) }
    for field in [Self.retryDelay, Self.maxRetryDelay] {
      if let value = try call[field] { values[field.name] = .int(value.nanoseconds) }
    }
  }

  /// A response or a record with these settings.
  func added(to object: JSONObject) -> JSONObject {
    credentials.added(to: JSONObject(members: object.members + values.members))
  }
}
