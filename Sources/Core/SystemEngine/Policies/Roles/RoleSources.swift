internal import AccessPolicy
internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

/// Lists all that gives an application some access, so that each can be ended, and the end can be checked.
struct RoleSources {
  private struct Grant {
    let holder: PolicyHolder
    /// Nil for what the role gives to all of its logins.
    let entity: PolicyHolder?
    let isPossible: Bool
    var policies: StringSet
  }

  private let holders: RoleHolders
  private let report: HolderReport
  private let call: Call
  private var scope: AccessScope
  private var grants: StringMap<Grant> = [:]
  private var below: Set<PolicyName> = []
  private var own: HolderRows = HolderRows()
  private var others: HolderRows = HolderRows()
  private var reports: [NamespaceID: HolderReport] = [:]

  init(_ holders: RoleHolders, _ scope: AccessScope, _ report: HolderReport, _ call: Call) throws {
    self.holders = holders
    self.scope = scope
    self.report = report
    self.call = call
    reports[try call.namespace.id] = report
    report.gaps += scope.gaps
  }

  /// - Parameter there: the question in the token's namespace.
  mutating func add(_ holder: PolicyHolder, _ relation: RoleHolders.Relation, _ there: Call) throws {
    let namespace = try there.namespace
    guard let token = holder.token, try scope.includes(token: holder, in: namespace, holders.directory) else { return }
    let describing = try reports[namespace.id] ?? HolderReport(there)
    reports[namespace.id] = describing
    let isBelow = describing !== report
    let fields: HolderReport.Fields = {
      let loginTime = try there.tokens.loginTime(of: token)
      var row: JSONObject = [
        "policies": .strings(holder.policies), "login_time": loginTime.map { .string($0.rfc3339) } ?? JSONValue.null,
      ]
      if isBelow { row["namespace"] = namespace.path.shown }
      return row
    }
    if relation == .other {
      try describing.add(holder, to: &others, fields: fields)
    } else {
      try describing.add(holder, to: &own, fields: fields)
    }
  }

  var tokenFields: JSONObject {
    ["live_tokens": .array(report.finish(own)), "other_tokens": .array(report.finish(others))]
  }

  /// What future logins get.
  mutating func grantFields() throws -> JSONObject {
    let role = holders.role
    note(role, try scope.policies(of: role, PolicyCombination(sources: [role])).own, from: [role])
    let deadline = Deadline(after: HolderDirectory.timeLimit)
    let entities = [true, false].flatMap { isCertain in holders.entities(areCertain: isCertain).map { ($0, isCertain) }
    }
    for (entity, isCertain) in entities {
      if deadline.hasPassed {
        report.gaps.append("Not all entities of the role were examined in time.")
        break
      }
      try examine(PolicyHolder(entity), isPossible: !isCertain)
    }
    var rows = HolderRows()
    for grant in grants.keys.sorted().compactMap({ grants[$0] }) {
      report.add(grant.holder, to: &rows) {
        var row: JSONObject = ["policies": .strings(grant.policies.sorted()), "possible": .bool(grant.isPossible)]
        row["entity"] = grant.entity.map { .object(report.description(of: $0)) }
        return row
      }
    }
    return ["grants": .array(report.finish(rows)), "policies_below": SystemEngine.listed(below)]
  }

  private mutating func examine(_ entity: PolicyHolder, isPossible: Bool) throws {
    let namespace = try call.namespace
    let directory = holders.directory
    let memberships = namespace.identity.directGroupIDs(of: entity.id).compactMap { directory.groups[$0] }
    for combination in holders.combinations(of: entity) {
      let found = try scope.policies(of: entity, combination)
      below.formUnion(found.below)
      for source in combination.sources where source.kind != .group {
        let isOfRole = source === holders.role
        note(source, found.own, from: [source], entity: isOfRole ? nil : entity, isPossible: isPossible && !isOfRole)
      }
      // An entity can leave only the groups that it is a direct member of.
      for group in memberships {
        let lineage = directory.combinations(of: group).flatMap(\.sources)
        note(group, found.own, from: lineage, entity: entity, isPossible: isPossible)
      }
    }
    guard scope.isAll else { return }
    for membership in try call.active.state.membershipsBelow(ofEntity: entity.id, from: namespace) {
      below.formUnion(membership.policies.map { PolicyName($0, in: membership.namespace.path.description) })
    }
  }

  private mutating func note(
    _ holder: PolicyHolder, _ granting: StringSet, from sources: [PolicyHolder], entity: PolicyHolder? = nil,
    isPossible: Bool = false
  ) {
    let names = sources.flatMap(\.policies).filter { granting.contains($0) }
    if names.isEmpty { return }
    let empty = Grant(holder: holder, entity: entity, isPossible: isPossible, policies: [])
    grants[(entity?.path ?? "") + " " + holder.path, default: empty].policies.formUnion(StringSet(names))
  }
}
