internal import AccessPolicy
internal import EngineAPI
internal import Identity
internal import IdentityTemplates
internal import JSONText
internal import Kernel
internal import Primitives

/// Compares the access of holders before and after a proposed change, with the code that decides about requests.
final class HolderComparison {
  /// The names of the policies of one login.
  private struct Login: Hashable {
    let before: StringSet
    let after: StringSet
    /// For temporary access that the holder could request.
    var isPossible: Bool = false
  }

  private struct Key: Hashable {
    let login: Login
    /// Nil if no template concerns the change, so that most holders share a few results.
    let entityID: ByteKey?
  }

  /// For each holder, so that the response has a limited size.
  private static let maxPaths: Int = 500

  private let change: ProposedChange
  private let directory: HolderDirectory
  private let namespace: Namespace
  private let session: Session
  private let emptyLists: EmptyLists?
  private let groupsAfter: ([String], [String]) -> [Group]
  private var known: [Key: [AccessDifference]] = [:]
  private var hasTemplates: [Login: Bool] = [:]
  private var readable: StringMap<Bool> = [:]
  private(set) var isCut: Bool = false

  /// - Parameter emptyLists: where `list` does not count.
  init(_ change: ProposedChange, _ directory: HolderDirectory, _ call: Call, emptyLists: EmptyLists? = nil) throws {
    self.emptyLists = emptyLists
    self.change = change
    self.directory = directory
    namespace = try call.namespace
    session = try call.session
    groupsAfter = namespace.identity.groups(after: Array(change.groups.values))
  }

  /// The row's fields about the change. Nil if it does not concern the holder.
  /// - Parameter paths: those for which the row also says what the holder may do afterwards.
  func fields(of holder: PolicyHolder, paths: [String]) -> HolderReport.Fields? {
    let logins = logins(of: holder)
    let hasOtherGroups = holder.entity.map { entity in
      !change.groups.isEmpty
        && groupsAfter([entity.id], []).map(\.id) != namespace.identity.groups(of: entity.id).map(\.id).sorted()
    }
    let concerned = logins.filter { login in
      hasOtherGroups == true || login.before != login.after || login.before.contains { change.policies[$0] != nil }
    }
    guard concerned.contains(where: { !$0.isPossible }) else { return nil }
    return { [self] in
      var fields = try effects(of: concerned, on: holder)
      fields["admits"] = change.admission(of: holder).map { .string($0.rawValue) }
      if paths.isEmpty { return fields }
      let acls = try logins.filter { !$0.isPossible }.map { try acl($0.after, isAfter: true, of: holder.entity) }
      fields["outcomes"] = .object(JSONObject(paths.map { ($0, outcome(at: $0, acls)) }))
      return fields
    }
  }

  private func effects(of logins: Set<Login>, on holder: PolicyHolder) throws -> JSONObject {
    let certain = try logins.filter { !$0.isPossible }.flatMap { try differences(of: $0, holder) }
    let possible = try logins.filter(\.isPossible).flatMap { try differences(of: $0, holder) }
    var fields: JSONObject = [:]
    for effect in AccessDifference.Effect.allCases {
      // A new rule can hide the rights of a role that the holder will request in an emergency.
      let found = effect == .loses ? certain + possible : certain
      fields[effect.rawValue] = .array(try rules(found.map { ($0, try capabilities(effect, of: $0)) }))
    }
    return fields
  }

  private func capabilities(_ effect: AccessDifference.Effect, of difference: AccessDifference) throws -> StringSet {
    let all = difference.capabilities(effect)
    let others = all.subtracting(["list", "scan"])
    return try others != all && emptyLists?.contains(difference.path) == true ? others : all
  }

  /// The policy that gives an entity, a group or a role more access.
  func policy(giving wanted: Policy, to holder: PolicyHolder) throws -> AdditivePolicy {
    try AdditivePolicy(
      giving: wanted,
      to: Set(logins(of: holder).filter { !$0.isPossible }.map(\.after)).map { try policies($0, isAfter: true) },
      own: policies(StringSet(change.policies(of: holder)), isAfter: true),
      subject: subject(of: holder.entity, isAfter: true), meaning: meaning,
      mayRead: { try self.mayRead($0, isAfter: true) })
  }

  /// One entry for each path. The paths that only the rules of unreadable policies name share one without a path.
  func rules(_ found: [(AccessDifference, StringSet)]) throws -> [JSONValue] {
    var byPath: StringMap<StringSet> = [:]
    for (difference, names) in found where !names.isEmpty {
      byPath[try difference.isKnown(mayRead: mayRead) ? difference.path : "", default: []].formUnion(names)
    }
    isCut = isCut || byPath.count > Self.maxPaths
    return byPath.sorted { $0.key < $1.key }.prefix(Self.maxPaths).map { path, names in
      var rule: JSONObject = ["path": .string(path), "capabilities": .strings(names.sorted())]
      if path.isEmpty { rule["hidden"] = true }
      return .object(rule)
    }
  }

