internal import AWSClient
internal import AWSSignature
internal import EngineAPI
internal import JSONText
internal import ManagedAccounts
internal import NameTemplates
internal import Primitives
internal import SecretMemory

/// The stored access key of the engine, and the services that it uses.
struct RootConfiguration: Record {
  private static let maximumFallbacks = 8
  private static let defaultTemplate =
    #"{{printf "coffer-%s-%s" .DisplayName .PolicyName | truncate 32}}-{{unix_time}}-{{random 16}}"#

  /// Without a key, the engine uses the server's own credentials.
  var accessKeyID = ""
  var secretKey: SecretBytes?
  var region = ""
  /// Empty for AWS.
  var usersEndpoint = ""
  var tokensEndpoint = ""
  var tokensRegion = ""
  /// Where STS is asked next if it is unavailable. Elements with the same index belong together.
  var fallbackEndpoints: [String] = []
  var fallbackRegions: [String] = []
  var maxRetries: Int64 = -1
  var details = OwnCredentialSettings()
  /// Empty for `defaultTemplate`.
  var usernameTemplate = ""
  /// When a rotation last replaced the key. Nil if none is recorded.
  var lastRotation: Timestamp?

  static let schema: RecordSchema<Self> = RecordSchema("config/root") { config in
    let accessKey: Field<String> = .string(
      "access_key", "The ID of the access key that the engine uses. Empty for the server's own credentials.")
    config.rule { config, call in
      if let id = try call[accessKey], id != config.accessKeyID { config.secretKey = nil }
    }
    config.field(\.accessKeyID, accessKey)
    config.field(\.secretKey, "secret_key", "The secret part of the access key.").nilIfEmpty()
    config.field(\.region, "region", "The region. Default: us-east-1.")
    config.field(\.usersEndpoint, "iam_endpoint", "Another URL for IAM.")
      .freeText().checked("iam_endpoint must be a URL", AWSEndpoint.isValid)
    config.field(\.tokensEndpoint, "sts_endpoint", "Another URL for STS.")
      .freeText().checked("sts_endpoint must be a URL", AWSEndpoint.isValid)
    config.field(\.tokensRegion, "sts_region", "The region of STS. Default: region.")
    config.field(
      \.fallbackEndpoints, "sts_fallback_endpoints",
      "Further URLs for STS, which are asked in turn while it is unavailable."
    ).withoutEmptyItems().checked("sts_fallback_endpoints must be a URL") { $0.allSatisfy(AWSEndpoint.isValid) }
    config.field(\.fallbackRegions, "sts_fallback_regions", "The regions of these URLs.").withoutEmptyItems()
    config.field(
      \.maxRetries, "max_retries", "How often a failed request to AWS is repeated, at most 10 times. -1 for twice.")
    // As in Vault, a write without a template restores the default.
    config.field(
      \.usernameTemplate, "username_template",
      "The names of new IAM users, with {{.DisplayName}} and {{.PolicyName}}. A write that omits it resets it."
    ).freeText().resetIfMissing().shown { .string($0.isEmpty ? defaultTemplate : $0) }
    config.include(\.details)
    config.state(\.lastRotation, "last_rotation").stored(.unlessDefault)
    config.refuse("role_arn", .string, because: OwnCredentialSettings.noFederation, shown: "")
    config.rule { config, call in try config.check(now: call.now) }
  }

  private func check(now: Timestamp) throws(EngineError) {
    if accessKeyID.isEmpty != (secretKey == nil) { throw .invalid("access_key and secret_key must be set together") }
    guard ([region, tokensRegion] + fallbackRegions).allSatisfy(AWSPartition.isRegion) else {
      throw .invalid("a region must be like us-east-1")
    }
    if max(fallbackEndpoints.count, fallbackRegions.count) > Self.maximumFallbacks {
      throw .invalid("STS can have at most \(Self.maximumFallbacks) fallbacks")
    }
    // Errors in fields and arguments appear only when the template is rendered.
    _ = try username(displayName: "token", role: "role", now: now, random: .seeded(1))
  }

  func username(displayName: String, role: String, now: Timestamp, random: RandomSource) throws(EngineError) -> String {
    do throws(NameTemplateError) {
      return try NameTemplate(usernameTemplate.isEmpty ? Self.defaultTemplate : usernameTemplate).render(
        ["DisplayName": Self.sanitized(displayName), "PolicyName": Self.sanitized(role), "Type": "IAM"], now: now,
        random: random)
    } catch { throw .invalid("invalid username_template: \(error.reason)") }
  }

  /// IAM allows letters, digits and a few signs.
  static func sanitized(_ name: String) -> String {
    String(
      decoding: name.utf8.map { byte -> UInt8 in
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
          UInt8(ascii: "0")...UInt8(ascii: "9"):
          byte
        default: "+=,.@_-".utf8.contains(byte) ? byte : UInt8(ascii: "_")
        }
      }, as: UTF8.self)
  }
}

/// The durations of the leases of IAM users. Zero for the mount's.
struct AWSLeaseSettings: Record {
  var ttl = TimeSpan.zero
  var maxTTL = TimeSpan.zero

  static let schema: RecordSchema<Self> = RecordSchema("config/lease", durations: .seconds) { settings in
    /// A write must contain the field, but it can be zero.
    func duration(_ path: WritableKeyPath<Self, TimeSpan>, _ field: Field<TimeSpan>) {
      settings.field(path, field).shown { .string($0.goDescription) }
      settings.rule { _, call in
        if try call[field] == nil { throw EngineError.invalid("'\(field.name)' is a required parameter") }
      }
    }
    duration(\.ttl, .duration("lease", "The initial duration of the leases of IAM users."))
    duration(\.maxTTL, .duration("lease_max", "Their maximum duration, including renewals."))
  }
}
