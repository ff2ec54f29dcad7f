internal import AccessPolicy
internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let changes: Field<JSONValue> = .any(
    "changes",
    "A list of writes to policies, groups, entities, users and roles, each with `path` and `data`. Null data deletes.")
  static let entity: Field<String> = .string("entity_id", "Compares only this entity.")
  static let holder: Field<String> = .string(
    "holder", "The API path of the group or role for `give`, such as auth/kubernetes/role/shop.")
  static let give: Field<String> = .string(
    "give",
    """
    With `entity_id` or `holder`: rules to give it. The response has a `policy` that adds them. It repeats the \
    denials and approvals that these rules would hide, but never a right. `exceptions` lists where the access is \
    still lacking.
    """
  ).asFreeText
  static let omitsEmptyLists: Field<Bool> = .bool(
    "omit_empty_lists", "Leaves out `list` and `scan` where a KV engine has nothing to list, as below `data/`.")
  static let paths: Field<[String]> = .strings(
    "paths", "With `entity_id`: up to 100 paths for which the row has the `outcomes`.")
  static let name: Field<String> = .string("name", "The name of a policy that would change.")
  static let policy: Field<String> = .string("policy", "Its new text. Empty if it would be deleted.").asFreeText
  static let group: Field<String> = .string(
    "group_id", "Without `name`: a group that would change. Empty for a new one.")
  static let policies: Field<[String]> = .strings("policies", "The group's new policies.")
  static let members: Field<[String]> = .strings("member_entity_ids", "Its new members.")
  static let subgroups: Field<[String]> = .strings("member_group_ids", "Its new subgroups.")

  static let all: [FieldDescription] =
    [changes.description, omitsEmptyLists.description] + [entity, holder, give, name, policy, group].map(\.description)
    + [paths, policies, members, subgroups].map(\.description)
}

/// The endpoint `sys/policies/preview`, which says what a change of policies, groups or attachments would do to whom.
enum AccessPreview {
  static let route: Route<SystemEngine> = Route(
    "policies/preview", traits: [.sudo, .keepsConfiguration], fields: Fields.all,
    summary: "List who would gain and lose access by a change of policies, groups or attachments",
    help: """
      Nothing is changed. All policies of a holder count together, so what another one still grants is not lost. \
      Each holder's row has the paths at which it gains or loses capabilities (gains, loses), is no longer denied \
      (`lifted_denials`), no longer needs an approval or now needs one (`lifted_approvals`, `added_approvals`), or \
      has other conditions on parameters or wrapping (`changed_limits`). Losses include temporary access that it \
      could request. Paths that only unreadable policies name are hidden, and members from other namespaces are \
      left out.

      If a role or user is new, or its bounds change, `admits` is `new`, `more`, `fewer` or `others`, and all its \
      access counts as a gain or a loss. A disabled entity has no access. `complete` is false if a field or path is \
      not known to be harmless, at the limits of a report, and above 500 paths for a holder.
      """,
    [.update: { try preview($1) }])

  private static let maxPaths: Int = 100
  private static let caveats: [String] = [
    "Members from the namespaces above, and memberships in those below, are not compared.",
    "Somebody who leaves a group can also lose the right to request temporary access.",
    "A token keeps the policies that its user or role had at the login, until it ends.",
    "A rule can also restrict other paths of the same object, such as an entity by its ID and by its name.",
  ]

  private static func preview(_ call: Call) throws -> Reply {
    let paths = try call[Fields.paths] ?? []
    guard paths.count <= maxPaths else { throw EngineError.invalid("at most \(maxPaths) paths are allowed") }
    if try call[Fields.holder] != nil, try call[Fields.give] == nil || entity(call) != nil {
      throw EngineError.invalid("holder needs give, and no entity_id").concerning(Fields.holder.name)
    }
    if let entity = try entity(call) { return try preview(for: entity, paths: paths, call) }
    guard paths.isEmpty else { throw EngineError.invalid("paths needs an entity_id") }
    return try call.namespace.runningOneReport { try preview(for: nil, paths: [], call) }
  }

