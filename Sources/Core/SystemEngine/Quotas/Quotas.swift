internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let name = Field.string("name", "The name of the quota.")
  static let path = Field.string(
    "path", "The mount, or a path below it, that the quota applies to. Empty means all requests.")
  static let rate = Field.double("rate", "The maximum number of requests per interval.")
  static let interval = Field.duration("interval", "The interval. One second by default.")
  static let block = Field.duration(
    "block_interval", "How long to block a client after it exceeded the rate.")
  static let role = Field.string("role", "Apply the quota only to logins with this role.")
  static let inheritable = Field.bool("inheritable", "Whether the quota also applies to child namespaces.")
  static let grouping = Field.string(
    "group_by", "`ip` counts the requests of each address separately, `none` counts all together.")
  static let secondaryRate = Field.double("secondary_rate", "Must be 0: other groupings are not supported.")
  static let maxLeases = Field.int("max_leases", "The maximum number of leases and tokens at the same time.")
  static let type = Field.string("type", "`rate-limit` or `lease-count`.")
  static let exempt = Field.strings("rate_limit_exempt_paths", "Paths without rate limits.")
  static let absolute = Field.strings(
    "absolute_rate_limit_exempt_paths", "Paths without rate limits, relative to the root namespace.")
  static let audits = Field.bool(
    "enable_rate_limit_audit_logging", "Whether the audit log contains rejected requests.")
  static let headers = Field.bool(
    "enable_rate_limit_response_headers", "Whether responses contain headers with the remaining quota.")
}

extension SystemEngine {
  static let quotaRoutes: [Route<SystemEngine>] = [
    Route(
      "quotas/config",
      fields: [
        Fields.exempt.description, Fields.absolute.description, Fields.audits.description, Fields.headers.description,
      ], summary: "The settings for all rate limits",
      [.read: { .data(try $1.active.state.quotas.configuration.shown) }, .update: { try configureQuotas($1) }]),
    Route(
      "quotas/rate-limit/", summary: "List the rate limits",
      [.list: { .keys(try $1.active.state.quotas.rules.map(\.name)) }]),
    Route(
      "quotas/rate-limit/{name}",
      fields: [
        Fields.name.description, Fields.path.description, Fields.rate.description, Fields.interval.description,
        Fields.block.description, Fields.role.description, Fields.inheritable.description, Fields.grouping.description,
        Fields.secondaryRate.description, Fields.type.description,
      ], summary: "Read, write and delete a rate limit",
      [
        .read: { try rateLimit($1) }, .update: { try setRateLimit($1) }, .delete: { try removeRateLimit($1) },
      ]),
    Route(
      "quotas/lease-count/", summary: "List the lease-count quotas",
      [.list: { .keys(try $1.active.state.leaseCounts.rules.map(\.name)) }]),
    Route(
      "quotas/lease-count/{name}",
      fields: [
        Fields.name.description, Fields.path.description, Fields.maxLeases.description, Fields.role.description,
        Fields.inheritable.description, Fields.type.description,
      ], summary: "Read, write and delete a lease-count quota",
      [
        .read: { try leaseCount($1) }, .update: { try setLeaseCount($1) }, .delete: { try removeLeaseCount($1) },
      ]),
  ]

  private static func rateLimit(_ call: Call) throws -> Reply {
    guard let rule = try call.active.state.quotas.rule(call.capture("name")) else { return .none }
    return .data(rule.shown)
  }

  private static func setRateLimit(_ call: Call) throws -> Reply {
    let state = try call.active.state
    let rate = try call[Fields.rate] ?? 0
    guard rate > 0, rate.isFinite else { throw EngineError.invalid("'rate' is invalid") }
    let interval = try call[Fields.interval] ?? .zero
    let block = try call[Fields.block] ?? .zero
    var rule = RateLimit(name: call.capture("name"), path: try call[Fields.path] ?? "", rate: rate)
    rule.interval = interval == .zero ? .seconds(1) : interval
    rule.blockInterval = block
    if let text = try call[Fields.grouping], !text.isEmpty {
      guard let grouping = RateLimit.Grouping(rawValue: text) else {
        throw EngineError.invalid("invalid grouping mode \"\(text)\"")
      }
      rule.grouping = grouping
    }
    if try call[Fields.secondaryRate] ?? 0 != 0 {
      throw EngineError.invalid("secondary rate is only valid when using entity-based grouping")
    }
    try setScope(of: &rule, replacing: state.quotas.rule(rule.name), call)
    try state.quotas.set(rule)
    return .none
  }

  /// Sets the mount, path and role that the rule applies to.
  private static func setScope<Rule: ScopedRule>(of rule: inout Rule, replacing former: Rule?, _ call: Call) throws {
    let role = try call[Fields.role]
    rule.role = role ?? ""
    if rule.path.isEmpty {
      guard try call[Fields.inheritable] != false else {
        throw EngineError.invalid("all global quotas must be inheritable")
      }
      guard rule.role.isEmpty else { throw EngineError.invalid("a quota with a role needs the path of an auth mount") }
      rule.isInheritable = true
      return
    }
    let path = MountPath.normalized(rule.path)
    guard let (mount, rest) = try call.namespace.mounts.resolve(path) else {
      throw EngineError.invalid("invalid mount path \"\(path)\"")
    }
    rule.mount = mount.entry.requestPath
    rule.suffix = rest.withoutTrailingSlash
    rule.path = rule.mount + rule.suffix
    // A new rate alone must not extend the rule to all roles of the mount.
    if role == nil, let former, former.path == rule.path { rule.role = former.role }
    if !rule.role.isEmpty {
      guard rule.suffix.isEmpty else {
        throw EngineError.invalid(
          "Quotas cannot contain both a path suffix and a role. If a role is provided, path must be a valid auth mount "
            + "with a concept of roles")
      }
      guard mount.entry.mountClass == .auth, mount.entry.type != "token" else {
        throw EngineError.invalid(
          "Mount path \"\(rule.mount)\" is not a valid auth method and therefore unsuitable for use with role-based quotas"
        )
      }
    }
    guard try call[Fields.inheritable] != true else {
      throw EngineError.invalid("only namespace quotas can be configured as inheritable")
    }
    rule.isInheritable = false
  }

  private static func leaseCount(_ call: Call) throws -> Reply {
    guard let (rule, count) = try call.active.state.leaseCounts.rule(call.capture("name")) else { return .none }
    return .data(rule.shown(counter: count))
  }

  private static func setLeaseCount(_ call: Call) throws -> Reply {
    let maxLeases = try call[Fields.maxLeases] ?? 0
    guard maxLeases > 0 else { throw EngineError.invalid("'max_leases' is invalid") }
    var rule = LeaseCount(name: call.capture("name"), path: try call[Fields.path] ?? "", maxLeases: maxLeases)
    try setScope(of: &rule, replacing: try call.active.state.leaseCounts.rule(rule.name)?.rule, call)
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
    let exempt = try call[Fields.exempt] ?? []
    let absolute = try call[Fields.absolute] ?? []
    let audits = try call[Fields.audits] ?? false
    let headers = try call[Fields.headers] ?? false
    try call.active.state.quotas.configure { configuration in
      configuration.exemptPaths = exempt
      configuration.absoluteExemptPaths = absolute
      configuration.auditsRefusals = audits
      configuration.showsHeaders = headers
    }
    return .none
  }
}
