internal import AccessPolicy
internal import EngineAPI
internal import Identity
internal import IdentityTemplates
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

/// Finds out what holders can do at one path. Their policies are compiled together, as for a request.
struct PathAccess {
  enum Condition: String {
    /// Only with some parameters, or with response wrapping.
    case parameters
    /// It depends on the values that a login brings for templates.
    case template
    /// Only if another system admits the entity to a role, or has it in a group.
    case login
    /// Only after other people have approved.
    case approval
  }

  struct Verdict {
    /// The names of actions.
    var allowed: StringSet = []
    var possible: StringSet = []
    var conditions: Set<Condition> = []
    /// The policies that grant the actions, and where they come from.
    var policies: StringSet = []
    var sources: [PolicyHolder] = []
    /// Those that the holder gets from groups below its own namespace.
    var policiesBelow: Set<PolicyName> = []

    var isEmpty: Bool { allowed.isEmpty && possible.isEmpty }

    mutating func add(_ other: Verdict) {
      allowed.formUnion(other.allowed)
      possible.formUnion(other.possible)
      conditions.formUnion(other.conditions)
      policies.formUnion(other.policies)
      policiesBelow.formUnion(other.policiesBelow)
      sources += other.sources
    }

    fileprivate mutating func add(_ policy: PolicyName, home: Namespace) {
      if policy.namespace == home.path.description {
        policies.insert(policy.name)
      } else {
        policiesBelow.insert(policy)
      }
    }
  }

  /// The policies of one token.
  private struct GrantedPolicies {
    let names: [String]
    let below: [Membership]
    /// Nil for one that a future login would give.
    let token: TokenEntry?
  }

  private struct Template {
    let policy: PolicyName
    /// The way from the policy's namespace to that of the path.
    let prefix: String
    let rule: RuleOutline
  }

  private struct CacheKey: Hashable {
    let policies: [ByteKey]
    /// Nil unless the token has only some of them.
    let identityPolicies: [ByteKey]?
    let groupsBelow: [ByteKey]
    /// Nil if no template concerns the mount.
    var subject: ByteKey?
    let approvalID: ByteKey?
    let lacksEntity: Bool
  }

  static let onlyTokensTried: String = "Rules alone do not decide about this path: only live tokens were tried."
  /// With templates, each entity has a verdict of its own.
  private static let maxVerdicts: Int = 2000

  let actions: [PathAction]
  /// True if the rules for the path do not decide who has access, so that only real tokens can be tried.
  let needsTokens: Bool
  private let call: Call
  private let session: Session
  private let target: Namespace
  /// The namespace of the holders: the target, or one above it.
  private let home: Namespace
  /// All paths of the mount, because a rule for another path of a route counts, too.
  private let mountShape: PathShape
  /// Most holders share a few sets of policies.
  private var verdicts: [CacheKey: Verdict] = [:]
  private var templatesByPolicy: [PolicyName: [Template]] = [:]

  init(_ path: String, _ call: Call, holdersOf home: Namespace) throws {
    actions = try PathAction.all(at: path, call)
    session = try call.session
    self.home = home
    self.call = call
    let isBelow = try call.namespace.id != home.id
    needsTokens = actions.contains { $0.isDecidedByRoute || $0.rights.followsObject && isBelow }
    target = try call.namespace
    let point = target.mounts.resolve(path)?.mount.entry.requestPath ?? ""
    mountShape = PathShape(String(point.dropLast())) + .anyText
  }

  mutating func verdict(of holder: PolicyHolder, _ combinations: [PolicyCombination]) throws -> Verdict {
    if holder.entity?.isDisabled == true { return Verdict() }
    // Tokens and most entities have only one combination, so there is nothing to merge.
    if combinations.count == 1, let only = combinations.first, only.uncertain == nil {
      let found = try verdict(of: holder, sources: only.sources)
      if found.possible.isEmpty { return found }
    }
    var result = Verdict()
    for combination in combinations where combination.uncertain == nil {
      result.add(try verdict(of: holder, sources: combination.sources))
    }
    for combination in combinations {
      guard let role = combination.uncertain else { continue }
      var found = try verdict(of: holder, sources: combination.all)
      // The role has its own row. Repeating that for each entity of its auth method would bury the real holders.
      let general = try verdict(of: role, sources: [role]).allowed
      found.possible = found.allowed.subtracting(general).subtracting(result.allowed)
      found.allowed = []
      if role.kind != .accessRole { found.conditions.insert(.login) }
      if !found.isEmpty { result.add(found) }
    }
    result.possible = result.possible.subtracting(result.allowed)
    return result
  }

  private mutating func verdict(of holder: PolicyHolder, sources: [PolicyHolder]) throws -> Verdict {
    let token = sources.first { $0.kind == .token }
    if needsTokens {
      guard let token = token?.token else { return Verdict() }
      let allowed = try actions.filter { try $0.passes(with: token, call) }.map(\.name)
      return Verdict(allowed: StringSet(allowed), sources: allowed.isEmpty ? [] : sources.filter { $0.kind == .token })
    }
    let fixed = sources.flatMap { $0.kind == .tokenRole ? [] : $0.policies }
    let choices = sources.flatMap { $0.kind == .tokenRole ? $0.policies : [] }
    let below =
      target === home ? [] : target.memberships(below: home.id, entity: holder.entity, groupIDs: sources.groupIDs)
    var result = try verdict(of: holder, policies: fixed + choices, below: below, token: token)
    // A request to a token role can leave out the policies that deny.
    for choice in choices { result.add(try verdict(of: holder, policies: fixed + [choice], below: below)) }
    let granting = result.policies
    result.sources = sources.filter { $0.policies.contains { granting.contains($0) } }
    if !result.policiesBelow.isEmpty, token?.token?.accessBelow != nil {
      result.sources += sources.filter { $0.kind == .token }
    }
    if sources.contains(where: { $0.kind == .accessRole && $0.details["approvals"] != 0 }) {
      result.conditions.insert(.approval)
    }
    return result
  }

