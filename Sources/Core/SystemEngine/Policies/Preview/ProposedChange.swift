internal import AccessPolicy
internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives

/// Writes to policies, groups, entities, users and roles that somebody considers.
struct ProposedChange {
  private static let maxWrites: Int = 2000
  /// These fields change access in ways that no comparison follows.
  private static let uncomparedFields: [String] = [
    "groups", "allowed_policies", "allowed_policies_glob", "disallowed_policies", "disallowed_policies_glob",
    "requester_groups", "approver_groups", "approvals",
  ]

  /// A deleted policy is an empty one.
  private(set) var policies: StringMap<Policy> = [:]
  /// By ID. A deleted group has no members and no policies.
  private(set) var groups: StringMap<Group> = [:]
  /// Those that do not exist yet.
  private(set) var newEntities: [Entity] = []
  private(set) var gaps: [String] = []
  /// The new policies of entities, users and roles, by their paths in lower case.
  private var attachments: StringMap<[String]> = [:]
  private let identity: IdentityStore
  private let now: Timestamp

  /// - Parameter writes: each has a `path`, and `data` unless it is a deletion.
  init(_ writes: [JSONValue], _ directory: HolderDirectory, _ call: Call) throws {
    guard writes.count <= Self.maxWrites else {
      throw EngineError.invalid("at most \(Self.maxWrites) changes are allowed")
    }
    identity = try call.namespace.identity
    now = call.now
    let parsed: [(path: String, data: JSONObject?)] = try writes.map { write in
      guard let path = write["path"]?.stringValue, write["data"]?.objectValue != nil || write["data"]?.isNull != false
      else { throw EngineError.invalid("each change needs a path, and an object or null as its data") }
      return (path.trimming("/"), write["data"]?.objectValue)
    }
    // A group can name entities and groups that the same change creates.
    for (path, data) in parsed where data != nil { create(path) }
    let holders = StringMap(directory.all.map { ($0.path.lowercased(), $0) }) { $1 }
    for (path, data) in parsed {
      if let name = path.after(prefix: "sys/policies/acl/") {
        try replace(policy: name.trimmingWhitespace().lowercased(), data)
      } else if path.hasPrefix("identity/group/") {
        try change(group: path, data)
      } else if path.hasPrefix("identity/entity/") {
        guard let entity = entity(at: path) else { throw EngineError.invalid("there is no such entity") }
        attach(to: PolicyHolder(entity), data)
      } else if path.hasPrefix("auth/") || path.hasPrefix("sys/access/roles/") {
        try change(login: path, holders[path.lowercased()], data, call)
      } else {
        throw EngineError.invalid("a preview covers only policies, groups, entities, users and roles")
      }
    }
  }

  /// The holder's own policies afterwards.
  func policies(of holder: PolicyHolder) -> [String] {
    if holder.kind == .group {
      return groups[holder.id].map { PolicyHolder($0, mount: nil).policies } ?? holder.policies
    }
    return holder.kind == .token ? holder.policies : attachments[holder.path.lowercased()] ?? holder.policies
  }

  /// Adds a policy that only this holder gets.
  mutating func add(_ policy: Policy, to holder: PolicyHolder) {
    policies[policy.name] = policy
    attachments[holder.path.lowercased()] = policies(of: holder) + [policy.name]
  }

  private mutating func create(_ path: String) {
    if let name = path.after(prefix: "identity/entity/name/"), entity(at: path) == nil {
      newEntities.append(Entity(id: "new-\(newEntities.count)", name: String(name), now: now))
    }
    if let name = path.after(prefix: "identity/group/name/"), group(at: path) == nil {
      let id = "new-\(groups.count)"
      groups[id] = Group(id: id, name: String(name), kind: .internal, now: now)
    }
  }

  private func entity(at path: String) -> Entity? {
    if let id = path.after(prefix: "identity/entity/id/") { return identity.entity(id: String(id)) }
    let name = path.after(prefix: "identity/entity/name/").map(String.init)
    return name.flatMap { name in identity.entity(name: name) ?? newEntities.first { $0.name == name } }
  }

