internal import AccessPolicy
internal import EngineAPI
internal import Identity
internal import IdentityTemplates
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

/// Finds the ways from the holders of one namespace, through their groups and policies, to the places of a map.
final class HolderWays {
  private struct Login {
    let combination: PolicyCombination
    let levels: [PolicyLevel]

    var needsApproval: Bool { combination.uncertain.map { $0.details["approvals"] != 0 } ?? false }
  }

  private static let maxWays: Int = 5000
  private static let unreadable: String = "Holders of policies that you may not read are left out."

  private let areas: [MapArea]
  /// True if the map is about one holder, and so also shows its templates and all its rules without effect.
  private let isOfHolder: Bool
  private let directory: HolderDirectory
  private let report: HolderReport
  /// The question in the namespace of the holders: the target, or one above it.
  private let call: Call
  private let home: Namespace
  private let target: Namespace
  private let effects: RuleEffects
  private var known: [[[ByteKey]]: [RuleEffects.Placed]] = [:]
  private var findings: StringMap<[RuleCheck.Finding]> = [:]
  private var readable: [PolicyName: Bool] = [:]
  private var count: Int = 0
  private var gaps: StringSet = []

  init(
    _ areas: [MapArea], in target: Call, isOfHolder: Bool, _ directory: HolderDirectory, _ report: HolderReport,
    _ call: Call
  ) throws {
    self.areas = areas
    self.isOfHolder = isOfHolder
    self.directory = directory
    self.report = report
    self.call = call
    home = try call.namespace
    self.target = try target.namespace
    effects = try RuleEffects(areas, target)
  }

  /// What the rows so far leave out.
  var omissions: [String] {
    gaps.sorted() + (effects.isCut ? ["Some policies have too many rules to draw them all."] : [])
  }

  /// Nil if the holder has no way.
  func fields(of holder: PolicyHolder) throws -> HolderReport.Fields? {
    if holder.entity?.isDisabled == true { return nil }
    let logins = try logins(of: holder)
    var placed = try placedEffects(of: logins, holder)
    for (index, login) in logins.enumerated() where login.combination.uncertain == nil {
      for policy in login.levels.first?.policies ?? [] where policy.name != "default" {
        let name = PolicyName(policy.name, in: home.path.description)
        for finding in try problems(in: policy) {
          let note = (finding.rule.denies ? "The deny " : "The rule ") + finding.text
          placed.removeAll { !$0.isSecret && $0.effect.kind != .ineffective && $0.path == finding.path }
          let effect = RuleEffects.Effect(kind: .ineffective, login: index, policy: name, note: note)
          placed.append(RuleEffects.Placed(path: finding.path, isSecret: false, effect: effect))
        }
      }
    }
    if placed.isEmpty { return nil }
    return { [self] in
      let sources = logins.flatMap(\.combination.sources)
      var fields = report.sources(sources.filter { $0.kind == .user }, of: holder, isDirect: true)
      fields["direct"] = nil
      fields["ways"] = .array(ways(placed, logins, holder))
      return fields
    }
  }

  private func logins(of holder: PolicyHolder) throws -> [Login] {
    let combinations = directory.combinations(of: holder).filter { combination in
      [nil, .accessRole].contains(combination.uncertain?.kind)
        && !combination.all.contains { $0.policies.contains(Policy.rootName) }
    }
    var seen: Set<[ByteKey]> = []
    return try combinations.flatMap { combination -> [Login] in
      let token = combination.sources.compactMap(\.token).first
      let names = StringSet(combination.all.flatMap(\.policies)).sorted()
      // A token adds nothing to the login that has issued it.
      let granted = combination.sources.first { $0.kind == .token }.map { $0.policies + $0.identityPolicies } ?? names
      let key = [token?.approvalID ?? "", combination.uncertain?.path ?? ""] + StringSet(granted).sorted()
      let isNew = seen.insert(key.map(ByteKey.init))
      guard isNew.inserted || token == nil else { return [] }
      let below = target.memberships(below: home.id, entity: holder.entity, groupIDs: combination.sources.groupIDs)
      let choices = holder.kind == .tokenRole ? names.map { [$0] } : [names]
      let all: [[PolicyLevel]] =
        if let token { [try call.active.state.levels(of: token, from: home, downTo: target)] } else {
          try choices.flatMap { try levels($0, of: holder, below: below) }
        }
      guard try all.allSatisfy(mayRead) else {
        gaps.insert(Self.unreadable)
        return []
      }
      return all.map { Login(combination: combination, levels: $0) }
    }
  }

