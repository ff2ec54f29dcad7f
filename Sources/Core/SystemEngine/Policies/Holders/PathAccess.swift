internal import AccessPolicy
internal import EngineAPI
internal import Identity
internal import Kernel
internal import Primitives

/// Finds out what holders can do at one path. Their policies are compiled together, as for a request.
struct PathAccess {
  enum Condition: String {
    /// Only with some parameters, or with response wrapping.
    case parameters
    /// It depends on the values that a login brings for templates.
    case template
    /// Only if another system admits the entity to a role, or has it in a group.
    case login
  }

  struct Verdict {
    /// The names of actions.
    var allowed: StringSet = []
    var possible: StringSet = []
    var conditions: Set<Condition> = []
    /// The policies that grant the actions, and where they come from.
    var policies: StringSet = []
    var sources: [PolicyHolder] = []

    var isEmpty: Bool { allowed.isEmpty && possible.isEmpty }

    mutating func add(_ other: Verdict) {
      allowed.formUnion(other.allowed)
      possible.formUnion(other.possible)
      conditions.formUnion(other.conditions)
      policies.formUnion(other.policies)
      sources += other.sources
    }
  }

  private struct CacheKey: Hashable {
    let policies: [ByteKey]
    /// Nil if no template concerns the mount.
    let subject: ByteKey?
  }

  let actions: [PathAction]
  private let session: Session
  private let namespace: Namespace
  /// All paths of the mount, because a rule for another path of a route counts, too.
  private let mountShape: PathShape
  /// Most holders share a few sets of policies.
  private var verdicts: [CacheKey: Verdict] = [:]
  private var templatesByPolicy: StringMap<[RuleOutline]> = [:]

  init(_ path: String, _ call: Call) throws {
    actions = try PathAction.all(at: path, call)
    session = try call.session
    namespace = try call.namespace
    let point: String = namespace.mounts.resolve(path)?.mount.entry.requestPath ?? ""
    mountShape = PathShape(String(point.dropLast())) + .anyText
  }

  mutating func verdict(of holder: PolicyHolder, _ combinations: [PolicyCombination]) throws -> Verdict {
    var result: Verdict = Verdict()
    if holder.entity?.isDisabled == true { return result }
    for combination in combinations where combination.doubtful == nil {
      result.add(try verdict(of: holder, sources: combination.sources))
    }
    for combination in combinations {
      guard let role: PolicyHolder = combination.doubtful else { continue }
      var found: Verdict = try verdict(of: holder, sources: combination.all)
      // The role has its own row. Repeating that for each entity of its auth method would bury the real holders.
      let general: StringSet = try verdict(of: role, sources: [role]).allowed
      found.possible = found.allowed.subtracting(general).subtracting(result.allowed)
      found.allowed = []
      found.conditions.insert(.login)
      if !found.isEmpty { result.add(found) }
    }
    result.possible = result.possible.subtracting(result.allowed)
    return result
  }

  private mutating func verdict(of holder: PolicyHolder, sources: [PolicyHolder]) throws -> Verdict {
    let fixed: [String] = sources.filter { $0.kind != .tokenRole }.flatMap(\.policies)
    let choices: [String] = sources.filter { $0.kind == .tokenRole }.flatMap(\.policies)
    var result: Verdict = try verdict(of: holder, policies: fixed + choices)
    // A request to a token role can leave out the policies that deny.
    for choice in choices { result.add(try verdict(of: holder, policies: fixed + [choice])) }
    let granting: StringSet = result.policies
    result.sources = sources.filter { $0.policies.contains { granting.contains($0) } }
    return result
  }

  private mutating func verdict(of holder: PolicyHolder, policies: [String]) throws -> Verdict {
    let names: [String] = policies.contains(Policy.rootName) ? [Policy.rootName] : StringSet(policies).sorted()
    let isTemplated: Bool = try names.contains { try !templates(of: $0).isEmpty }
    let key: CacheKey = CacheKey(
      policies: names.map(ByteKey.init), subject: isTemplated ? ByteKey(holder.entity?.id ?? holder.path) : nil)
    if let known: Verdict = verdicts[key] { return known }
    let result: Verdict = isTemplated ? try evaluate(names, for: holder) : try evaluate(names, subject: nil)
    verdicts[key] = result
    return result
  }

  private mutating func evaluate(_ names: [String], for holder: PolicyHolder) throws -> Verdict {
    guard let mount: Mount = holder.mount else {
      return try evaluate(names, subject: holder.entity.flatMap { namespace.templateSubject($0.id) })
    }
    let each: [Verdict] = try ExpectedSubject.all(of: holder, in: mount).map { try evaluate(names, expecting: $0) }
    var result: Verdict = each.reduce(into: Verdict()) { $0.add($1) }
    if each.contains(where: { $0.allowed != result.allowed }) { result.conditions.insert(.template) }
    return result
  }

  private mutating func evaluate(_ names: [String], expecting expected: ExpectedSubject) throws -> Verdict {
    var result: Verdict = try evaluate(names, subject: expected.subject)
    for name in names {
      for rule in try templates(of: name) {
        for action in actions where expected.leavesOpen(rule, for: action.rights.path) {
          result.conditions.insert(.template)
          guard rule.capabilities.contains(action.access.rawValue) else { continue }
          result.possible.insert(action.name)
          result.policies.insert(name)
        }
      }
    }
    return result
  }

  private func evaluate(_ names: [String], subject: TemplateSubject?) throws -> Verdict {
    let acl: CompiledACL = try namespace.policySet(names, subject: subject).acl
    var result: Verdict = Verdict()
    for action in actions {
      guard let grant: Grant = action.grant(by: acl, in: session) else { continue }
      result.allowed.insert(action.name)
      result.policies.formUnion(StringSet(grant.policies.map(\.name)))
      if grant.isLimited { result.conditions.insert(.parameters) }
    }
    return result
  }

  /// The rules with templates that can match a path of the mount.
  private mutating func templates(of policy: String) throws -> [RuleOutline] {
    if let known: [RuleOutline] = templatesByPolicy[policy] { return known }
    let rules: [RuleOutline] = (try namespace.policies.policy(policy)?.outlines ?? []).filter {
      !$0.selectors.isEmpty && $0.shape.overlaps(mountShape)
    }
    templatesByPolicy[policy] = rules
    return rules
  }
}
