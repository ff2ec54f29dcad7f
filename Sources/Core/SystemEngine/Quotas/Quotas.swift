internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

extension SystemEngine {
  private static let quotaType: FieldDescription = Field.string("type", "`rate-limit` or `lease-count`.").description
  private static let roleWithoutMount: EngineError = .invalid("a quota with a role needs the path of an auth mount")

  static let quotaRoutes: [Route<SystemEngine>] = [
    Route(
      "quotas/config", traits: .replacesObject, fields: Quotas.Configuration.fields,
      summary: "The settings for all rate limits",
      help: "A write replaces all settings.",
      [
        .read: { .data(try $1.active.state.quotas.configuration.responseFields) },
        .update: { try configureQuotas($1) },
      ]),
    Route(
      "quotas/rate-limit/", summary: "List the rate limits",
      [.list: { .keys(try $1.active.state.quotas.rules.map(\.name)) }]),
    Route(
      "quotas/rate-limit/{name}", traits: .replacesObject, fields: RateLimit.fields + [quotaType],
      summary: "Read, write and delete a rate limit",
      [
        .read: { try rateLimit($1) }, .update: { try setRateLimit($1) }, .delete: { try removeRateLimit($1) },
      ]),
    Route(
      "quotas/lease-count/", summary: "List the lease-count quotas",
      [.list: { .keys(try $1.active.state.leaseCounts.rules.map(\.name)) }]),
    Route(
      "quotas/lease-count/{name}", traits: .replacesObject, fields: LeaseCount.fields + [quotaType],
      summary: "Read, write and delete a lease-count quota",
      [
        .read: { try leaseCount($1) }, .update: { try setLeaseCount($1) }, .delete: { try removeLeaseCount($1) },
      ]),
  ]

  private static func rateLimit(_ call: Call) throws -> Reply {
    guard let rule = try call.active.state.quotas.rule(call.capture("name")) else { return .none }
    return .data(rule.responseFields)
  }

  private static func setRateLimit(_ call: Call) throws -> Reply {
    let state = try call.active.state
    var rule = try RateLimit(from: call)
    let stored = state.quotas.rule(rule.name)
    try setScope(of: &rule, replacing: stored, call)
    try rule.check(replacing: stored, in: call, resetting: RateLimit.fields)
    try state.quotas.set(rule)
    return .none
  }

  /// Sets the namespace, mount, path and role that the rule applies to.
  private static func setScope<Rule: ScopedRule>(of rule: inout Rule, replacing former: Rule?, _ call: Call) throws {
    if rule.path.isEmpty {
      guard try call[ScopeFields.inheritable] != false else {
        throw EngineError.invalid("all global quotas must be inheritable")
      }
      guard rule.role.isEmpty else { throw roleWithoutMount }
      rule.isInheritable = true
      return
    }
    guard let mount = try call.active.state.locate(&rule, at: MountPath.normalized(rule.path)) else {
      guard rule.role.isEmpty else { throw roleWithoutMount }
      // A new rate alone must not free the descendants.
      if !call.has(ScopeFields.inheritable), let former, former.path == rule.path {
        rule.isInheritable = former.isInheritable
      }
      return
    }
    // A new rate alone must not extend the rule to all roles of the mount.
    if !call.has(ScopeFields.role), let former, former.path == rule.path { rule.role = former.role }
    if !rule.role.isEmpty {
      guard rule.suffix.isEmpty else {
        throw EngineError.invalid(
          "Quotas cannot contain both a path suffix and a role. If a role is provided, path must be a valid auth mount "
            + "with a concept of roles")
      }
      guard mount.mountClass == .auth, mount.engineName != "token" else {
        throw EngineError.invalid(
          "Mount path \"\(rule.mount)\" is not a valid auth method and therefore unsuitable for use with role-based quotas"
        )
      }
    }
    guard try call[ScopeFields.inheritable] != true else {
      throw EngineError.invalid("only namespace quotas can be configured as inheritable")
    }
  }

  private static func leaseCount(_ call: Call) throws -> Reply {
    guard let (rule, count) = try call.active.state.leaseCounts.rule(call.capture("name")) else { return .none }
    return .data(rule.shown(counter: count))
  }

  private static func setLeaseCount(_ call: Call) throws -> Reply {
    var rule = try LeaseCount(from: call)
    let stored = try call.active.state.leaseCounts.rule(rule.name)?.rule
    try setScope(of: &rule, replacing: stored, call)
    try rule.check(replacing: stored, in: call, resetting: LeaseCount.fields)
    try call.active.state.leaseCounts.set(rule)
    return .none
  }

  private static func removeLeaseCount(_ call: Call) throws -> Reply {
    try call.active.state.leaseCounts.remove(call.capture("name"))
    return .none
  }

  private static func removeRateLimit(_ call: Call) throws -> Reply {
    try call.active.state.quotas.remove(call.capture("name"))
    return .none
  }

  private static func configureQuotas(_ call: Call) throws -> Reply {
    // A write replaces all settings. Fields that the request does not contain become empty or false.
    var configuration = Quotas.Configuration()
    configuration.exemptPaths = []
    configuration.absoluteExemptPaths = []
    try configuration.update(from: call)
    let quotas = try call.active.state.quotas
    try configuration.check(replacing: quotas.configuration, in: call, resetting: Quotas.Configuration.fields)
    try quotas.configure { $0 = configuration }
    return .none
  }
}