  private func logins(of holder: PolicyHolder) -> Set<Login> {
    let groups: [Group] =
      if let entity = holder.entity { groupsAfter([entity.id], []) } else if holder.kind == .group {
        groupsAfter([], [holder.id])
      } else { [] }
    let inherited = groups.flatMap { PolicyHolder($0, mount: nil).policies }
    let combinations = directory.combinations(of: holder).filter { [nil, .accessRole].contains($0.uncertain?.kind) }
    let logins = combinations.map { combination in
      let own = combination.sources.filter { $0.kind != .group || $0 === holder }.flatMap(change.policies(of:))
      let requested = combination.uncertain?.policies ?? []
      return Login(
        before: StringSet(combination.sources.flatMap(\.policies) + requested),
        after: StringSet(own + inherited + requested), isPossible: combination.uncertain != nil)
    }
    return Set(logins.filter { !$0.before.contains(Policy.rootName) }.flatMap { admitted($0, holder) })
  }

  /// Somebody who cannot log in has no access. `default` is on both sides, because it would bury the rest.
  private func admitted(_ login: Login, _ holder: PolicyHolder) -> [Login] {
    func bare(_ names: StringSet) -> StringSet { names.contains("default") ? ["default"] : [] }
    let joins = Login(before: bare(login.after), after: login.after, isPossible: login.isPossible)
    let leaves = Login(before: login.before, after: bare(login.before), isPossible: login.isPossible)
    if let entity = holder.entity {
      return entity.isDisabled
        ? (change.isDisabled(entity) ? [] : [joins]) : [change.isDisabled(entity) ? leaves : login]
    }
    return switch change.admission(of: holder) {
    case nil: [login]
    case .new: [joins]
    case .more: [login, joins]
    case .fewer: [login, leaves]
    case .others: [login, joins, leaves]
    }
  }

  private func differences(of login: Login, _ holder: PolicyHolder) throws -> [AccessDifference] {
    let entity = try dependsOnTemplates(login) ? holder.entity : nil
    let key = Key(login: login, entityID: entity.map { ByteKey($0.id) })
    if let found = known[key] { return found }
    let before = try acl(login.before, isAfter: false, of: entity)
    let found = before.differences(to: try acl(login.after, isAfter: true, of: entity), meaning: meaning)
    isCut = isCut || found == nil
    known[key] = found ?? []
    return found ?? []
  }

  /// Whether a rule with a template can meet a changed one, or change with the holder's groups.
  private func dependsOnTemplates(_ login: Login) throws -> Bool {
    if let known = hasTemplates[login] { return known }
    let all = try policies(login.before, isAfter: false) + policies(login.after, isAfter: true)
    let changed = all.filter {
      change.policies[$0.name] != nil || login.before.contains($0.name) != login.after.contains($0.name)
    }.flatMap(\.outlines)
    let result = all.flatMap(\.outlines).contains { rule in
      rule.selectors.contains { $0.hasPrefix("identity.groups.") }
        || !rule.selectors.isEmpty && changed.contains { $0.shape.overlaps(rule.shape) }
    }
    hasTemplates[login] = result
    return result
  }

  private func policies(_ names: StringSet, isAfter: Bool) throws -> [Policy] {
    try names.sorted().compactMap { try (isAfter ? change.policies[$0] : nil) ?? namespace.policies.policy($0) }
  }

  private func acl(_ names: StringSet, isAfter: Bool, of entity: Entity?) throws -> CompiledACL {
    let policies = try policies(names, isAfter: isAfter)
    guard let subject = subject(of: entity, isAfter: isAfter) else {
      return CompiledACL(policies.map(\.withLiteralTemplates), subject: nil)
    }
    return CompiledACL(policies, subject: subject)
  }

  private func subject(of entity: Entity?, isAfter: Bool) -> TemplateSubject? {
    guard let entity, var subject = namespace.templateSubject(entity.id) else { return nil }
    if isAfter {
      subject.groups = groupsAfter([entity.id], []).map {
        .init(id: $0.id, name: $0.name, metadata: $0.metadata ?? [:])
      }
    }
    return subject
  }

  private var meaning: AccessDifference.Meaning {
    { [session] operation, path, acl in
      PathRights(Operation(rawValue: operation.rawValue) ?? .read, path: path, acl: acl, in: session).request(operation)
    }
  }

  /// What all logins may do at a path, and which of that needs an approval in any of them.
  private func outcome(at path: String, _ acls: [CompiledACL]) -> JSONValue {
    let outcomes = acls.map { $0.outcome(at: path, meaning) }
    let names = (outcomes.first?.capabilities.sorted() ?? []).filter { name in
      outcomes.allSatisfy { $0.capabilities.contains(name) }
    }
    let controlled = names.filter { name in outcomes.contains { $0.controlled.contains(name) } }
    return ["capabilities": .strings(names), "need_approval": .strings(controlled)]
  }

  private func mayRead(_ policy: String, isAfter: Bool) throws -> Bool {
    if policy == AdditivePolicy.name || isAfter && change.policies[policy] != nil { return true }
    if let known = readable[policy] { return known }
    let result = try session.wouldAllow(.read, path: "sys/policies/acl/" + policy)
    readable[policy] = result
    return result
  }
}