  private static func preview(for entity: Entity?, paths: [String], _ call: Call) throws -> Reply {
    let directory = try HolderDirectory(for: entity, call)
    let report = try HolderReport(directory, call)
    let writes = try writes(call)
    var change = try ProposedChange(writes, directory, call)
    let person = try entity.map { try holder(of: $0, report, call) }
    var data: JSONObject = [:]
    if let text = try call[Fields.give] {
      guard let receiver = try person ?? namedHolder(directory, report, call) else {
        throw EngineError.invalid("give needs an entity_id or a holder")
      }
      if entity?.isDisabled == true { throw EngineError.invalid("the entity is disabled, so it can get no access") }
      let comparison = try HolderComparison(change, directory, call)
      let policy = try comparison.policy(giving: wanted(text), to: receiver)
      data = try fields(of: policy, comparison, report)
      if !policy.text.isEmpty { change.add(try Policy(name: AdditivePolicy.name, text: policy.text), to: receiver) }
    }
    let emptyLists = try call[Fields.omitsEmptyLists] == true ? EmptyLists(call) : nil
    let comparison = try HolderComparison(change, directory, call, emptyLists: emptyLists)
    let judge: HolderReport.Judge = { [change] holder in
      guard let fields = comparison.fields(of: holder, paths: paths) else { return nil }
      return {
        let sources = directory.combinations(of: holder).filter { $0.uncertain == nil }.flatMap(\.sources).filter {
          $0 !== holder
            && ($0.policies != change.policies(of: $0) || $0.policies.contains { change.policies[$0] != nil })
        }
        return JSONObject(members: try fields().members + report.sources(sources).members)
      }
    }
    var rows = try report.rows(
      person.map { [$0] } ?? change.newEntities.map { PolicyHolder($0) } + change.newLogins, judge: judge)
    if person == nil { rows += try report.rows(ofAllIn: directory, call, listsTokensOfEntities: false, judge: judge) }
    data["holders"] = .array(rows)
    data["compared_changes"] = .int(writes.count)
    report.gaps += change.gaps.withoutDuplicates()
    if comparison.isCut { report.gaps.append("The change concerns too many paths to list them all.") }
    return report.reply(data, caveats: caveats)
  }

  /// The entity with its live tokens, each of which is one of its logins.
  private static func holder(of entity: Entity, _ report: HolderReport, _ call: Call) throws -> PolicyHolder {
    if report.hides(PolicyHolder(entity)) { throw EngineError.denied }
    var samples = TokenSamples()
    report.gaps += try LiveTokens(call).forEach(of: entity) { if $1 == .own { samples.add($0) } }
    return PolicyHolder(entity, tokens: samples[entity.id])
  }

  private static func namedHolder(_ directory: HolderDirectory, _ report: HolderReport, _ call: Call) throws
    -> PolicyHolder?
  {
    guard let path = try call[Fields.holder] else { return nil }
    guard let holder = directory.all.first(where: { $0.path == path && [.group, .role].contains($0.kind) }) else {
      throw EngineError.invalid("there is no such group or role").concerning(Fields.holder.name)
    }
    if report.hides(holder) { throw EngineError.denied }
    return holder
  }

  private static func entity(_ call: Call) throws -> Entity? {
    guard let id = try call[Fields.entity], !id.isEmpty else { return nil }
    guard let entity = try call.namespace.identity.entity(id: id) else {
      throw EngineError.invalid("there is no such entity").concerning(Fields.entity.name)
    }
    return entity
  }

  /// The fields for one policy or one group are short forms of a write.
  private static func writes(_ call: Call) throws -> [JSONValue] {
    guard var writes = try (call[Fields.changes] ?? []).arrayValue else {
      throw EngineError.invalid("changes must be a list").concerning(Fields.changes.name)
    }
    var group: JSONObject = [:]
    for field in [Fields.policies, Fields.members, Fields.subgroups] {
      group[field.name] = try call[field].map { .strings($0) }
    }
    if let name = try call[Fields.name]?.trimmingWhitespace(), !name.isEmpty {
      let data: JSONValue = ["policy": .string(try call[Fields.policy] ?? "")]
      writes.append(["path": .string("sys/policies/acl/" + name), "data": data])
    } else if case let id = try call[Fields.group] ?? "", !id.isEmpty || !group.isEmpty {
      let path = id.isEmpty ? "name/" + call.id : "id/" + id
      writes.append(["path": .string("identity/group/" + path), "data": .object(group)])
    }
    return writes
  }

  private static func wanted(_ text: String) throws(EngineError) -> Policy {
    let policy: Policy
    do throws(PolicyError) { policy = try Policy(new: AdditivePolicy.name, text: text) } catch {
      throw EngineError.invalid(error.description).concerning(Fields.give.name)
    }
    guard policy.onlyGrants, (1...20).contains(policy.outlines.count) else {
      throw EngineError.invalid("give takes 1 to 20 rules with capabilities, and without deny, conditions or templates")
    }
    return policy
  }

  private static func fields(
    of policy: AdditivePolicy, _ comparison: HolderComparison, _ report: HolderReport
  ) throws -> JSONObject {
    let found = try policy.exceptions()
    if found == nil { report.gaps.append("The policies have too many rules to find the exceptions.") }
    var exceptions: JSONObject = [:]
    for reason in AdditivePolicy.Exception.Reason.allCases {
      let places = (found ?? []).filter { $0.reason == reason }.map { ($0.place, $0.capabilities) }
      exceptions[reason.rawValue] = .array(try comparison.rules(places))
    }
    let repeated: [JSONValue] = policy.repeated.map {
      [
        "path": .string($0.path), "capabilities": .strings($0.capabilities.sorted()),
        "needs_approval": .bool(!$0.capabilities.contains("deny")),
      ]
    }
    return ["policy": .string(policy.text), "repeated": .array(repeated), "exceptions": .object(exceptions)]
  }
}