  /// One set of policies for each set of values that the holder's templates can have.
  private func levels(_ names: [String], of holder: PolicyHolder, below: [Membership]) throws -> [[PolicyLevel]] {
    if let entity = holder.entity {
      return [try home.levels(names, subject: home.templateSubject(entity.id), below: below)]
    }
    let literal = try home.levels(names, subject: nil, below: below).map { level in
      var level = level
      level.policies = level.policies.map(\.withLiteralTemplates)
      return level
    }
    let templates = try templates(in: home.levels(names, subject: nil, below: below))
    guard !isOfHolder, !templates.isEmpty, holder.kind != .group, let mount = holder.mount else { return [literal] }
    let expected = ExpectedSubject.all(of: holder, in: mount)
    if expected.contains(where: { templates.contains(where: $0.dependsOnLogin) }) {
      gaps.insert("Templates give future logins access that depends on their values. Only known people are drawn.")
    }
    return try expected.map { try home.levels(names, subject: $0.subject, below: below) }
  }

  /// The rules with templates that can concern the map.
  private func templates(in levels: [PolicyLevel]) -> [RuleOutline] {
    levels.flatMap { level in
      let way = target.path.description.after(prefix: level.namespace).map(String.init) ?? ""
      return level.policies.flatMap(\.outlines).filter { rule in
        !rule.selectors.isEmpty
          && areas.contains { rule.shape.overlaps(PathShape(way + ($0.mount == nil ? $0.scope : $0.point)) + .anyText) }
      }
    }
  }

  private func mayRead(_ levels: [PolicyLevel]) throws -> Bool {
    try levels.allSatisfy { level in
      try level.policies.allSatisfy { policy in
        let name = PolicyName(policy.name, in: level.namespace)
        if let known = readable[name] { return known }
        let owner = target.lineage.first { $0.path.description == level.namespace } ?? home
        let result =
          try policy.name == "default"
          || call.moved(to: owner).session.wouldAllow(.read, path: "sys/policies/acl/" + policy.name)
        readable[name] = result
        return result
      }
    }
  }

  private func placedEffects(of logins: [Login], _ holder: PolicyHolder) throws -> [RuleEffects.Placed] {
    // Holders with the same policies share their effects, unless templates tell them apart.
    let isTemplated = logins.contains { !templates(in: $0.levels).isEmpty }
    let canGetApproval = holder.token?.entityID.isEmpty != true
    let key = logins.map { login in
      let names = login.levels.flatMap { [$0.namespace, String($0.policies.count)] + $0.policies.map(\.name) }
      return
        (names + [String(login.combination.uncertain == nil), String(login.needsApproval), String(canGetApproval)]).map(
          ByteKey.init)
    }
    if !isTemplated, let found = known[key] { return found }
    let compiled = logins.map {
      RuleEffects.Login(
        acl: CompiledACL($0.levels, target: target.path.description), isOnRequest: $0.combination.uncertain != nil,
        needsApproval: $0.needsApproval,
        canGetApproval: canGetApproval)
    }
    // `default` gives everybody the same paths of the server itself.
    let found = try effects.effects(of: compiled).filter {
      $0.isSecret || !isOfHolder || $0.effect.policy.name != "default"
    }
    if !isTemplated { known[key] = found }
    return found
  }

  private func problems(in policy: Policy) throws -> [RuleCheck.Finding] {
    if let found = findings[policy.name] { return found }
    let way = target.path.relative(to: home.path)?.description ?? ""
    let found: [RuleCheck.Finding]
    if isOfHolder {
      found = try RuleCheck(policy.outlines, call).findings().filter(\.matchesNothing)
    } else {
      let rules = policy.outlines.filter { rule in
        areas.contains { RulePlaces.overlaps(rule, scope: way + $0.point + $0.scope) }
      }
      found = try RuleCheck.missingData(in: rules, call)
    }
    findings[policy.name] = found
    return found
  }

  private func ways(_ placed: [RuleEffects.Placed], _ logins: [Login], _ holder: PolicyHolder) -> [JSONValue] {
    var ways: [JSONValue] = []
    for one in placed {
      guard count < Self.maxWays else {
        gaps.insert("Only \(Self.maxWays) ways are drawn. Choose a person or a folder.")
        break
      }
      let effect = one.effect
      let isOwn = effect.policy.namespace == home.path.description
      let sources = logins[effect.login].combination.all.filter { isOwn && $0.policies.contains(effect.policy.name) }
      var way = report.sources(sources, of: holder, isDirect: sources.contains { $0 === holder })
      way["path"] = .string(one.path)
      way["is_secret"] = .bool(one.isSecret)
      way["policy"] = .string(effect.policy.name)
      way["policy_namespace"] = .string(effect.policy.namespace)
      way["effect"] = .string(effect.kind.rawValue)
      way["actions"] = .strings(effect.actions)
      way["conditional"] = .bool(effect.isConditional)
      way["note"] = .string(effect.note)
      ways.append(.object(way))
      count += 1
    }
    return ways
  }
}
