internal import AWSClient
internal import AWSSignature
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
  static let defaultRegion = "us-east-1"
  private static let standardTemplate =
    #"{{printf "coffer-%s-%s" .DisplayName .PolicyName | truncate 32}}-{{unix_time}}-{{random 16}}"#

  var accessKeyID = ""
  var secretKey: SecretBytes?
  var region = ""
  /// Empty for AWS.
  var usersEndpoint = ""
  var tokensEndpoint = ""
  var tokensRegion = ""
  var maxRetries: Int64 = -1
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
    [
      "access_key": .string(accessKeyID), "iam_endpoint": .string(usersEndpoint), "max_retries": .int(maxRetries),
      "region": .string(region), "sts_endpoint": .string(tokensEndpoint), "sts_region": .string(tokensRegion),
      "username_template": .string(usernameTemplate),
    ]
  }

  var bytes: [UInt8] {
    var record = responseFields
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

extension AWSMount {
  /// - Throws: `AccountError` if there is no access key.
  func service(_ kind: QueryService.Kind) throws -> QueryService {
    guard let configuration = try storage.get(RootConfiguration.key).map({ try RootConfiguration($0.bytes) }),
      let secretKey = configuration.secretKey
    else { throw AccountError("the engine has no access key: write config/root", isUnavailable: true) }
    let isUsers = kind == .users
    let standard = configuration.region.isEmpty ? RootConfiguration.defaultRegion : configuration.region
    let region = isUsers || configuration.tokensRegion.isEmpty ? standard : configuration.tokensRegion
    let endpoint = isUsers ? configuration.usersEndpoint : configuration.tokensEndpoint
    // IAM has one endpoint for all regions but those of China, and wants signatures for its own region.
    let signingRegion = isUsers && !region.hasPrefix("cn-") ? RootConfiguration.defaultRegion : region
    let keys = AWSKeys(accessKeyID: configuration.accessKeyID, secretKey: secretKey)
    return QueryService(
      kind,
      AWSService(
        kind.rawValue, region: signingRegion, endpoint: endpoint.isEmpty ? address(kind.rawValue, region) : endpoint,
        credentials: FixedCredentials(keys), http: context.http, clock: context.clock))
  }
}
