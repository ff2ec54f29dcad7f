internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import ServerLogging
internal import ServerMetrics
internal import Tokens

private enum Fields {
  static let name = Field.string("name", "The name of the access.")
  static let policies = Field.strings("policies", "The policies of the token. The caller must hold all of them.")
  static let ttl = Field.duration("ttl", "How long the code works: at most 90 days, which is the default.")
  static let code = Field.string("code", "The code of the access.", required: true, secret: true)
}

extension SystemEngine {
  static let emergencyAccessRoutes: [Route<SystemEngine>] = [
    Route(
      "emergency-access/", traits: .sudo, summary: "List the emergency accesses",
      [.list: { .keys(try $1.active.state.emergencyAccess.names) }]),
    Route(
      "emergency-access/{name}", traits: .sudo,
      fields: [Fields.name.description, Fields.policies.description, Fields.ttl.description],
      summary: "Create, read and delete an emergency access",
      help: """
        The response to a write contains a code for a password manager or an envelope. The code works once and gives a \
        token for one hour. It is not stored.
        """,
      [.read: { try read($1) }, .update: { try create($1) }, .delete: { try delete($1) }]),
    Route(
      "emergency-login", traits: .unauthenticated, fields: [Fields.code.description],
      summary: "Log in with the code of an emergency access", [.update: { try logIn($1) }]),
  ]

  private static func read(_ call: Call) throws -> Reply {
    guard let entry = try call.active.state.emergencyAccess.properties(call.capture("name"), now: call.now) else {
      return .none
    }
    return .data(entry)
  }

  private static func create(_ call: Call) throws -> Reply {
    let (session, state) = try call.active
    let namespace = try call.namespace
    let name = call.capture("name")
    guard isValid(name) else {
      throw EngineError.invalid("the name must have 1 to 64 letters, digits, dots, dashes and underscores")
    }
    guard let token = session.token else { throw EngineError.denied }
    if token.purpose == .access { throw EngineError.denied("temporary access cannot create an emergency access") }
    let policies = StringSet(try call[Fields.policies] ?? []).sorted()
    if policies.isEmpty { throw EngineError.invalid("missing policies") }
    if policies.contains("root") { throw EngineError.invalid("an emergency access cannot have the policy root") }
    let granted = try state.policyNames(of: token)
    for policy in policies {
      guard token.isRoot || granted.contains(policy) else {
        throw EngineError.denied("your token does not have the policy \(policy), so the access cannot have it, either")
      }
      guard try namespace.policies.exists(policy) else { throw EngineError.invalid("there is no policy \(policy)") }
    }
    try state.requireFactors(of: token) {
      TokenEntry(type: .service, path: "sys/emergency-login", policies: policies, creationTime: call.now)
    }
    let ttl = try call[Fields.ttl] ?? EmergencyAccess.maximumTTL
    guard ttl > .zero, ttl <= EmergencyAccess.maximumTTL else {
      throw EngineError.invalid("the TTL must be more than 0 and at most 90 days")
    }
    let created = try state.emergencyAccess.create(
      name, policies: policies, ttl: ttl, creator: token.displayName, entityID: token.entityID, now: call.now)
    return .data([
      "name": .string(name), "code": .string(created.code), "expires": .string(created.expires.rfc3339),
      "policies": .strings(policies),
    ])
  }

  private static func delete(_ call: Call) throws -> Reply {
    _ = try call.active.state.emergencyAccess.delete(call.capture("name"))
    return .none
  }

  /// The request is in the audit log before this runs.
  private static func logIn(_ call: Call) throws -> Reply {
    let (session, state) = try call.active
    let metrics = session.node.composition.metrics
    guard let access = try state.emergencyAccess.redeem(try call[Fields.code] ?? "", now: call.now) else {
      metrics.counter("vault.core.emergency_access.refused").increment()
      throw EngineError.denied("the code is wrong, expired or used")
    }
    metrics.counter("vault.core.emergency_access.used").increment()
    session.node.log.warn(
      "an emergency access was used", [("name", access.name), ("client_address", call.remoteAddress)])
    var grant = LoginGrant(aliasName: "", displayName: access.name, policies: access.policies)
    grant.noDefaultPolicy = true
    grant.metadata = ["emergency_access": access.name]
    grant.ttl = EmergencyAccess.tokenTTL
    grant.explicitMaxTTL = EmergencyAccess.tokenTTL
    grant.tokenType = .service
    grant.renewable = false
    let issued = try call.tokens.issue(
      login: grant, mountPath: "emergency/", mountTokenType: "service", defaultTTL: EmergencyAccess.tokenTTL,
      maxTTL: EmergencyAccess.tokenTTL, now: call.now, path: "sys/emergency-login")
    let event = ChangeEvent(
      "emergency/login", path: "emergency-login", dataPath: "emergency-access/" + access.name,
      metadata: ["name": access.name, "client_address": call.remoteAddress])
    return Reply(.auth(issued), warnings: issued.warnings).reporting(event)
  }

  private static func isValid(_ name: String) -> Bool {
    (1...64).contains(name.utf8.count)
      && name.utf8.allSatisfy { c in
        c.isASCIIAlphanumeric || "._-".utf8.contains(c)
      }
  }
}
