internal import AccessPolicy
internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

/// Writes to policies, groups, entities, users and roles that somebody considers.
struct ProposedChange {
  /// How the set of those who can log in with a role or user changes.
  enum Admission: String {
    case new, more, fewer
    /// Some can no longer, and others now can.
    case others
  }

  private static let maxWrites: Int = 2000
  private static let groupFields: StringSet = [
    "id", "policies", "member_entity_ids", "member_entity_names", "added_entity_names", "member_group_ids",
    "member_group_names",
  ]
  /// The folders of auth methods whose objects give policies.
  private static let holderFolders: [(ending: String, kind: PolicyHolder.Kind)] = [
    ("auth/token/roles", .tokenRole), ("sys/access/roles", .accessRole), ("/role", .role), ("/certs", .role),
    ("/users", .user), ("/groups", .groupMapping), ("/map/teams", .groupMapping),
  ]

  /// A deleted policy is an empty one.
  private(set) var policies: StringMap<Policy> = [:]
  /// By ID. A deleted group has no members and no policies.
  private(set) var groups: StringMap<Group> = [:]
  /// Those that do not exist yet.
  private(set) var newEntities: [Entity] = []
  private(set) var newLogins: [PolicyHolder] = []
  private(set) var gaps: [String] = []
  /// By the paths of roles and users, in lower case.
  private var admissions: StringMap<Admission> = [:]
  /// By the IDs of entities.
  private var disabled: StringMap<Bool> = [:]
  /// The objects whose metadata changes. That matters only if a template uses metadata.
  private var changedMetadata: [String] = []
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
        note(data?.names.filter { $0 != "policy" && $0 != "name" } ?? [], of: path)
      } else if Self.namesObject(path, of: "group") {
        try change(group: path, data, directory)
      } else if Self.namesObject(path, of: "entity") {
        try change(entity: path, data)
      } else if path.hasPrefix("auth/") || path.hasPrefix("sys/access/roles/") {
        try change(login: path, holders[path.lowercased()], data, directory, call)
      } else {
        gaps.append("The change of \(path) was not compared.")
      }
    }
    if !changedMetadata.isEmpty, try templatesUseMetadata(call.namespace) {
      for path in changedMetadata { note(["metadata"], of: path) }
    }
  }

  func admission(of holder: PolicyHolder) -> Admission? {
    holder.kind == .token ? nil : admissions[holder.path.lowercased()]
  }

  func isDisabled(_ entity: Entity) -> Bool { disabled[entity.id] ?? entity.isDisabled }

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
    if holder.kind == .group, var group = groups[holder.id] ?? identity.group(id: holder.id) {
      group.policies.append(policy.name)
      groups[group.id] = group
    } else {
      attachments[holder.path.lowercased()] = policies(of: holder) + [policy.name]
    }
  }

  private static func namesObject(_ path: String, of kind: String) -> Bool {
    ["id", "name"].contains { path.hasPrefix("identity/\(kind)/\($0)/") }
  }

  private mutating func note(_ uncompared: [String], of path: String) {
    if uncompared.isEmpty { return }
    gaps.append("The change of \(path) was not compared completely: \(uncompared.sorted().joined(separator: ", ")).")
  }

  /// Notes the other fields of an entity or group. Templates and approvals can depend on its name.
  private mutating func note(
    _ data: JSONObject, except compared: StringSet, stored: JSONObject, metadata: StringMap<String>?, of path: String
  ) {
    note(data.names.filter { !compared.contains($0) && $0 != "metadata" && data.changes($0, of: stored) }, of: path)
    guard let new = data["metadata"], !new.isNull else { return }
    let old = metadata ?? [:]
    let members = new.objectValue?.members
    if members?.count != old.count || members?.contains(where: { $0.value.stringValue != old[$0.name] }) == true {
      changedMetadata.append(path)
    }
  }

  private func templatesUseMetadata(_ namespace: Namespace) throws -> Bool {
    let stored = try namespace.policies.names().compactMap { try namespace.policies.policy($0) }
    return (stored + policies.values).flatMap(\.outlines).flatMap(\.selectors).contains {
      $0.contains(".metadata.") && !$0.hasPrefix("identity.entity.aliases.")
    }
  }

  private mutating func change(entity path: String, _ data: JSONObject?) throws(EngineError) {
    guard let entity = entity(at: path) else { throw EngineError.invalid("there is no such entity") }
    attach(to: PolicyHolder(entity), data)
    guard let data else {
      disabled[entity.id] = true
      gaps.append("After the deletion of \(path), a login creates a new entity, which was not compared.")
      return
    }
    var compared: StringSet = ["id", "policies"]
    if let isDisabled = data["disabled"].flatMap(FieldKind.bool.converted)?.boolValue {
      disabled[entity.id] = isDisabled
      compared.insert("disabled")
    }
    note(data, except: compared, stored: ["name": .string(entity.name)], metadata: entity.metadata, of: path)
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

  private mutating func change(group path: String, _ data: JSONObject?, _ directory: HolderDirectory)
    throws(EngineError)
  {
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
    let lineage = [group] + identity.groups(containing: [], orGroups: [group.id])
    if !old.isSuperset(of: new), lineage.contains(where: { directory.isRequesterGroup($0.name) }) {
      gaps.append("New members of \(path) can request temporary access, which was not compared.")
    }
    if fields["alias"] != nil { gaps.append("Only the next logins show who belongs to a group with another alias.") }
    var compared = Self.groupFields.union(["alias"])
    if identity.group(id: group.id) == nil { compared.insert("type") }
    let stored: JSONObject = ["name": .string(group.name), "type": .string(group.kind.rawValue)]
    note(fields, except: compared, stored: stored, metadata: group.metadata, of: path)
  }

  private func isOfNamespace(_ id: String) -> Bool {
    identity.entity(id: id) != nil || identity.group(id: id) != nil || groups[id] != nil
      || newEntities.contains { $0.id == id }
  }

  private mutating func change(
    login path: String, _ holder: PolicyHolder?, _ data: JSONObject?, _ directory: HolderDirectory, _ call: Call
  ) throws {
    let mount = try call.namespace.mounts.resolve(path).flatMap { $0.mount.entry.mountClass == .auth ? $0.mount : nil }
    guard mount?.engine.external == nil else {
      return gaps.append("The change of \(path) was not compared, because only its plugin knows what it means.")
    }
    guard let holder else { return try add(login: path, in: mount, data, directory, call) }
    attach(to: holder, data)
    guard let data else { return }
    // Whether a field differs tells its value, so the caller has to be allowed to read it.
    let mayRead = try call.session.wouldAllow(.read, path: holder.path)
    let fields = LoginFields(
      data, stored: try (mayRead ? call.namespace.ask(.read, holder.path, for: call) : nil) ?? [:])
    note(fields.uncompared, of: path)
    if fields.admitsMore || fields.admitsFewer {
      admissions[path.lowercased()] = fields.admitsMore ? (fields.admitsFewer ? .others : .more) : .fewer
    }
  }

  /// - Parameter mount: nil if the same plan has yet to create it.
  private mutating func add(
    login path: String, in mount: Mount?, _ data: JSONObject?, _ directory: HolderDirectory, _ call: Call
  ) throws {
    let segments = path.split(separator: "/").map(String.init)
    let folder = segments.dropLast().joined(separator: "/")
    guard let name = segments.last, let kind = Self.holderFolders.first(where: { folder.hasSuffix($0.ending) })?.kind
    else {
      // The settings of a method without roles concern nobody yet, unless they give policies themselves.
      let isUsed = mount != nil && directory.all.contains { $0.mount === mount }
      if isUsed || data?.texts("token_policies").isEmpty == false {
        gaps.append("The change of \(path) was not compared.")
      }
      return
    }
    guard let data else { return }
    // A new mapping applies to people who already log in.
    if ["ldap", "github"].contains(mount?.type.name) {
      gaps.append("The change of \(path) was not compared completely.")
    }
    note(LoginFields(data, stored: nil).uncompared, of: path)
    let listed = ["token_policies", "policies", "value"].lazy.compactMap { Self.list($0, in: data) }.first ?? []
    let names =
      kind == .tokenRole
      ? TokenRole(name: name, data).grantablePolicies(among: try call.namespace.policies.names() + policies.keys)
      : listed.map { $0.trimmingWhitespace() }
    newLogins.append(PolicyHolder(kind, name: name, path: path, mount: mount, policies: names))
    admissions[path.lowercased()] = .new
  }

  private mutating func attach(to holder: PolicyHolder, _ data: JSONObject?) {
    guard let data else {
      // As for a new role, the rules of `default` would bury the rest.
      attachments[holder.path.lowercased()] = holder.policies.filter { $0 == "default" }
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
