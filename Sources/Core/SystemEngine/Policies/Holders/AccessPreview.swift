internal import AccessPolicy
internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let name: Field<String> = .string("name", "The name of the policy that would change.")
  static let policy: Field<String> = .string("policy", "Its new text. Empty if it would be deleted.").asFreeText
  static let group: Field<String> = .string(
    "group_id", "Without `name`: the group that would change. Empty for a new one.")
  static let policies: Field<[String]> = .strings("policies", "The group's new policies.")
  static let members: Field<[String]> = .strings("member_entity_ids", "Its new members.")
  static let subgroups: Field<[String]> = .strings("member_group_ids", "Its new subgroups.")

  static let all: [FieldDescription] =
    [name, policy, group].map(\.description) + [policies, members, subgroups].map(\.description)
}

/// The endpoint `sys/policies/preview`, which lists who would gain or lose capabilities if a policy or a group changed.
enum AccessPreview {
  static let route: Route<SystemEngine> = Route(
    "policies/preview", traits: [.sudo, .keepsConfiguration], fields: Fields.all,
    summary: "List who would gain and lose access by a change of a policy or a group",
    help: "Nothing is changed. All policies of a holder count together, so what another one still grants is not lost.",
    [.update: { try preview($1) }])

  private static let caveats: [String] = [
    "Only capabilities are compared, not rules on parameters, wrapping or approvals.",
    "Members from the namespaces above, and memberships in those below, are not compared.",
  ]

  private static func preview(_ call: Call) throws -> Reply {
    let name = (try call[Fields.name] ?? "").trimmingWhitespace().lowercased()
    let directory = try HolderDirectory(call)
    let report = try HolderReport(directory, call)
    let rows =
      try name.isEmpty ? ofGroup(directory, report, call) : ofPolicy(name, directory, report, call)
    return report.reply(["holders": .array(rows)], caveats: caveats)
  }

  private static func ofPolicy(_ name: String, _ directory: HolderDirectory, _ report: HolderReport, _ call: Call)
    throws
    -> [JSONValue]
  {
    let text = try call[Fields.policy] ?? ""
    let policy: Policy
    do { policy = try Policy(new: name, text: PolicyText.decoded(text)) } catch {
      throw EngineError.invalid(error.description).concerning(Fields.policy.name)
    }
    var comparison = CapabilityComparison(try call.namespace.policies, replacing: policy)
    return try report.rows(directory.all) { holder in
      let logins = directory.combinations(of: holder).filter { $0.uncertain == nil }
      let sources = logins.flatMap(\.sources).filter { $0.policies.contains(name) }
      if sources.isEmpty { return nil }
      let granted = Set(logins.map { StringSet($0.sources.flatMap(\.policies)) })
      return JSONObject(
        members: try comparison.difference(from: granted, to: granted).members
          + report.sources(sources.filter { $0 !== holder }).members)
    }
  }

  private static func ofGroup(_ directory: HolderDirectory, _ report: HolderReport, _ call: Call) throws -> [JSONValue]
  {
    let identity = try call.namespace.identity
    let id = try call[Fields.group] ?? ""
    guard var group = id.isEmpty ? Group(id: id, name: "", kind: .internal, now: call.now) : identity.group(id: id)
    else {
      throw EngineError.invalid("there is no such group").concerning(Fields.group.name)
    }
    group.policies = try call[Fields.policies] ?? group.policies
    group.memberEntityIDs = try call[Fields.members] ?? group.memberEntityIDs
    group.memberGroupIDs = try call[Fields.subgroups] ?? group.memberGroupIDs
    let groupsAfter = identity.groups(after: group)
    var comparison = CapabilityComparison(try call.namespace.policies)
    return try report.rows(directory.all.filter { $0.kind == .entity }) { holder in
      let before = identity.groups(of: holder.id)
      let after = groupsAfter(holder.id)
      if before.map(\.policies) == after.map(\.policies) { return nil }
      let own = directory.combinations(of: holder).filter { $0.uncertain == nil }
        .map { $0.sources.filter { $0.kind != .group }.flatMap(\.policies) }
      func granted(with groups: [Group]) -> Set<StringSet> {
        let names = groups.flatMap { PolicyHolder($0, mount: nil).policies }
        return Set(own.map { StringSet($0 + names) })
      }
      return try comparison.difference(from: granted(with: before), to: granted(with: after))
    }
  }
}
