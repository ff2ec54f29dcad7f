internal import AWSClient
internal import AWSSignature
internal import EngineAPI
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory
internal import StorageAPI

private enum Fields {
  static let accessKey = Field.string(
    "access_key", "The ID of the access key that the engine uses. Empty for the server's own credentials.")
  static let secretKey = Field.string("secret_key", "The secret part of the access key.", secret: true)
  static let region = Field.string("region", "The region. Default: us-east-1.")
  static let usersEndpoint = Field.string("iam_endpoint", "Another URL for IAM.").asFreeText
  static let tokensEndpoint = Field.string("sts_endpoint", "Another URL for STS.").asFreeText
  static let tokensRegion = Field.string("sts_region", "The region of STS. Default: region.")
  static let fallbackEndpoints = Field.commaStrings(
    "sts_fallback_endpoints", "Further URLs for STS, which are asked in turn while it is unavailable.")
  static let fallbackRegions = Field.commaStrings("sts_fallback_regions", "The regions of these URLs.")
  static let maxRetries = Field.int(
    "max_retries", "How often a failed request to AWS is repeated, at most 10 times. -1 for twice.")
  static let usernameTemplate = Field.string(
    "username_template", "The names of new IAM users, with {{.DisplayName}} and {{.PolicyName}}."
  ).asFreeText
  static let lease = Field.duration("lease", "The initial duration of the leases of IAM users.")
  static let leaseMax = Field.duration("lease_max", "Their maximum duration, including renewals.")

  static let refused: [FieldDescription] =
    OwnCredentialSettings.fields + [.refused("role_arn", .string, because: OwnCredentialSettings.noFederation)]
}

extension AWSMount {
  static let configurationRoutes: [Route<AWSMount>] = [
    Route(
      "config/root",
      fields: [
        Fields.accessKey.description, Fields.secretKey.description, Fields.region.description,
        Fields.usersEndpoint.description, Fields.tokensEndpoint.description, Fields.tokensRegion.description,
        Fields.maxRetries.description, Fields.usernameTemplate.description, Fields.fallbackEndpoints.description,
        Fields.fallbackRegions.description,
      ] + Fields.refused, summary: "The credentials of the engine",
      help: "A write changes only the fields that it contains, and username_template.",
      [
        .read: { mount, _ in try mount.rootConfiguration().map { .data($0.responseFields) } ?? .none },
        .update: { mount, call in
          try mount.storage.transaction { transaction in
            var configuration =
              try transaction.get(RootConfiguration.key).map { try RootConfiguration($0) } ?? RootConfiguration()
            try configuration.update(from: call)
            transaction.put(RootConfiguration.key, configuration.bytes)
          }
          return .none
        },
      ]),
    Route(
      "config/rotate-root", outbound: [.update], summary: "Replace the engine's access key by a new one",
      [.update: { mount, _ in try mount.rotateRoot() }]),
    Route(
      "config/lease", fields: [Fields.lease.description, Fields.leaseMax.description],
      summary: "The durations of the leases of IAM users",
      [
        .read: { mount, _ in
          guard let settings = try mount.leaseSettings() else { return .none }
          return .data([
            "lease": .string(settings.ttl.goDescription), "lease_max": .string(settings.maxTTL.goDescription),
          ])
        },
        .update: { mount, call in
          var settings = LeaseSettings()
          for (field, path) in [(Fields.lease, \LeaseSettings.ttl), (Fields.leaseMax, \LeaseSettings.maxTTL)] {
            guard let value = try call[field] else {
              throw EngineError.invalid("'\(field.name)' is a required parameter")
            }
            settings[keyPath: path] = value
          }
          try mount.storage.put(LeaseSettings.key, settings.bytes)
          return .none
        },
      ]),
  ]

  /// Nil if none is stored.
  func rootConfiguration() throws -> RootConfiguration? {
    try storage.get(RootConfiguration.key).map { try RootConfiguration($0.bytes) }
  }

  func leaseSettings() throws -> LeaseSettings? {
    try storage.get(LeaseSettings.key).map { try LeaseSettings($0.bytes) }
  }

  private func rotateRoot() throws -> Reply {
    do {
      let users = try service(.users)
      guard let old = try rootConfiguration(), old.secretKey != nil else {
        throw EngineError.invalid("the engine has no access key of its own to rotate")
      }
      // Without a name, the new key is for the user that asks.
      let key = try users.newKey([])
      let isCurrent = try storage.transaction { transaction -> Bool in
        guard var current = try transaction.get(RootConfiguration.key).map({ try RootConfiguration($0) }),
          current.accessKeyID == old.accessKeyID
        else { return false }
        current.accessKeyID = key.id
        current.secretKey = key.secret
        transaction.put(RootConfiguration.key, current.bytes)
        return true
      }
      try users.call(
        "DeleteAccessKey", [("AccessKeyId", isCurrent ? old.accessKeyID : key.id)], accepting: "NoSuchEntity")
      return .data(["access_key": .string(isCurrent ? key.id : old.accessKeyID)])
    } catch let error as AccountError { throw error.response }
  }
}

extension RootConfiguration {
  private static let maximumFallbacks = 8

  fileprivate mutating func update(from call: Call) throws(EngineError) {
    if let id = try call[Fields.accessKey], id != accessKeyID { (accessKeyID, secretKey) = (id, nil) }
    if let value = try call[Fields.secretKey] { secretKey = value.isEmpty ? nil : SecretBytes(copying: value.utf8) }
    if accessKeyID.isEmpty != (secretKey == nil) { throw .invalid("access_key and secret_key must be set together") }
    if let value = try call[Fields.region] { region = value }
    if let value = try call[Fields.tokensRegion] { tokensRegion = value }
    if let value = try call[Fields.fallbackRegions] { fallbackRegions = value.filter { !$0.isEmpty } }
    guard ([region, tokensRegion] + fallbackRegions).allSatisfy(AWSPartition.isRegion) else {
      throw .invalid("a region must be like us-east-1")
    }
    if let value = try call[Fields.usersEndpoint] { usersEndpoint = value }
    if let value = try call[Fields.tokensEndpoint] { tokensEndpoint = value }
    if let value = try call[Fields.fallbackEndpoints] { fallbackEndpoints = value.filter { !$0.isEmpty } }
    let endpoints: [(String, [String])] = [
      (Fields.usersEndpoint.name, [usersEndpoint]), (Fields.tokensEndpoint.name, [tokensEndpoint]),
      (Fields.fallbackEndpoints.name, fallbackEndpoints),
    ]
    for (name, urls) in endpoints where !urls.allSatisfy(AWSEndpoint.isValid) {
      throw .invalid("\(name) must be a URL")
    }
    if max(fallbackEndpoints.count, fallbackRegions.count) > Self.maximumFallbacks {
      throw .invalid("STS can have at most \(Self.maximumFallbacks) fallbacks")
    }
    if let value = try call[Fields.maxRetries] { maxRetries = value }
    try details.update(from: call)
    // As in Vault, a write without a template restores the default.
    usernameTemplate = try call[Fields.usernameTemplate] ?? ""
    // Errors in fields and arguments appear only when the template is rendered.
    _ = try username(displayName: "token", role: "role", now: call.now, random: .seeded(1))
  }
}
