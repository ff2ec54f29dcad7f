internal import EngineAPI
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory
internal import StorageAPI

private enum Fields {
  static let accessKey = Field.string("access_key", "The ID of the access key that the engine uses.", required: true)
  static let secretKey = Field.string("secret_key", "The secret part of the access key.", required: true, secret: true)
  static let region = Field.string("region", "The region. Default: us-east-1.")
  static let usersEndpoint = Field.string("iam_endpoint", "Another URL for IAM.").asFreeText
  static let tokensEndpoint = Field.string("sts_endpoint", "Another URL for STS.").asFreeText
  static let tokensRegion = Field.string("sts_region", "The region of STS. Default: region.")
  static let maxRetries = Field.int("max_retries", "Has no effect.")
  static let usernameTemplate = Field.string(
    "username_template", "The names of new IAM users, with {{.DisplayName}} and {{.PolicyName}}."
  ).asFreeText
  static let lease = Field.duration("lease", "The initial duration of the leases of IAM users.")
  static let leaseMax = Field.duration("lease_max", "Their maximum duration, including renewals.")

  static let refused: [FieldDescription] = [
    .refused("identity_token_audience", .string, because: "the server has no workload identity federation"),
    .refused("role_arn", .string, because: "the server has no workload identity federation"),
    .refused("rotation_period", .duration, because: "nothing rotates the credentials by a schedule"),
    .refused("rotation_schedule", .string, because: "nothing rotates the credentials by a schedule"),
  ]
}

extension AWSMount {
  static let configurationRoutes: [Route<AWSMount>] = [
    Route(
      "config/root",
      fields: [
        Fields.accessKey.description, Fields.secretKey.description, Fields.region.description,
        Fields.usersEndpoint.description, Fields.tokensEndpoint.description, Fields.tokensRegion.description,
        Fields.maxRetries.description, Fields.usernameTemplate.description,
      ] + Fields.refused, summary: "The access key of the engine",
      help: "A write replaces all settings. Credentials of the machine or pod are not supported.",
      [
        .read: { mount, _ in try mount.rootConfiguration().map { .data($0.responseFields) } ?? .none },
        .update: { mount, call in
          try mount.storage.put(RootConfiguration.key, try mount.rootConfiguration(call).bytes)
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

  private func rootConfiguration(_ call: Call) throws(EngineError) -> RootConfiguration {
    var configuration = RootConfiguration()
    configuration.accessKeyID = try call[Fields.accessKey] ?? ""
    let secret = try call[Fields.secretKey] ?? ""
    if configuration.accessKeyID.isEmpty || secret.isEmpty {
      throw .invalid("access_key and secret_key are required")
    }
    configuration.secretKey = SecretBytes(copying: secret.utf8)
    configuration.region = try call[Fields.region] ?? ""
    configuration.usersEndpoint = try Self.endpoint(call, Fields.usersEndpoint)
    configuration.tokensEndpoint = try Self.endpoint(call, Fields.tokensEndpoint)
    configuration.tokensRegion = try call[Fields.tokensRegion] ?? ""
    for region in [configuration.region, configuration.tokensRegion] {
      guard region.utf8.allSatisfy({ (0x61...0x7A).contains($0) || (0x30...0x39).contains($0) || $0 == 0x2D }) else {
        throw .invalid("a region must be like us-east-1")
      }
    }
    configuration.maxRetries = try call[Fields.maxRetries] ?? -1
    configuration.usernameTemplate = try call[Fields.usernameTemplate] ?? ""
    // Errors in fields and arguments appear only when the template is rendered.
    _ = try configuration.username(displayName: "token", role: "role", now: call.now, random: .seeded(1))
    return configuration
  }

  private static func endpoint(_ call: Call, _ field: Field<String>) throws(EngineError) -> String {
    let url = try call[field] ?? ""
    let isValid =
      url.isEmpty
      || (url.hasPrefix("https://") || url.hasPrefix("http://"))
        && url.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && !"?#@".utf8.contains($0) }
    if !isValid { throw .invalid("\(field.name) must be a URL") }
    return url
  }

  private func rotateRoot() throws -> Reply {
    do {
      let users = try service(.users)
      guard let old = try rootConfiguration() else { return .none }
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