  private func group(at path: String) -> Group? {
    let name = path.after(prefix: "identity/group/name/").map(String.init)
    let stored =
      path.after(prefix: "identity/group/id/").flatMap { identity.group(id: String($0)) }
      ?? name.flatMap { identity.group(name: $0) }
    return stored.map { groups[$0.id] ?? $0 } ?? groups.values.first { $0.name.lowercased() == name?.lowercased() }
  }

  private mutating func replace(policy name: String, _ data: JSONObject?) throws(EngineError) {
    do throws(PolicyError) {
      policies[name] = try Policy(new: name, text: PolicyText.decoded(data?["policy"]?.stringValue ?? ""))
    } catch { throw EngineError.invalid(error.description).concerning("policy") }
  }

  private mutating func change(group path: String, _ data: JSONObject?) throws(EngineError) {
    guard var group = group(at: path) else {
      throw EngineError.invalid("there is no such group").concerning("group_id")
    }
    let before = group
    let fields = data ?? ["policies": [], "member_entity_ids": [], "member_group_ids": []]
    func members(_ kind: String, _ current: [String], find: (String) -> String?) -> [String] {
      let names = fields["member_\(kind)_names"]?.arrayValue?.map {
        find("identity/\(kind)/name/" + ($0.stringValue ?? "")) ?? ""
      }
      return Self.list("member_\(kind)_ids", in: fields) ?? names ?? current
    }
    group.policies = Self.list("policies", in: fields) ?? group.policies
    group.memberEntityIDs = members("entity", group.memberEntityIDs) { entity(at: $0)?.id }
    group.memberEntityIDs += fields.texts("added_entity_names").map {
      entity(at: "identity/entity/name/" + $0)?.id ?? ""
    }
    group.memberGroupIDs = members("group", group.memberGroupIDs) { self.group(at: $0)?.id }
    groups[group.id] = group
    let old = StringSet(before.memberEntityIDs + before.memberGroupIDs)
    let new = StringSet(group.memberEntityIDs + group.memberGroupIDs)
    let concerned = old.union(new).filter { group.policies != before.policies || old.contains($0) != new.contains($0) }
    if !concerned.allSatisfy(isOfNamespace) {
      gaps.append("Members that are not of this namespace were not compared.")
    }
    if fields["alias"] != nil { gaps.append("Only the next logins show who belongs to a group with another alias.") }
  }

  private func isOfNamespace(_ id: String) -> Bool {
    identity.entity(id: id) != nil || identity.group(id: id) != nil || groups[id] != nil
      || newEntities.contains { $0.id == id }
  }

  private mutating func change(login path: String, _ holder: PolicyHolder?, _ data: JSONObject?, _ call: Call) throws {
    let type = try call.namespace.mounts.resolve(path)?.mount.type.name
    // A new mapping applies to people who already log in. Nobody has a new user or role yet.
    let isNewMapping = holder == nil && data != nil && ["ldap", "github"].contains(type)
    if isNewMapping || holder != nil && data?.names.contains(where: Self.uncomparedFields.contains) == true {
      gaps.append("The change of \(path) was not compared completely.")
    }
    if let holder { attach(to: holder, data) }
  }

  private mutating func attach(to holder: PolicyHolder, _ data: JSONObject?) {
    guard let data else {
      attachments[holder.path.lowercased()] = []
      return
    }
    let listed = ["token_policies", "policies", "value"].lazy.compactMap { Self.list($0, in: data) }.first
    var names = (listed ?? holder.policies).map { $0.trimmingWhitespace().lowercased() }.filter {
      $0 != Policy.rootName
    }
    // An auth method adds `default` by itself.
    if holder.mount != nil, holder.kind != .group {
      let hasDefault = data["token_no_default_policy"]?.boolValue.map { !$0 } ?? holder.policies.contains("default")
      names = names.filter { listed != nil || $0 != "default" } + (hasDefault ? ["default"] : [])
    }
    attachments[holder.path.lowercased()] = names
  }

  private static func list(_ name: String, in fields: JSONObject) -> [String]? {
    fields[name]?.isNull == false ? fields.texts(name) : nil
  }
}
