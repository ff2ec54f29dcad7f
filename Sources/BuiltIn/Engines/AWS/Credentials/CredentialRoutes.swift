internal import EngineAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import XMLText

extension AWSMount {
  static let name = Field.string("name", "The role's name.")

  private enum Fields {
    static let role = Field.string("role_arn", "One of the role's ARNs, if it has several.")
    static let ttl = Field.duration(
      "ttl",
      """
      How long temporary credentials last: one hour by default, and at most the role's `max_sts_ttl`, or else the \
      mount's maximum. For an IAM user, it can shorten the first lease.
      """)
    static let session = Field.string("role_session_name", "The name of the session in logs of AWS.")
    static let code = Field.string("mfa_code", "The current code of the device in mfa_serial_number.", secret: true)
  }

  static let credentialRoutes: [Route<AWSMount>] = [
    issuing("creds/{name}", or: "sts/{name}", prefersUser: true),
    issuing("sts/{name}", or: "creds/{name}", prefersUser: false),
  ]

  private static func issuing(_ pattern: RoutePattern, or other: RoutePattern, prefersUser: Bool) -> Route<AWSMount> {
    Route(
      pattern, otherNames: [other], traits: .issuesCredentials, outbound: [.read, .update],
      fields: [
        name.description, Fields.role.description, Fields.ttl.description, Fields.session.description,
        Fields.code.description,
      ], summary: "Issue credentials for AWS, with a lease",
      [
        .read: { mount, call in try mount.issue(call, prefersUser) },
        .update: { mount, call in try mount.issue(call, prefersUser) },
      ])
  }

  private func issue(_ call: Call, _ prefersUser: Bool) throws -> Reply {
    let name = call.capture(Self.name.name)
    guard let role = try roles[name].get() else { throw EngineError.invalid("Role \"\(name)\" not found") }
    do {
      // AWS takes no code for new users and federation tokens, so it checks the code in a request of its own.
      if !role.mfaDevice.isEmpty, role.type != .assumedRole, role.type != .sessionToken {
        try service(.tokens).call("GetSessionToken", [("DurationSeconds", "900")] + secondFactor(role, call))
      }
      let issuesUser = role.type == .user || role.type == .userOrFederationToken && prefersUser
      guard issuesUser else { return try temporaryCredentials(name, role, call) }
      // Clients of Vault can send any ttl for a user, even an invalid one.
      return try createUser(name, role, call, ttl: (try? call[Fields.ttl]) ?? .zero)
    } catch let error as AccountError { throw error.response }
  }

  private func secondFactor(_ role: AWSRoleRecord, _ call: Call) throws(EngineError) -> QueryService.Parameters {
    if role.mfaDevice.isEmpty { return [] }
    guard let code = try call[Fields.code], !code.isEmpty else {
      throw .invalid("mfa_code is required, because the role has an mfa_serial_number")
    }
    return [("SerialNumber", role.mfaDevice), ("TokenCode", code)]
  }

  static let temporaryKind = "sts"
  private static let defaultTTL = TimeSpan.hours(1)
  /// STS refuses shorter times.
  private static let minTTL: TimeSpan = .minutes(15)

  private func temporaryCredentials(_ name: String, _ role: AWSRoleRecord, _ call: Call) throws -> Reply {
    var ttl = try call[Fields.ttl] ?? .zero
    if ttl == .zero { ttl = role.defaultTTL > .zero ? role.defaultTTL : Self.defaultTTL }
    // Nothing can revoke these credentials, so the end of a shorter lease would not end them.
    ttl = min(ttl, role.maxTTL > .zero ? role.maxTTL : max(context.settings().maxTTL, Self.minTTL))
    let time: QueryService.Parameters = [("DurationSeconds", String(ttl.seconds))]
    var session = RootConfiguration.sanitized(try call[Fields.session] ?? "")
    if session.isEmpty { session = "coffer-\(call.now.seconds)-\(context.random.base62(12))" }
    let service = try service(.tokens)
    let response: XMLDocument
    switch role.type {
    case .assumedRole:
      let requested = try call[Fields.role] ?? ""
      guard let arn = requested.isEmpty && role.roles.count == 1 ? role.roles.first : requested, !arn.isEmpty else {
        throw EngineError.invalid("did not supply a role_arn parameter and unable to determine one")
      }
      guard role.roles.contains(arn) else {
        throw EngineError.invalid("role_arn \"\(arn)\" not in allowed role arns for Vault role \"\(name)\"")
      }
      let external: QueryService.Parameters = role.externalID.isEmpty ? [] : [("ExternalId", role.externalID)]
      let limits = try secondFactor(role, call) + sessionPolicies(role)
      response = try service.call(
        "AssumeRole",
        time + [("RoleArn", arn), ("RoleSessionName", session)] + external + limits
          + QueryService.tags(role.sessionTags))
    case .federationToken, .userOrFederationToken:
      // Names of federated users have at most 32 characters.
      response = try service.call(
        "GetFederationToken", time + [("Name", String(session.prefix(32)))] + sessionPolicies(role))
    case .sessionToken, .user:
      response = try service.call("GetSessionToken", time + secondFactor(role, call))
    }
    return try reply(response, role, ttl, now: call.now)
  }

  private func reply(_ response: XMLDocument, _ role: AWSRoleRecord, _ ttl: TimeSpan, now: Timestamp) throws -> Reply {
    guard let id = response.text("AccessKeyId"), let secret = response.text("SecretAccessKey"),
      let token = response.text("SessionToken")
    else { throw AccountError("STS returned no credentials", isUnavailable: true) }
    // AWS can have a limit of its own.
    let expires = response.text("Expiration").flatMap { Timestamp(rfc3339: $0) }
    let granted = min(ttl, expires.map { max(.seconds(1), $0 - now) } ?? ttl)
    var data: JSONObject = [
      "access_key": .string(id), "secret_key": .string(secret), "security_token": .string(token),
      "session_token": .string(token), "ttl": .int(granted.seconds),
    ]
    if role.type == .assumedRole, let arn = response.text("Arn") { data["arn"] = .string(arn) }
    var reply = Reply.data(data)
    reply.lease = LeaseRequest(
      kind: Self.temporaryKind, internalData: [:], ttl: granted, maxTTL: .zero, renewable: false)
    return reply
  }
}