  private mutating func verdict(
    of holder: PolicyHolder, policies: [String], below: [Membership], token: PolicyHolder? = nil
  ) throws -> Verdict {
    var key = CacheKey(
      policies: policies.map(ByteKey.init),
      identityPolicies: token.flatMap { $0.hasNamedPolicies ? $0.identityPolicies.map(ByteKey.init) : nil },
      groupsBelow: below.flatMap(\.groups).map { ByteKey($0.id) },
      approvalID: token.map { ByteKey($0.approvalID) }, lacksEntity: token?.token?.lacksEntity == true)
    // A verdict without a subject exists only if these policies have no templates, so they need no second look.
    if let known = verdicts[key] { return known }
    let names = policies.contains(Policy.rootName) ? [Policy.rootName] : StringSet(policies).sorted()
    let granted = GrantedPolicies(names: names, below: below, token: token?.token)
    let isTemplated = try !templates(of: granted).isEmpty
    if isTemplated { key.subject = ByteKey(holder.entity?.id ?? holder.path) }
    if let known = verdicts[key] { return known }
    let result = isTemplated ? try evaluate(granted, for: holder) : try evaluate(granted, subject: nil)
    if verdicts.count >= Self.maxVerdicts { verdicts = [:] }
    verdicts[key] = result
    return result
  }

  private mutating func evaluate(_ granted: GrantedPolicies, for holder: PolicyHolder) throws -> Verdict {
    // These give their policies to any entity.
    if holder.kind == .accessRole || holder.kind == .tokenRole {
      return try evaluate(granted, subject: nil) { rule, path in rule.canMatch(path) { _ in nil } }
    }
    guard let mount = holder.mount else {
      return try evaluate(granted, subject: holder.entity.flatMap { home.templateSubject($0.id) })
    }
    let each = try ExpectedSubject.all(of: holder, in: mount).map {
      try evaluate(granted, subject: $0.subject, leavesOpen: $0.leavesOpen)
    }
    var result = each.reduce(into: Verdict()) { $0.add($1) }
    if each.contains(where: { $0.allowed != result.allowed }) { result.conditions.insert(.template) }
    return result
  }

  private mutating func evaluate(
    _ granted: GrantedPolicies, subject: TemplateSubject?, leavesOpen: (RuleOutline, _ path: String) -> Bool
  ) throws -> Verdict {
    var result = try evaluate(granted, subject: subject)
    for template in try templates(of: granted) {
      for action in actions where leavesOpen(template.rule, template.prefix + action.rights.path) {
        result.conditions.insert(.template)
        guard template.rule.capabilities.contains(action.access.rawValue) else { continue }
        result.possible.insert(action.name)
        result.add(template.policy, home: home)
      }
    }
    return result
  }

  private func evaluate(_ granted: GrantedPolicies, subject: TemplateSubject?) throws -> Verdict {
    let levels: [PolicyLevel] =
      if let token = granted.token, !token.isRoot {
        try call.active.state.levels(of: token, from: home, downTo: target)
      } else {
        try home.levels(granted.names, subject: subject, below: granted.below)
      }
    let acl = CompiledACL(levels, target: target.path.description)
    var result = Verdict()
    for action in actions {
      var request = action.request(under: acl, in: session)
      // The report says once that a path is open to all. Its rows are those who also have a rule for it.
      if action.verdictForAnybody.isAllowed { request.route = request.route.ofRules }
      switch acl.verdict(onAny: request) {
      case .open, .routeDecides, .denied: continue
      case .allowed(let policies): for policy in policies { result.add(policy, home: home) }
      case .needsApproval(_, let policies):
        // Only a token with an entity can ask for one.
        if granted.token?.lacksEntity == true { continue }
        for policy in policies { result.add(policy, home: home) }
        result.conditions.insert(.approval)
      }
      result.allowed.insert(action.name)
      if acl.limits(request) { result.conditions.insert(.parameters) }
    }
    return result
  }

  /// The rules with templates that can match a path of the mount.
  private mutating func templates(of granted: GrantedPolicies) throws -> [Template] {
    try ([(home, granted.names)] + granted.below.map { ($0.namespace, $0.policies) }).flatMap { namespace, names in
      try names.flatMap { try templates(of: $0, in: namespace) }
    }
  }

  private mutating func templates(of name: String, in namespace: Namespace) throws -> [Template] {
    let policy = PolicyName(name, in: namespace.path.description)
    if let known = templatesByPolicy[policy] { return known }
    let prefix = target.path.relative(to: namespace.path)?.description ?? ""
    let found = (try namespace.policies.policy(name)?.outlines ?? [])
      .filter { !$0.selectors.isEmpty && $0.shape.overlaps(PathShape(prefix) + mountShape) }
      .map { Template(policy: policy, prefix: prefix, rule: $0) }
    templatesByPolicy[policy] = found
    return found
  }
}

extension TokenEntry {
  fileprivate var lacksEntity: Bool { entityID.isEmpty }
}
