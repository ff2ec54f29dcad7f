internal import EngineAPI
internal import JSONText
internal import ManagedAccounts
internal import NameTemplates
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// The stored access key of the engine, and the services that it uses.
struct RootConfiguration: Sendable {
  static let key = "config/root"
  private static let standardTemplate =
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
  /// Empty for `standardTemplate`.
  var usernameTemplate = ""

  init() {}

  func username(displayName: String, role: String, now: Timestamp, random: RandomSource) throws(EngineError) -> String {
    do throws(TemplateError) {
      return try NameTemplate(usernameTemplate.isEmpty ? Self.standardTemplate : usernameTemplate).render(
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

  var responseFields: JSONObject {
    details.added(to: [
      "access_key": .string(accessKeyID), "iam_endpoint": .string(usersEndpoint), "max_retries": .int(maxRetries),
      "region": .string(region), "sts_endpoint": .string(tokensEndpoint), "sts_region": .string(tokensRegion),
      "role_arn": "", "sts_fallback_endpoints": .strings(fallbackEndpoints),
      "sts_fallback_regions": .strings(fallbackRegions),
      "username_template": .string(usernameTemplate.isEmpty ? Self.standardTemplate : usernameTemplate),
    ])
  }

  var bytes: [UInt8] {
    var record = responseFields
    record["username_template"] = .string(usernameTemplate)
    if let secretKey { record["secret_key"] = .string(secretKey.withBytes { String(decoding: $0, as: UTF8.self) }) }
    return JSONText(record).bytes
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = (try? JSONText(trusted: bytes).parsed())?.objectValue else {
      throw StoreError.damaged("config/root cannot be read: write it again or restore a snapshot")
    }
    func text(_ name: String) -> String { record[name]?.stringValue ?? "" }
    accessKeyID = text("access_key")
    secretKey = record["secret_key"]?.stringValue.map { SecretBytes(copying: $0.utf8) }
    region = text("region")
    usersEndpoint = text("iam_endpoint")
    tokensEndpoint = text("sts_endpoint")
    tokensRegion = text("sts_region")
    fallbackEndpoints = record["sts_fallback_endpoints"]?.arrayValue?.compactMap(\.stringValue) ?? []
    fallbackRegions = record["sts_fallback_regions"]?.arrayValue?.compactMap(\.stringValue) ?? []
    details = OwnCredentialSettings(.object(record))
    maxRetries = record["max_retries"]?.int64Value ?? -1
    usernameTemplate = text("username_template")
  }
}

/// The durations of the leases of IAM users. Zero for the mount's.
struct LeaseSettings: Sendable {
  static let key = "config/lease"
  var ttl = TimeSpan.zero
  var maxTTL = TimeSpan.zero

  init() {}

  var bytes: [UInt8] { JSONText(["lease": .int(ttl.seconds), "lease_max": .int(maxTTL.seconds)] as JSONObject).bytes }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = (try? JSONText(trusted: bytes).parsed())?.objectValue else {
      throw StoreError.damaged("config/lease cannot be read: write it again or restore a snapshot")
    }
    ttl = .seconds(record["lease"]?.int64Value ?? 0)
    maxTTL = .seconds(record["lease_max"]?.int64Value ?? 0)
  }
}
